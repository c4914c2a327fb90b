/**
 * Runs a benchmarked program and reads its reports (see `round.ts`). Kills the program if it is silent for too long or
 * uses too much memory, since the search would exhaust memory on some histories.
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { readResidentMemory } from './proc.ts';
import { eventSchema, type LoadedEvent, type Round } from './round.ts';

export interface Limits {
  /** Time limit per check. */
  readonly seconds: number;
  readonly bytes: number;
}

export type ContestOutcome =
  | { readonly kind: 'finished' }
  | { readonly kind: 'timeout'; readonly seconds: number }
  | { readonly kind: 'memory'; readonly bytes: number }
  | { readonly kind: 'undecided'; readonly reason: string }
  | { readonly kind: 'unavailable'; readonly needs: string }
  | { readonly kind: 'failed'; readonly message: string };

export interface ContestResult {
  readonly loadedEvent: LoadedEvent | undefined;
  readonly rounds: readonly Round[];
  readonly end: ContestOutcome;
  /** Highest sampled resident memory. */
  readonly peakBytes: number;
}

/** Timeout for loading the history, generous for large files on a busy machine. */
const LOAD_TIMEOUT_SECONDS = 120;
/** Extra time for a program to report that its own timeout expired. */
const GRACE_SECONDS = 3;
const POLL_INTERVAL_MS = 50;

export async function runContestant(
  command: readonly [string, ...string[]],
  limits: Limits,
): Promise<ContestResult> {
  const [program, ...args] = command;
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const rounds: Round[] = [];
  let loadedEvent: LoadedEvent | undefined;
  let end: ContestOutcome = { kind: 'finished' };
  let peakBytes = 0;
  let errors = '';
  const stop = (why: ContestOutcome): void => {
    end = why;
    child.kill('SIGKILL');
  };
  let deadline = performance.now() + LOAD_TIMEOUT_SECONDS * 1000;
  const pollTimer = setInterval(() => {
    if (performance.now() > deadline) stop({ kind: 'timeout', seconds: limits.seconds });
    const bytes = (child.pid !== undefined && readResidentMemory(child.pid, 'VmRSS')) || 0;
    peakBytes = Math.max(peakBytes, bytes);
    if (bytes > limits.bytes) stop({ kind: 'memory', bytes: limits.bytes });
  }, POLL_INTERVAL_MS);
  const orphan = (): void => void child.kill('SIGKILL');
  process.once('exit', orphan);
  child.stderr.on('data', (text) => (errors = `${errors}${String(text)}`.slice(-2000)));
  const ended = new Promise<string | undefined>((resolve) => {
    child.on('error', (error) => resolve(error.message));
    child.on('close', (code) =>
      resolve(code === 0 ? undefined : `ended with ${code}: ${findProblem(errors)}`),
    );
  });
  for await (const text of createInterface({ input: child.stdout })) {
    deadline = performance.now() + (limits.seconds + GRACE_SECONDS) * 1000;
    const event = eventSchema.parse(JSON.parse(text));
    if (event.event === 'loaded') loadedEvent = event;
    else if (event.event === 'checked') rounds.push(event);
    else end = { kind: 'unavailable', needs: event.needs };
  }
  const problem = await ended;
  clearInterval(pollTimer);
  process.off('exit', orphan);
  if (problem !== undefined && end.kind === 'finished') end = { kind: 'failed', message: problem };
  const last = rounds.at(-1);
  if (last?.verdict === 'unknown' && end.kind === 'finished') {
    end = classifyUnknownVerdict(last, limits);
  }
  return { loadedEvent, rounds, end, peakBytes };
}

/** An unknown verdict without a reason is a timeout. */
function classifyUnknownVerdict({ reason }: Round, { seconds }: Limits): ContestOutcome {
  return reason === undefined ? { kind: 'timeout', seconds } : { kind: 'undecided', reason };
}

/** Returns the line that names the error, or else the last line. */
function findProblem(errors: string): string {
  const lines = errors.trim().split('\n');
  return lines.find((line) => /^\w*(Error|panic|fatal)/.test(line)) ?? lines.at(-1)!;
}
