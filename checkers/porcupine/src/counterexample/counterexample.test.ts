/** Tests the fallback for histories in which the search for a minimal counterexample runs out of its budget. */
import { expect, test, vi } from 'vitest';
import { Budget, OutOfBudget } from '../budget.ts';
import type { Operation } from '../model.ts';
import { modelOf } from '../testing/histories.ts';
import { buildCounterexample } from './counterexample.ts';

/** Operation 2n writes n, and the next reads it. The last one reads the overwritten value 18. */
const operations = Array.from({ length: 41 }, (_, id): Operation => {
  const isWrite = id % 2 === 0 && id < 40;
  const value = id === 40 ? 18 : id >> 1;
  return {
    id,
    process: 0,
    call: 2 * id,
    return: 2 * id + 1,
    input: isWrite ? { f: 'write', value } : { f: 'read' },
    output: isWrite ? {} : { value },
  };
});

class SpentBudget extends Budget {
  override tick(): void {
    throw new OutOfBudget('timeout', 'no work is left');
  }
}

/** The first `starved` trial searches get no work. */
function counterexampleOf(suspects: readonly number[], starved: number) {
  const budget = new Budget({});
  let trials = 0;
  vi.spyOn(budget, 'subBudgetByWork').mockImplementation(() =>
    trials++ < starved ? new SpentBudget({}) : new Budget({}),
  );
  return buildCounterexample(
    modelOf('register'),
    { operations, blockedOperation: operations[40]!, suspects, longestLinearization: [] },
    budget,
  );
}

test.each([[[]], [[36, 38]], [[2]]])(
  'with the suspects %j, a stale read is still reduced to its two writes',
  (suspects) => {
    expect(counterexampleOf(suspects, 1)).toMatchObject({
      operations: [36, 38, 40].map((id) => ({ id, needed: true })),
      minimal: true,
      confirmed: true,
    });
  },
);

test('if no search finishes, the counterexample keeps all operations and claims nothing more', () => {
  expect(counterexampleOf([], Infinity)).toMatchObject({
    operations: operations.map(({ id }) => ({ id })),
    minimal: false,
    confirmed: false,
  });
});
