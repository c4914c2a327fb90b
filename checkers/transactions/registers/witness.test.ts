/** A search that works offers only valid orders, so the verifier gets its wrong ones here. */
import { expect, test } from 'vitest';
import { recordingOf } from '../testing/recording-of.ts';
import type { OrderConstraint } from './constraints.ts';
import { isValidExecution } from './witness.ts';

// `b0` is the begin of the first transaction, and `c0` its commit.
test.each<[name: string, transactions: string, events: string, order: OrderConstraint, isValid: boolean]>([
  ['a read after its write', '0 w:x:1; 1 r:x:1', 'b0 c0 b1 c1', 'time', true],
  ['a read of a write that has not committed', '0 w:x:1; 1 r:x:1', 'b0 b1 c0 c1', 'none', false],
  ['a read of an own write', '0 w:x:1 r:x:1', 'b0 c0', 'none', true],
  ['a stale read', '0 w:x:1; 1 r:x', 'b1 c1 b0 c0', 'session', true],
  ['a stale read in real time', '0 w:x:1; 1 r:x', 'b1 c1 b0 c0', 'time', false],
  ['a stale read in a session', '0 w:x:1; 0 r:x', 'b1 c1 b0 c0', 'session', false],
  ['a stale read of a process without sessions', '0 w:x:1; 0 r:x', 'b1 c1 b0 c0', 'none', true],
  ['overlapping writers of two keys', '0 w:x:1; 1 w:y:2', 'b0 b1 c0 c1', 'none', true],
  ['overlapping writers of one key', '0 w:x:1; 1 w:x:2', 'b0 b1 c0 c1', 'none', false],
  ['two writes of one transaction to a key', '0 w:x:1 w:x:2', 'b0 c0', 'none', true],
  ['a failed transaction that is left out', '0! w:x:1; 1 r:x', 'b1 c1', 'none', true],
  ['a failed transaction that takes effect', '0! w:x:1; 1 r:x:1', 'b0 c0 b1 c1', 'none', false],
  ['a committed transaction that is left out', '0 w:x:1; 1 r:x', 'b1 c1', 'none', false],
  ['a transaction that begins twice', '0 r:x', 'b0 b0 c0', 'none', false],
  ['a transaction that commits twice', '0 r:x', 'b0 c0 c0', 'none', false],
  ['a commit without a begin', '0 r:x', 'c0', 'none', false],
])('an order with %s', (_, transactions, events, order, isValid) => {
  const numbers = events.split(' ').map(([kind, one]) => 2 * Number(one) + Number(kind === 'c'));
  expect(isValidExecution(recordingOf(transactions), numbers, order)).toBe(isValid);
});
