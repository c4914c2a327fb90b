import { expect, test } from 'vitest';
import { CheckerSet } from './compose.ts';
import { detailsOf, thrownErrorOf, violationDetailsOf } from './details.ts';
import type { CheckResult } from './types.ts';

const nodes: CheckResult = {
  checker: 'nodes',
  verdict: 'valid',
  compared: null,
  summary: '',
  details: { ended: [] },
};

test('details are found by the name of their checker', () => {
  expect(detailsOf([nodes], 'nodes')?.ended).toEqual([]);
  expect(detailsOf([nodes], 'stats')).toBeUndefined();
});

test('only an invalid check has the details of a violation', () => {
  expect(violationDetailsOf([nodes], 'nodes')).toBeUndefined();
  expect(violationDetailsOf([{ ...nodes, verdict: 'invalid' }], 'nodes')).toEqual({ ended: [] });
});

test.each([null, 'text', 7, []])('stored details that are %j count as absent', (details) => {
  expect(detailsOf([{ ...nodes, details }], 'nodes')).toBeUndefined();
});

test('a checker that crashed has an error and no details, also after its result was stored', async () => {
  const finish = (): never => {
    throw new Error('broken');
  };
  const checks = await new CheckerSet({ nodes: { push: () => undefined, finish } }).finish();
  const stored = JSON.parse(JSON.stringify(checks)) as CheckResult[];
  expect(detailsOf(stored, 'nodes')).toBeUndefined();
  expect(thrownErrorOf(stored[0]!)?.error).toBe('broken');
});
