/**
 * Compares each partial search with brute force, on small histories of every model, with timeouts, with and without hints.
 *
 * @module-tag drawn
 */
import { expect, test } from 'vitest';
import { Budget } from '../budget.ts';
import { checkOperations } from '../check.ts';
import type { Operation } from '../model.ts';
import { reasoningOf } from '../models/reasoning.ts';
import { models } from '../models/models.ts';
import { isLinearizable } from '../testing/brute-force.ts';
import { drawHistory } from '../testing/drawing.ts';
import { caseCount } from '../testing/draws.ts';
import { modelOf, randomHistory, withCoarseTimes } from '../testing/histories.ts';
import { Random } from '../testing/random.ts';
import { SHORTCUTS, withoutHints } from '../testing/shortcuts.ts';
import { WindowSearch } from './windows.ts';

const HISTORIES = caseCount(3000, 150);

test.each([
  ['few unknowns', 'with', SHORTCUTS['few unknowns'], ['valid']],
  ['few unknowns', 'without', SHORTCUTS['few unknowns'], ['valid']],
  ['pooled', 'with', SHORTCUTS.pooled, ['invalid']],
  ['pooled', 'without', SHORTCUTS.pooled, ['invalid']],
  ['windows', 'with', SHORTCUTS.windows, ['invalid']],
  ['bounds', 'with', SHORTCUTS.bounds, ['invalid']],
  ['projections', 'with', SHORTCUTS.projections, ['invalid']],
] as const)(
  '%s %s hints agrees with brute force',
  { timeout: 600_000 },
  (_, hints, decide, possibleVerdicts) => {
    const verdicts: string[] = [];
    for (const name of Object.keys(models)) {
      const model = modelOf(name);
      const random = new Random(1);
      for (let i = 0; i < HISTORIES; i++) {
        const history = randomHistory(name, random, 8);
        const verdict = decide(hints === 'with' ? model : withoutHints(model), history);
        if (verdict === 'inapplicable') continue;

        verdicts.push(verdict);
        if (verdict !== (isLinearizable(model, history) ? 'valid' : 'invalid'))
          expect.fail(`${name}, history ${i}, is not ${verdict}\n${drawHistory(model, history)}`);
      }
    }
    expect([...new Set(verdicts)].sort()).toEqual(possibleVerdicts);
    expect(verdicts.length).toBeGreaterThan(HISTORIES / 4);
  },
);

test.each(Object.keys(models).filter((name) => reasoningOf(modelOf(name)).mayObserve))(
  'the bounds of %s allow either order of operations whose intervals only touch',
  { timeout: 600_000 },
  (name) => {
    const model = modelOf(name);
    const random = new Random(1);
    for (let i = 0; i < 20 * HISTORIES; i++) {
      const history = withCoarseTimes(randomHistory(name, random, 8));
      if (SHORTCUTS.bounds(model, history) === 'invalid' && isLinearizable(model, history))
        expect.fail(`history ${i} is not invalid\n${drawHistory(model, history)}`);
    }
  },
);

test.each([
  ['counter', [{ f: 'inc' }, { f: 'inc' }, { f: 'dec' }], [0, 1, 2]],
  [
    'set',
    [
      { f: 'add', value: 1 },
      { f: 'remove', value: 1 },
    ],
    [[], [1]],
  ],
] as const)(
  'jit agrees with brute force on a %s with many equal operations, of which it tries one',
  { timeout: 600_000 },
  (name, updates, results) => {
    const model = modelOf(name);
    const random = new Random(1);
    for (let i = 0; i < 5 * HISTORIES; i++) {
      const history = Array.from({ length: 8 }, (_, id): Operation => {
        const call = random.int(12);
        const times = { id, process: id, call, return: call + random.int(id % 2 === 0 ? 2 : 12) };
        if (id % 2 === 0)
          return { ...times, input: { f: 'read' }, output: { value: results[random.int(results.length)] } };
        const input = updates[random.int(updates.length)];
        return random.int(8) === 0
          ? { ...times, input, output: undefined, return: Infinity }
          : { ...times, input, output: {} };
      });
      const expected = isLinearizable(model, history) ? 'valid' : 'invalid';
      for (const one of [model, withoutHints(model)])
        expect(
          checkOperations(one, history, { algorithm: 'jit', longest: false }).verdict,
          `history ${i}`,
        ).toBe(expected);
    }
  },
);

test('a window that starts at a wrong read blames that read, not the correct one after it', () => {
  const history = [1, 2, 1, 4].flatMap((seen, i): Operation[] =>
    [{ f: 'inc' }, { f: 'read' }].map((input, j) => {
      const id = 2 * i + j;
      return { id, process: 0, call: 2 * id, return: 2 * id + 1, input, output: j ? { value: seen } : {} };
    }),
  );
  // Report six completions as linearizable, so that the first window tried starts at the wrong read (operation 5).
  const result = new WindowSearch(modelOf('counter'), history, new Budget({}), () => 6).resume(100_000);
  expect(result?.kind === 'invalid' && Math.max(...result.suspects)).toBe(5);
});
