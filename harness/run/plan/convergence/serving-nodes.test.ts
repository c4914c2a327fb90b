import { expect, test } from 'vitest';
import type { Op } from '../../../../history/op.ts';
import { MAX_KEYS, ServingNodes } from './serving-nodes.ts';

const FINAL_READS = { process: 'runner', type: 'info', f: 'final-reads' };
const op = (node: string, f = 'get', type = 'ok', key = 'k1') => ({ process: 0, type, f, node, key });

function after(...ops: readonly object[]): ServingNodes {
  const nodes = new ServingNodes();
  for (const one of ops) nodes.push(one as Op);
  return nodes;
}

test.each([
  ['a success in the final reads', [FINAL_READS, op('n1')], true],
  ['a failure in them', [FINAL_READS, op('n1', 'get', 'fail')], false],
  ['a success before them', [{ process: 'runner', f: 'calm.began' }, op('n1'), FINAL_READS], false],
  ['a success of another node', [FINAL_READS, op('n2')], false],
])('%s spares a node the last question: %#', (_, ops, expected) => {
  expect(after(...ops).hasAnsweredFinalRead('n1')).toBe(expected);
});

test.each([
  ['took turns with n2', [op('n1'), op('n2'), op('n1')], true],
  ['served alone', [op('n1'), op('n1')], false],
  ['was replaced by n2', [op('n1'), op('n2')], false],
  ['served another function than n2', [op('n1', 'put'), op('n2'), op('n1', 'put')], false],
])('a node that %s must serve again: %#', (_, ops, needsNoRole) => {
  expect(after(...ops).serviceOf('n1')?.needsNoRole).toBe(needsNoRole);
});

test('a read stands for a node, even if a write came later', () => {
  const lastOf = (...functions: string[]) =>
    after(...functions.map((f) => op('n1', f))).serviceOf('n1')?.last.f;
  expect([lastOf('get', 'put'), lastOf('put', 'read'), lastOf('put', 'cas')]).toEqual(['get', 'read', 'cas']);
});

test('the first keys of each function that has succeeded are kept', () => {
  const puts = Array.from({ length: MAX_KEYS + 1 }, (_, nth) => op('n1', 'put', 'ok', `k${nth}`));
  const { keysByFunction } = after(...puts, op('n1'), op('n1', 'cas', 'info'));

  expect([...keysByFunction].map(([f, keys]) => `${f} ${keys.size}`)).toEqual([`put ${MAX_KEYS}`, 'get 1']);
});

test.each([
  ['timeout', ['k2', 'k1']],
  ['error', ['k2', 'k1']],
  ['refused', ['k1']],
])('after only a failure of the kind %s on a key, the keys are %j', (kind, keys) => {
  const failed = (f: string) => ({ ...op('n1', f, 'info', 'k2'), failure: { kind } });

  expect(after(failed('put'), failed('cas'), op('n1', 'put')).keysByFunction).toEqual(
    new Map([['put', new Set(keys)]]),
  );
});
