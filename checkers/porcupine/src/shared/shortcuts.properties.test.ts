/**
 * Compares each partial search with brute force, on small histories of every model, with timeouts, with and without hints.
 *
 * @module-tag drawn
 */
import { expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { Model, Operation } from '../model.ts';
import { models } from '../models/models.ts';
import { isLinearizable } from '../testing/brute-force.ts';
import { drawHistory } from '../testing/drawing.ts';
import { caseCount } from '../testing/draws.ts';
import { modelOf, randomHistory } from '../testing/histories.ts';
import { Random } from '../testing/random.ts';
import { SHORTCUTS, withoutHints } from '../testing/shortcuts.ts';

const HISTORIES = caseCount(3000, 150);

const jit = (model: Model, history: readonly Operation[]): string =>
  checkOperations(model, history, { algorithm: 'jit', longest: false }).verdict;

test.each([
  ['few unknowns', 'with', SHORTCUTS['few unknowns'], ['valid']],
  ['few unknowns', 'without', SHORTCUTS['few unknowns'], ['valid']],
  ['pooled', 'with', SHORTCUTS.pooled, ['invalid']],
  ['pooled', 'without', SHORTCUTS.pooled, ['invalid']],
  ['windows', 'with', SHORTCUTS.windows, ['invalid']],
  ['jit, which skips twins,', 'without', jit, ['invalid', 'valid']],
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
