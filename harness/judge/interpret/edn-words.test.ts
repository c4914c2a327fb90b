import { expect, test } from 'vitest';
import type { Json, Op } from '../../../history/op.ts';
import { conversionFor } from './edn-words.ts';

const keyword = (name: string): Json => ({ '#keyword': name });

test.each<[string, string, Json, Json]>([
  ['set', 'read', { '#set': [1, 2] }, [1, 2]],
  ['set-full', 'read', { '#set': [] }, []],
  // An element that is itself a set is stored data, and is not unwrapped.
  ['set', 'add', { '#set': [1] }, { '#set': [1] }],
  ['multi-register', 'txn', [[keyword('read'), 'x', null]], [['read', 'x', null]]],
  // Keywords that name registers become strings. The stored values are unchanged.
  ['multi-register', 'txn', [['r', keyword('x'), keyword('v')]], [['r', 'x', keyword('v')]]],
  [
    'multi-register',
    'write',
    {
      '#map': [
        ['x', 1],
        [0, keyword('v')],
      ],
    },
    { x: 1, '0': keyword('v') },
  ],
  ['multi-register', 'read', ['x', 'y'], ['x', 'y']],
  ['register', 'write', { '#set': [1] }, { '#set': [1] }],
])(
  "EDN tags are removed from an operation's structure, but not from stored data (model %s, %s: %j becomes %j)",
  (name, f, value, expected) => {
    const op = { index: 0, time: 0, process: 0, type: 'ok' as const, f };
    const words = conversionFor(name) ?? ((same: Op): Op => same);
    expect(words({ ...op, value })).toEqual({ ...op, value: expected });
    expect(words(op)).toEqual(op);
  },
);
