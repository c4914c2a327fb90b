/**
 * Helpers for fuzz tests, which are tagged `drawn`. Set `SEEDS=5000` for more runs, or `SEED=17` to run one seed and
 * show its full log.
 */
import { expect } from 'vitest';
import { caseCount } from '../../testing/same-draws.ts';
import type { FuzzResult } from './fuzz.ts';

const selectedSeed = process.env['SEED'];

export function seedsToRun(usually: number): readonly number[] {
  if (selectedSeed !== undefined) return [Number(selectedSeed)];
  return Array.from({ length: Number(process.env['SEEDS'] ?? caseCount(usually)) }, (_, seed) => seed);
}

/** Asserts that a fuzz run found no problem. */
export function expectNoProblem(
  seed: number,
  { violations, nonLinearizableKeys, isLive, halted, log }: FuzzResult,
): void {
  const shownLines = selectedSeed === undefined ? log.slice(-30) : log;
  const account = `SEED=${seed} shows all of it:\n${shownLines.join('\n')}`;
  expect({ violations, broken: nonLinearizableKeys, live: isLive, halted }, account).toEqual({
    violations: [],
    broken: [],
    live: true,
    halted: [],
  });
}
