import { expect, test } from 'vitest';
import type { ResourceUse, CaseMeasurement } from './measure.ts';
import { missedGoalLines, formatRow } from './table.ts';

const resourceUse = (ms: number, cpuMs = ms): ResourceUse => ({
  ms,
  cpuMs,
  addedBytes: 50e6,
  peakBytes: 90e6,
});

const fastCase: CaseMeasurement = {
  name: 'fast',
  goals: { seconds: 0.02 },
  ours: { end: { kind: 'finished' }, verdict: 'valid', warm: resourceUse(80, 40), cold: resourceUse(120) },
  peer: { end: { kind: 'finished' }, verdict: 'valid', warm: resourceUse(200), cold: resourceUse(300) },
  times: 5,
};
const slowCase: CaseMeasurement = {
  name: 'slow',
  goals: { seconds: 0.5, counterexample: 10 },
  ours: { end: { kind: 'timeout', seconds: 20 }, peakBytes: 3e9 },
};
const unavailableCase: CaseMeasurement = {
  name: 'absent',
  goals: { seconds: 2 },
  ours: { end: { kind: 'unavailable', needs: 'a model queue' } },
};
const partlyDecidedCase: CaseMeasurement = {
  name: 'few',
  goals: { decided: 1 },
  ours: { end: { kind: 'finished' } },
  decided: { count: 5, of: 10 },
};

const collapseSpaces = (line: string): string => line.replaceAll(/ {2,}/g, ' | ');

test('a benchmark row shows the lower of two measured times, and the goals that were missed', () => {
  expect(collapseSpaces(formatRow(fastCase))).toBe(
    'fast | 40 ms | 120 ms | 50 MB | 200 ms | 50 MB | 5.00 × time 2.00 × off',
  );
  expect(collapseSpaces(formatRow(slowCase))).toBe(
    'slow | none in 20 s | > 3000 MB time not reached, counterexample not reached',
  );
  expect(collapseSpaces(formatRow(unavailableCase))).toBe('absent | needs a model queue');
  expect(collapseSpaces(formatRow(partlyDecidedCase))).toBe('few | 5 of 10 decided 2.00 × off');
});

test('the benchmark table highlights a wrong verdict', () => {
  expect(formatRow({ ...fastCase, wrong: 'the history is valid' })).toContain('WRONG: the history is valid');
});

test('missed benchmark goals are listed farthest first, with unfinished cases on top and unmeasured ones omitted', () => {
  expect(missedGoalLines([fastCase, unavailableCase, slowCase, partlyDecidedCase])).toEqual([
    '',
    '0 of 3 cases with goals meet them; farthest from them:',
    '  not reached  time: slow',
    '  not reached  counterexample: slow',
    '   2.00 × off  time: fast',
    '   2.00 × off  decided: few',
  ]);
});
