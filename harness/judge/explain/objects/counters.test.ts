/**
 * The sums in the explanation of a counter are those of its proof.
 *
 * @module-tag drawn
 */
import { expect, test } from 'vitest';
import { twinHistory, type Below, type Store } from '../../../../bench/twins/history.ts';
import { detailsOf } from '../../../../checkers/details.ts';
import { LinearizabilityChecker } from '../../../../checkers/linearizable/linearizable.ts';
import { createModelByName } from '../../../../checkers/linearizable/models.ts';
import type { Op } from '../../../../history/op.ts';
import { caseCount } from '../../../../testing/same-draws.ts';
import { explainHistory, historyOf } from '../testing/explained.ts';

async function textOf(model: string, ops: readonly Op[] | string): Promise<string> {
  const found = await explainHistory(model, typeof ops === 'string' ? historyOf(ops.split('; ')) : ops);
  return found === undefined ? 'valid' : [found.pattern, ...found.sentences.slice(1)].join('\n');
}

test.each([
  ['counter', -40],
  ['counter', 40],
  ['atomic-counter', -40],
  ['atomic-counter', 40],
])(
  'if a %s jumps by %i, the stated bound follows from the proof, and holds for the true count',
  async (model, jump) => {
    let stated = 0;
    for (let seed = 1; seed <= caseCount(100, 12); seed++) {
      const create = (below: Below): Store => {
        let sum = 0;
        return {
          draw: () => (below(3) ? { f: 'add', value: below(4) ? 2 : -1 } : { f: 'read' }),
          apply({ f, value }, errs) {
            sum += (errs() ? jump : 0) + (f === 'add' ? Number(value) : 0);
            return f === 'read' || model === 'atomic-counter' ? sum : undefined;
          },
        };
      };
      const ops = [...twinHistory(create, 'early', { operations: 600, timeouts: 200, seed })];
      const text = await textOf(model, ops);
      const [, side, bound] = /had to be at (least|most) (-?\d+)/.exec(text) ?? [];
      if (bound === undefined) continue;

      stated++;
      const checker = new LinearizabilityChecker(createModelByName(model)!);
      for (const op of ops) checker.push(op);
      const { operations, blocked } = detailsOf([await checker.finish()], 'linearizable')!.keys[0]!
        .counterexample!;
      const failing = operations.find(({ invoke }) => invoke === blocked)!;
      const anchor = operations.find(({ invoke }) => invoke === Number(/\(op (\d+)\)/.exec(text)![1]))!;
      const between = operations.filter(
        ({ f, invoke, complete }) =>
          f === 'add' && invoke > anchor.complete! && (complete ?? Infinity) < blocked,
      );
      const [, count = 0, total = 0] = /has (\d+) changes? .* total of (-?\d+)/.exec(text) ?? [];
      expect([Number(count), Number(total)], `seed ${seed}\n${text}`).toEqual([
        between.length,
        between.reduce((sum, { value }) => sum + Number(value), 0),
      ]);

      const sign = Math.sign(jump);
      expect(side).toBe(sign < 0 ? 'least' : 'most');
      expect(sign * (Number(failing.result) - Number(bound)), text).toBeGreaterThan(0);
      expect(sign * (Number(failing.result) - jump - Number(bound)), text).toBeLessThanOrEqual(0);
    }
    expect(stated).toBeGreaterThan(5);
  },
);

test.each([
  ['1', /additions before the read began total 2\.$/],
  ['0', /started at 0, and the proof has 1 change before the read, with a total of 1\.\n.* at least 1\.$/],
  ['3', /could only have been 2: /],
])('a read of %s after two increments is explained with those that its proof has', async (read, expected) => {
  expect(await textOf('counter', `0 inc; 0 ok; 0 inc; 0 ok; 1 read; 1 ok ${read}`)).toMatch(expected);
});

test.each([
  [0, 1],
  [1, 1],
  [0, -1],
])('an update that counts twice is explained, if results lag by %i and each adds %i', async (lag, amount) => {
  let skips = 0;
  for (let seed = 1; seed <= caseCount(60, 8); seed++) {
    const create = (): Store => {
      let sum = 0;
      return {
        draw: () => ({ f: 'add', value: amount }),
        apply: (_, errs) => (sum += amount * (errs() ? 2 : 1)) - lag * amount,
      };
    };
    const shape = { operations: 600, timeouts: 400, seed };
    expect(await textOf('atomic-counter', [...twinHistory(create, 'none', shape)])).toBe('valid');
    const ops = [...twinHistory(create, 'early', shape)];
    const text = await textOf('atomic-counter', ops);
    expect(text, `seed ${seed}`).toMatch(/^(?:wrong result|valid)/);
    const [, found, reached] = /skipped a value: .* reach (\S+) first, .* only to (\S+)\./.exec(text) ?? [];
    if (found === undefined) continue;

    skips++;
    // The store applied one update twice, so the gap that the sentence states must be the amount of one update.
    expect(Number(found) - Number(reached), text).toBe(amount);
  }
  expect(skips).toBeGreaterThan(0);
});
