import { expect, test } from 'vitest';
import { LinearizabilityChecker } from '../../../checkers/linearizable/linearizable.ts';
import { createModelByName } from '../../../checkers/linearizable/models.ts';
import { SessionChecker } from '../../../checkers/sessions/sessions.ts';
import { runCheckerOnHistory } from '../../../checkers/testing/judge.ts';
import { parseOps } from '../../../checkers/testing/ops.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { counterexampleOf } from './counterexample.ts';

test('the proof of a broken guarantee of sessions is drawn as a counterexample', () => {
  const ops = parseOps('0 0 invoke put x 1\n1 0 ok put x @n1\n2 0 invoke get x\n3 0 ok get x null @n2');
  const checks = [runCheckerOnHistory(new SessionChecker('causal'), ops)] as RunVerdict['checks'];

  expect(counterexampleOf(checks, undefined)).toMatchObject({
    blocked: 2,
    operations: [
      { text: 'put x 1', node: 'n1' },
      { text: 'get x → null', node: 'n2' },
    ],
    proof: { kind: 'own write not seen' },
  });
});

async function pageOfCounter(name: string, calls: readonly { f: string; result?: number }[]) {
  const model = createModelByName(name, {})!;
  const checker = new LinearizabilityChecker(model);
  calls.forEach(({ f, result }, at) => {
    checker.push({ index: 2 * at, time: at, process: 0, type: 'invoke', f });
    checker.push({ index: 2 * at + 1, time: at, process: 0, type: 'ok', f, value: result });
  });
  return counterexampleOf([await checker.finish()] as RunVerdict['checks'], model)!;
}

test('the steps of a proof that begins with a read start at the value that was read', async () => {
  const increments = Array.from({ length: 100 }, () => ({ f: 'inc' }));
  const { orders, start } = await pageOfCounter('counter', [
    ...increments,
    { f: 'read', result: 100 },
    { f: 'read', result: 99 },
  ]);
  expect(start).toBeUndefined();
  expect(
    orders[0]!.steps.map(({ state, remaining }) => [state, remaining.map(({ possible }) => possible)]),
  ).toEqual([
    ['100', [true, false]],
    ['100', [false]],
  ]);
});

test.each([1500, 8000])('a page says where a proof starts after %i increments', async (count) => {
  const increments = Array.from({ length: count }, (_, at) => ({ f: 'inc', result: at + 1 }));
  const page = await pageOfCounter('atomic-counter', [...increments, { f: 'read', result: count - 5 }]);
  expect(page).toMatchObject({ orders: [], blocked: 2 * count });
  expect(page.start).toMatch(
    new RegExp(`^A valid order of \\S+ earlier operations leaves this state: ${count - 48} `),
  );
});

test('a page says that a proof considers only some results, and does not replay it with the whole model', async () => {
  const increments = Array.from({ length: 100 }, (_, at) => ({ f: 'inc', result: at + 1 }));
  expect(await pageOfCounter('atomic-counter', [...increments, { f: 'inc', result: 95 }])).toMatchObject({
    start: 'The proof considers only the results of inc.',
    operations: [{ text: 'inc → 95' }, { text: 'inc → 95' }],
    orders: [],
  });
});

test('a page counts the whole proof, also if it draws only its end', async () => {
  const increments = Array.from({ length: 100 }, () => ({ f: 'inc' }));
  const { size, operations, start } = await pageOfCounter('counter', [
    ...increments,
    { f: 'read', result: 99 },
  ]);
  expect([size.operations, operations.length, start]).toEqual([
    101,
    60,
    expect.stringContaining('Only the last 60'),
  ]);
});
