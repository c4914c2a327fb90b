import { expect, test } from 'vitest';
import { CheckerSet } from './compose.ts';
import { StatsChecker } from './run/stats.ts';
import { parseOps } from './testing/ops.ts';
import { composeVerdicts, type Checker } from './types.ts';

const history = parseOps(`0 0 invoke put x 1
                     1 0 ok     put x`);

test('when one of several checkers throws, only its own verdict becomes unknown', async () => {
  let pushed = 0;
  const inPush: Checker = {
    push: () => {
      pushed++;
      throw new Error('broken push');
    },
    finish: () => ({ checker: 'never', verdict: 'valid', compared: null, summary: '', details: null }),
  };
  const inFinish: Checker = {
    push: () => undefined,
    finish: () => {
      throw new Error('broken finish');
    },
  };
  const checkers = new CheckerSet({ inPush, inFinish, stats: new StatsChecker() });
  for (const op of history) checkers.push(op);
  const results = await checkers.finish();
  expect(results.map(({ checker, verdict, summary }) => [checker, verdict, summary])).toEqual([
    ['inPush', 'unknown', 'the checker crashed: broken push'],
    ['inFinish', 'unknown', 'the checker crashed: broken finish'],
    ['stats', 'valid', expect.stringContaining('1 ok')],
  ]);
  expect(pushed).toBe(1);
});

test.each([
  [['valid', 'invalid', 'unknown'], 'invalid'],
  [['valid', 'unknown'], 'unknown'],
  [['valid', 'valid'], 'valid'],
  [[], 'unknown'],
] as const)('combining the verdicts %j gives the worst one, %s', (verdicts, worst) =>
  expect(composeVerdicts(verdicts)).toBe(worst),
);

test('a history that was read only in part before the time limit is not valid', async () => {
  const checkers = new CheckerSet({ stats: new StatsChecker() }, { deadline: -1000 });
  for (const op of parseOps('0 0 invoke get x\n0 0 ok get x\n'.repeat(200))) checkers.push(op);
  expect(await checkers.finish()).toMatchObject([
    { verdict: 'unknown', summary: expect.stringContaining('--timeout') },
  ]);
});
