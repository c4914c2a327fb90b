/** Measures one case: writes its history, runs the checker and the user's peer, and compares the verdicts. */
import { fileURLToPath } from 'node:url';
import {
  type Case,
  type CheckCase,
  type CommandCase,
  type HistorySpec,
  type Goals,
  type DecidedShareCase,
} from './cases.ts';
import { runCheckCommand, runCustomModel, runPeer } from './check-command.ts';
import { runContestant, type ContestOutcome, type Limits, type ContestResult } from './contest.ts';
import type { HistoryFiles } from './files.ts';
import type { Round } from './round.ts';

export interface CaseMeasurement {
  readonly name: string;
  readonly goals: Goals;
  /** The algorithm that the case forces, if any. */
  readonly algorithm?: CheckCase['algorithm'];
  readonly ours: MedianMeasurements;
  readonly peer?: MedianMeasurements;
  /** The peer's wall time divided by Faultline's. */
  readonly times?: number;
  /** Number of histories decided, for cases with several histories. */
  readonly decided?: { readonly count: number; readonly of: number };
  /** Describes a wrong verdict or a failed run, which makes the measurements meaningless. */
  readonly wrong?: string;
}

/** Median measurements. A field is absent if it could not be measured. */
export interface MedianMeasurements {
  readonly end: ContestOutcome;
  readonly verdict?: Round['verdict'];
  readonly algorithms?: readonly string[];
  readonly warm?: ResourceUse;
  readonly cold?: ResourceUse;
  /** A warm check that also builds the counterexample. */
  readonly explained?: ResourceUse;
  readonly counterexample?: number;
  /** The CPU time of all threads of a command. */
  readonly commandCpuMs?: number;
  readonly loadMs?: number;
  readonly operations?: number;
  /** Highest sampled memory of the process, including the history. */
  readonly peakBytes?: number;
  /** Memory that an online check retains when it finishes. */
  readonly heldBytes?: number;
}

export interface ResourceUse {
  /** Wall time and CPU time. See `estimateIdleMachineMs`. */
  readonly ms: number;
  readonly cpuMs: number;
  /** Memory added by the check, and peak memory of the whole process. */
  readonly addedBytes: number;
  readonly peakBytes: number;
}

export interface MeasureOptions {
  readonly files: HistoryFiles;
  readonly limits: Limits;
  /** Number of times to repeat each measurement. */
  readonly repetitions: number;
  /** A shell command that checks a history. */
  readonly peer?: string | undefined;
}

type Command = readonly [string, ...string[]];

/** Checks that take longer than this are measured only once, which is accurate enough. */
const MAX_REPEATED_CHECK_MS = 5000;
/** Names under which the package may export each model. */
const MODEL_EXPORT_NAMES: Readonly<Record<HistorySpec['model'], readonly string[]>> = {
  register: ['register'],
  kv: ['kv'],
  queue: ['queue', 'fifoQueue', 'fifo'],
  set: ['set', 'growOnlySet'],
  accounts: [],
};
const OUR_CHECKER_PATH = fileURLToPath(new URL('./ours.js', import.meta.url));

export async function measure(one: Case, options: MeasureOptions): Promise<CaseMeasurement> {
  switch (one.kind) {
    case 'check':
      return options.files.withHistoryFile(one.file, (path) => measureCheck(one, path, options));
    case 'share':
      return measureDecidedShare(one, options);
    case 'command':
      return options.files.withHistoryFile(one.file, (path) => measureCommand(one, path, options));
  }
}

async function measureCheck(one: CheckCase, path: string, options: MeasureOptions): Promise<CaseMeasurement> {
  const { name, goals, algorithm, file } = one;
  const ourMeasurements = await measureContestant(
    (rounds) => ourCommandFor(one, path, rounds, options.limits.seconds),
    options,
  );
  return { name, goals, algorithm, ours: ourMeasurements, ...findWrongVerdict(file, [ourMeasurements]) };
}

function ourCommandFor(
  {
    file,
    algorithm,
    online,
    usesOperationArray,
  }: Pick<CheckCase, 'file' | 'algorithm' | 'online' | 'usesOperationArray'>,
  path: string,
  rounds: number,
  seconds: number,
): Command {
  const { model, wrongReadPosition } = file;
  const explain = wrongReadPosition !== undefined && rounds > 0;
  const options = {
    models: MODEL_EXPORT_NAMES[model],
    online,
    plain: usesOperationArray,
    rounds,
    seconds,
    explain,
    algorithm,
  };
  return [process.execPath, '--expose-gc', OUR_CHECKER_PATH, path, JSON.stringify(options)];
}

/** Starts a fresh process for each cold measurement. The first process also takes the warm measurements. */
async function measureContestant(
  command: (rounds: number) => Command,
  { limits, repetitions }: MeasureOptions,
): Promise<MedianMeasurements> {
  const performances: ContestResult[] = [];
  for (let i = 1; i <= repetitions; i++) {
    const performed = await runContestant(command(i === 1 ? repetitions : 0), limits);
    performances.push(performed);
    const slowest = Math.max(...performed.rounds.map(({ ms, cpuMs }) => Math.min(ms, cpuMs)));
    if (performed.end.kind !== 'finished' || slowest > MAX_REPEATED_CHECK_MS) break;
  }
  const all = performances.flatMap(({ rounds }) => rounds).filter(({ verdict }) => verdict !== 'unknown');
  const [first] = performances;
  const explained = all.find(({ phase }) => phase === 'explained');
  const figure = (phase: Round['phase']): ResourceUse | undefined =>
    medianResourceUse(all.filter((round) => round.phase === phase));
  return {
    // If any run did not finish, report that run instead of a finished one.
    end: performances.find(({ end }) => end.kind !== 'finished')?.end ?? { kind: 'finished' },
    verdict: all[0]?.verdict,
    algorithms: all[0]?.algorithms,
    warm: figure('warm'),
    cold: figure('cold'),
    explained: figure('explained'),
    counterexample: explained?.counterexample,
    loadMs: first?.loadedEvent?.ms,
    operations: first?.loadedEvent?.operations,
    peakBytes: Math.max(...performances.map(({ peakBytes }) => peakBytes)),
    heldBytes: all[0]?.heldBytes,
  };
}

/**
 * Returns an upper bound in ms for the time on an idle machine: the smaller of wall time, which includes other
 * processes' work, and CPU time, which includes helper threads.
 */
export function estimateIdleMachineMs({ ms, cpuMs }: ResourceUse): number {
  return Math.min(ms, cpuMs);
}

function medianResourceUse(rounds: readonly Round[]): ResourceUse | undefined {
  if (rounds.length === 0) return undefined;
  return {
    ms: median(rounds.map(({ ms }) => ms)),
    cpuMs: median(rounds.map(({ cpuMs }) => cpuMs)),
    addedBytes: median(rounds.map(({ peakBytes, baseBytes }) => peakBytes - baseBytes)),
    peakBytes: median(rounds.map(({ peakBytes }) => peakBytes)),
  };
}

export function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[values.length >> 1]!;
}

async function measureDecidedShare(
  { name, goals, files, seconds }: DecidedShareCase,
  options: MeasureOptions,
): Promise<CaseMeasurement> {
  const limits = { ...options.limits, seconds };
  let count = 0;
  let ourMeasurements: MedianMeasurements = { end: { kind: 'finished' } };
  for (const file of files) {
    const singleRunOptions = { ...options, limits, repetitions: 1 };
    const command = (path: string): Command => ourCommandFor({ file }, path, 0, seconds);
    ourMeasurements = await options.files.withHistoryFile(file, (path) =>
      measureContestant(() => command(path), singleRunOptions),
    );
    if (ourMeasurements.verdict !== undefined) count++;
    if (ourMeasurements.verdict === 'invalid')
      return { name, goals, ours: ourMeasurements, ...findWrongVerdict(file, [ourMeasurements]) };
  }
  return { name, goals, ours: { end: { kind: 'finished' } }, decided: { count, of: files.length } };
}

async function measureCommand(
  one: CommandCase,
  path: string,
  options: MeasureOptions,
): Promise<CaseMeasurement> {
  const { name, goals, file } = one;
  const runs: Round[] = [];
  const peerRuns: Round[] = [];
  for (let i = 0; i < options.repetitions; i++) {
    runs.push(
      await (file.model === 'accounts'
        ? runCustomModel(path, one.hasEqual)
        : runCheckCommand(path, '--workload', file.model)),
    );
    if (options.peer !== undefined) peerRuns.push(await runPeer(options.peer, path));
  }
  const ourMeasurements = medianCommandMeasurements(runs);
  if (options.peer === undefined)
    return { name, goals, ours: ourMeasurements, ...findWrongVerdict(file, [ourMeasurements]) };
  const peer = medianCommandMeasurements(peerRuns);
  const times = ourMeasurements.cold && peer.cold && peer.cold.ms / ourMeasurements.cold.ms;
  return {
    name,
    goals,
    ours: ourMeasurements,
    peer,
    ...(times && { times }),
    ...findWrongVerdict(file, [ourMeasurements, peer]),
  };
}

function medianCommandMeasurements(runs: readonly Round[]): MedianMeasurements {
  if (runs.some(({ verdict }) => verdict === 'unknown'))
    return { end: { kind: 'undecided', reason: 'no verdict' } };
  // Commands are compared by wall time alone.
  const cold = medianResourceUse(runs.map((run) => ({ ...run, cpuMs: run.ms })));
  const commandCpuMs = median(runs.map(({ cpuMs }) => cpuMs));
  return { end: { kind: 'finished' }, verdict: runs[0]!.verdict, cold, commandCpuMs };
}

/** Verifies the verdicts. The simulated store is correct, so a history is invalid exactly if it has a wrong read. */
function findWrongVerdict(
  { wrongReadPosition }: HistorySpec,
  medianMeasurements: readonly MedianMeasurements[],
): Pick<CaseMeasurement, 'wrong'> {
  const right = wrongReadPosition === undefined ? 'valid' : 'invalid';
  const other = medianMeasurements.find(({ verdict }) => verdict !== undefined && verdict !== right);
  const failed = medianMeasurements.find(({ end }) => end.kind === 'failed')?.end;
  if (other) return { wrong: `the history is ${right}, but a checker says ${other.verdict}` };
  return failed?.kind === 'failed' ? { wrong: failed.message } : {};
}
