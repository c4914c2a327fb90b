/** Runs a command with one seed, and keeps its output if it fails. */
import { createHash } from 'node:crypto';
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { OUTPUT_FILE, runInLockstep } from '../../hosts/lockstep/command.ts';
import { compareRuns, type Comparison } from '../../hosts/lockstep/comparison.ts';
import type { TracerEnd } from '../../hosts/lockstep/protocol.ts';
import { makeFolder } from '../../store/make-folder.ts';
import { describeFailure } from '../../words/failure-cause.ts';
import { milliseconds } from '../../words/text.ts';
import { followOutput, lastLines } from './output-file.ts';

export interface SeedOptions {
  readonly timeout: number;
  readonly limit: number;
  readonly out: string;
  readonly signal: AbortSignal;
  /** Called with the command's output as it appears. */
  readonly onOutput?: ((text: string) => void) | undefined;
}

export interface SeedResult {
  readonly seed: number;
  readonly status: 'passed' | 'failed' | 'unknown';
  /** How the command ended. */
  readonly reason: string;
  readonly virtualMs: number;
  readonly steps: number;
  readonly hash: string;
  /** The file with the command's output. Absent for a seed that passed. */
  readonly output?: string;
  /** The comparison with an earlier failure of this seed. */
  readonly earlier?: Comparison;
}

/** Resolves with undefined if interrupted. */
export async function runSeed(
  argv: readonly string[],
  seed: number,
  options: SeedOptions,
): Promise<SeedResult | undefined> {
  const { timeout, limit, out, signal, onOutput } = options;
  const id = createHash('sha256').update(argv.join('\0')).digest('hex').slice(0, 8);
  const parent = join(out, 'exec', `${basename(argv[0]!)}-${id}`);
  makeFolder(parent);
  const folder = mkdtempSync(join(parent, '.running-'));
  try {
    const stopFollowing = onOutput && followOutput(join(folder, OUTPUT_FILE), onOutput);
    const summary = await runInLockstep(argv, {
      seed,
      folder,
      timeout,
      spinLimit: limit / 1000,
      signal,
    }).finally(stopFollowing);
    if (signal.aborted) return undefined;
    if (summary === undefined)
      throw new Error(describeFailure('the tracer failed', lastLines(join(folder, OUTPUT_FILE), 50)));
    const { end, virtualMs, steps, hash } = summary;
    const kept = join(parent, `seed-${seed}`);
    const earlier = compareRuns(kept, folder);
    const result = { seed, ...outcomeOf(end, timeout), virtualMs, steps, hash, ...(earlier && { earlier }) };
    rmSync(kept, { recursive: true, force: true });
    if (result.status === 'passed') return result;
    renameSync(folder, kept);
    return { ...result, output: join(kept, OUTPUT_FILE) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function outcomeOf(end: TracerEnd, timeout: number): Pick<SeedResult, 'status' | 'reason'> {
  switch (end.kind) {
    case 'exited':
      return { status: end.code === 0 ? 'passed' : 'failed', reason: `exit code ${end.code}` };
    case 'killed':
      return { status: 'failed', reason: `killed by ${end.signal}` };
    case 'deadlock':
      return { status: 'failed', reason: `deadlock: ${end.reason}` };
    case 'timeout':
      return { status: 'failed', reason: `still running after ${milliseconds(timeout)} of virtual time` };
    case 'unsupported':
      return { status: 'unknown', reason: end.reason };
  }
}
