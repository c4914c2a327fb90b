import { expect, test } from 'vitest';
import { createModelByName } from './linearizable/models.ts';
import { onlineChecks, type OnlineCheckOptions } from './online-checks.ts';
import { Pairing } from './pairing.ts';
import { parseOps } from './testing/ops.ts';

const NOTHING: OnlineCheckOptions = { checks: [], model: undefined, invariants: undefined };
const model = createModelByName('kv', { initial: 'a' });
const invariants = [() => ({ name: 'quiet', about: 'nothing', observe: () => undefined })];

test.each<[Partial<OnlineCheckOptions>, boolean]>([
  [{ model, invariants }, false],
  [{ checks: ['linearizable', 'invariants'] }, false],
  [{ checks: ['linearizable'], model }, true],
  [{ checks: ['invariants'], invariants }, true],
  [{ checks: ['transactions'] }, true],
])('a check runs online only if it is requested and has what it needs (%#)', (options, runs) => {
  expect(onlineChecks({ ...NOTHING, ...options }) !== undefined).toBe(runs);
});

test.each([
  ['linearizable', '0 0 invoke get x\n0 0 ok get x "a"\n', -1],
  ['linearizable', '0 0 invoke get x\n0 0 ok get x "b"\n', 1],
  ['transactions', '0 0 invoke txn [["r","x",null]]\n0 0 ok txn [["r","x",[]]]\n', -1],
  ['transactions', '0 0 invoke txn [["r","x",null]]\n0 0 ok txn [["r","x",[7]]]\n', 99],
] as const)('%s finds the first violation in repetitions of %j at index %i', (check, operation, index) => {
  const checks = onlineChecks({ ...NOTHING, checks: [check], model })!;
  expect(parseOps(operation.repeat(51)).findIndex((op) => checks.push(op))).toBe(index);
});

test.each([{ index: 0 }, { time: 0 }, { f: 'put' }, { key: 'y' }])(
  'a completion with %j does not pair with its invocation',
  (change) => {
    const [invocation, completion] = parseOps('1 0 invoke get x\n1 0 ok get x');
    const pairing = new Pairing();
    pairing.push(invocation!);
    expect(() => pairing.push({ ...completion!, ...change })).toThrow();
  },
);
