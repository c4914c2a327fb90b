/** Small example histories. Each test's name gives the verdict. */
import { expect, test } from 'vitest';
import type { Json } from '../contract.ts';
import { isLinearizable, type ObservedOperation } from './linearizable.ts';

function op(
  f: string,
  value: Json,
  invokedAt: number,
  completedAt: number,
  end: string,
  seen: Json = null,
): ObservedOperation {
  const completion =
    end === 'mismatch' ? { type: 'fail' as const, error: end } : { type: end as 'ok' | 'info', value: seen };
  return { invocation: { f, key: 'x', value }, invokedAt, completedAt, completion };
}

test.each<[string, boolean, ObservedOperation[]]>([
  ['an empty history', true, []],
  ['a read of what was written', true, [op('put', '1', 0, 1, 'ok'), op('get', null, 2, 3, 'ok', '1')]],
  ['a stale read', false, [op('put', '1', 0, 1, 'ok'), op('get', null, 2, 3, 'ok', null)]],
  [
    'a read of the old value during a write',
    true,
    [op('put', '1', 0, 3, 'ok'), op('get', null, 1, 2, 'ok', null)],
  ],
  [
    'a read that returns an older value',
    false,
    [op('put', '1', 0, 9, 'ok'), op('get', null, 1, 2, 'ok', '1'), op('get', null, 3, 4, 'ok', null)],
  ],
  ['an unanswered write seen late', true, [op('put', '1', 0, 1, 'info'), op('get', null, 8, 9, 'ok', '1')]],
  ['an unanswered write never seen', true, [op('put', '1', 0, 1, 'info'), op('get', null, 8, 9, 'ok', null)]],
  [
    'an unanswered write seen, then not',
    false,
    [op('put', '1', 0, 1, 'info'), op('get', null, 4, 5, 'ok', '1'), op('get', null, 8, 9, 'ok', null)],
  ],
  ['a duplicated append', false, [op('append', 'a', 0, 1, 'ok'), op('get', null, 2, 3, 'ok', 'aa')]],
  [
    'a cas that matched',
    true,
    [op('put', '1', 0, 1, 'ok'), op('cas', ['1', '2'], 2, 3, 'ok'), op('get', null, 4, 5, 'ok', '2')],
  ],
  ['a false mismatch', false, [op('put', '1', 0, 1, 'ok'), op('cas', ['1', '2'], 2, 3, 'mismatch')]],
  [
    'an unanswered put, an unanswered cas of it, and what the cas wrote is seen',
    true,
    [op('put', '1', 0, 1, 'info'), op('cas', ['1', '2'], 2, 3, 'info'), op('get', null, 4, 5, 'ok', '2')],
  ],
  [
    'a mismatch because of an unanswered put that is never read',
    true,
    [op('put', '1', 0, 1, 'ok'), op('put', '2', 2, 3, 'info'), op('cas', ['1', '3'], 4, 5, 'mismatch')],
  ],
  [
    'a lost delete',
    false,
    [op('put', '1', 0, 1, 'ok'), op('delete', null, 2, 3, 'ok'), op('get', null, 4, 5, 'ok', '1')],
  ],
])(
  'the reference checker accepts a key-value history exactly when it is linearizable (%s: %s)',
  (_, verdict, history) => {
    expect(isLinearizable(history)).toBe(verdict);
  },
);
