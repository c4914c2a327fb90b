import { expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import { ILLEGAL } from '../model.ts';
import { multiRegister } from './multi-register.ts';
import type { MultiRegisterInput } from './register-accesses.ts';
import type { Value } from './value.ts';

function stateAfter(input: MultiRegisterInput, value: Value, nullReads: 'null' | 'unknown' = 'null'): string {
  const model = multiRegister({ initial: { x: 1 }, nullReads });
  const next = model.step(model.init(), input, { value });
  return next === ILLEGAL ? 'illegal' : model.describeState!(next);
}

test.each<[MultiRegisterInput, Value, string]>([
  [{ f: 'read', key: 'x' }, 1, '{x:1}'],
  [{ f: 'read', key: 'x' }, null, 'illegal'],
  [{ f: 'write', key: 'y', value: 2 }, null, '{x:1,y:2}'],
  [{ f: 'write', value: [['w', 'x', 2]] }, null, '{x:2}'],
  [{ f: 'read', value: [] }, { x: 2 }, 'illegal'],
  [{ f: 'txn', value: [] }, [], '{x:1}'],
])('from {x:1}, %j with the result %j gives %s', (input, result, state) => {
  expect(stateAfter(input, result)).toBe(state);
});

test('if a read of null observes nothing, other reads are still checked', () => {
  expect([null, 2].map((value) => stateAfter({ f: 'read', key: 'x' }, value, 'unknown'))).toEqual([
    '{x:1}',
    'illegal',
  ]);
});

test.each<[Value, Value]>([
  [[['r', 'x']], []],
  [[['r']], null],
  [[['add', 'x', 1]], null],
])('the transaction %j with the result %j is refused', (value, result) => {
  expect(() => stateAfter({ f: 'txn', value }, result)).toThrow('has no operation');
});

test.each([
  [{ x: 'new', y: 'old' }, [200, 201, 202]],
  [{ x: 'new', y: 'new' }, undefined],
  [{ x: 'old', y: 'old' }, undefined],
])('in a long history, a read of %j during a write of both registers has the proof %j', (seen, proof) => {
  const write = (id: number, value: Value, end = 2 * id + 1) => ({
    id,
    process: 0,
    input: { f: 'write', value: { x: value, y: value } } as const,
    output: {},
    call: 2 * id,
    return: end,
  });
  const read = {
    id: 202,
    process: 1,
    input: { f: 'read', value: ['x', 'y'] } as const,
    output: { value: seen },
    call: 404,
    return: 405,
  };
  const history = [
    ...Array.from({ length: 200 }, (_, id) => write(id, id)),
    write(200, 'old'),
    write(201, 'new', 999),
    read,
  ];

  const { counterexample } = checkOperations(multiRegister(), history, { counterexample: true })
    .partitions[0]!;
  expect(counterexample?.operations.map(({ id }) => id)).toEqual(proof);
});
