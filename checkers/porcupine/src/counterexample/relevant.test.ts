/** @module-tag drawn */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '../testing/draws.ts';
import { Budget } from '../budget.ts';
import type { Model, Operation } from '../model.ts';
import { register } from '../models/register.ts';
import { relevantPrefix } from './relevant.ts';
import { fewestExplainingOperations } from './search.ts';

const value = fc.integer({ min: 1, max: 4 });
const request = fc.oneof(
  value.map((read) => ({ input: { f: 'read' }, output: { value: read } })),
  value.map((written) => ({ input: { f: 'write', value: written }, output: {} })),
  fc
    .tuple(value, value, fc.boolean())
    .map(([from, to, ok]) => ({ input: { f: 'cas', value: [from, to] }, output: { ok } })),
);

test('the operations that are left out never decide whether the candidates are legal', async () => {
  const model = register() as Model;
  const requests = fc.array(fc.tuple(request, fc.integer({ min: 1, max: 5 })), {
    minLength: 30,
    maxLength: 40,
  });
  await fc.assert(
    fc.property(requests, fc.uniqueArray(fc.nat(12), { minLength: 1, maxLength: 3 }), (drawn, distances) => {
      const history = drawn
        .map(([one, length], id): Operation => ({
          ...one,
          id,
          process: id,
          call: 2 * id,
          return: 2 * (id + length) - 1,
        }))
        .sort((a, b) => a.return - b.return);
      const blockedOperation = history.at(-1)!;
      const suspects = distances.map((distance) => history.at(-2 - distance)!.id);
      const { operations, candidates } = relevantPrefix(model, history, {
        blockedOperation,
        suspects,
        reason: { is: 'cycle' } as const,
        longestLinearization: [],
      })!;
      const areLegal = (others: readonly Operation[]): boolean =>
        fewestExplainingOperations(model, others, candidates!, new Budget({})) !== undefined;
      expect(areLegal(operations)).toBe(areLegal(history));
    }),
    { numRuns: caseCount(2000, 100) },
  );
});
