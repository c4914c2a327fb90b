/** The rows that are not servers: a test command under `exec`, and `check` on many keys. */
import { execa } from 'execa';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { simulate } from '../check/simulate.ts';
import { writeHistory } from '../check/write-history.ts';
import { readProcessTree } from '../process-tree.ts';

const TEST_SEEDS = 3;
const CHECK_REPETITIONS = 9;

/** In seconds. */
export interface Pair {
  readonly measured: number;
  readonly reference: number;
}

const faultline = (checkout: string): string[] => [
  process.execPath,
  join(checkout, 'dist/harness/cli/main.js'),
];

/**
 * Compares the CPU time of a warm seed with that of a native run. `command` is a line for the shell. Rejects if a seed fails,
 * because that seed runs again.
 */
export function measureTestCommand(checkout: string, command: string): Promise<Pair> {
  return inScratchFolder(async (out) => {
    const argv = ['sh', '-c', command];
    const options = [
      ...'--seed 1 --jobs 1 --fail-fast --no-shrink --discard-changes'.split(' '),
      '--out',
      out,
    ];
    const campaign = async (seeds: number): Promise<number> =>
      (await time([...faultline(checkout), 'exec', '--seeds', String(seeds), ...options, '--', ...argv])).cpu;
    const measured = ((await campaign(1 + TEST_SEEDS)) - (await campaign(1))) / TEST_SEEDS;
    return { measured, reference: (await time(argv)).cpu };
  });
}

/** Compares the median wall time for 100,000 operations on 10,000 keys with that of `JSON.parse` on each line. */
export function measureCheck(checkout: string): Promise<Pair> {
  return inScratchFolder(async (folder) => {
    const file = join(folder, 'history.jsonl');
    const load = { operations: 100_000, keys: 10_000, clients: 10, weights: { get: 2, put: 1, cas: 1 } };
    writeHistory(file, simulate({ ...load, seed: 1, values: 'unique', unknownOutcomeFraction: 0 }));
    const checks: number[] = [];
    const parses: number[] = [];
    while (checks.length < CHECK_REPETITIONS) {
      checks.push((await time([...faultline(checkout), 'check', file])).wall);
      parses.push(
        (await time([process.execPath, join(checkout, 'dist/bench/check/parse-only.js'), file])).wall,
      );
    }
    const median = (values: readonly number[]): number =>
      values.toSorted((a, b) => a - b)[values.length >> 1]!;
    return { measured: median(checks), reference: median(parses) };
  });
}

async function time([program, ...args]: readonly string[]): Promise<{ cpu: number; wall: number }> {
  const childSeconds = (): number => readProcessTree(process.pid)[0]!.reapedChildSeconds;
  const before = childSeconds();
  const { durationMs } = await execa(program!, args);
  return { cpu: childSeconds() - before, wall: durationMs / 1000 };
}

function inScratchFolder(measure: (folder: string) => Promise<Pair>): Promise<Pair> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  return measure(folder).finally(() => rmSync(folder, { recursive: true, force: true }));
}
