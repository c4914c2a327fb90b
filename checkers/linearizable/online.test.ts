import { kv, type Model } from 'porcupine-ts';
import { expect, test } from 'vitest';
import type { Op } from '../../history/op.ts';
import { OnlineLinearizable, type FoundViolation } from './online.ts';

/** Returns a history in which two clients alternate: each puts a value to its key and reads it back. */
function alternatingHistory(rounds: number, answer: (round: number) => string): Op[] {
  const ops: Omit<Op, 'index' | 'time'>[] = [];
  for (let round = 0; round < rounds; round++) {
    const key = `k${round % 2}`;
    const value = String(round);
    ops.push({ process: 0, type: 'invoke', f: 'put', key, value });
    ops.push({ process: 0, type: 'ok', f: 'put', key, value });
    ops.push({ process: 1, type: 'invoke', f: 'get', key });
    ops.push({ process: 1, type: 'ok', f: 'get', key, value: answer(round) });
  }
  return ops.map((op, index) => ({ index, time: index, ...op }));
}

function firstViolation(ops: readonly Op[]): FoundViolation | undefined {
  const checker = new OnlineLinearizable(kv() as Model);
  for (const op of ops) {
    const violation = checker.push(op);
    if (violation) return violation;
  }
  return undefined;
}

test('the online check reports no violation for a correct history', () => {
  expect(firstViolation(alternatingHistory(500, String))).toBeUndefined();
});

test('a stale read is reported while the history grows, with its key and its invocation', () => {
  const stale = alternatingHistory(500, (round) => String(round === 100 ? 98 : round));
  expect(firstViolation(stale)).toEqual({
    checker: 'linearizable',
    key: 'k0',
    index: 402,
    description: 'get k0 → "98"',
  });
});

test('the online check does not report a read of a pending write as a violation', () => {
  const write: Op = { index: 0, time: 0, process: 2, type: 'invoke', f: 'put', key: 'k0', value: 'x' };
  const others = alternatingHistory(40, (round) => (round === 38 ? 'x' : String(round)));
  const ops = [write, ...others.map((op) => ({ ...op, index: op.index + 1 }))];
  expect(firstViolation(ops)).toBeUndefined();
});
