import { describe, expect, test } from 'vitest';
import { KeyInterner } from './key.ts';

class Point {
  readonly x = 1;
}

const objectWithSymbolKey = { [Symbol('mark')]: 1 };
const point = new Point();

describe('comparison keys of values', () => {
  test.each<[string, unknown, unknown]>([
    ['equal strings', 'ab', 'a' + 'b'],
    ['both NaN', NaN, NaN],
    ['equal lists', [1, [2, null]], [1, [2, null]]],
    ['equal records', { f: 'cas', value: [1, 2] }, { f: 'cas', value: [1, 2] }],
    ['records without a prototype', Object.assign(Object.create(null), { a: 1 }), { a: 1 }],
    ['the same object', point, point],
  ])('two values have the same comparison key if they are %s', (_, a, b) => {
    const keys = new KeyInterner();
    expect(keys.intern(a)).toBe(keys.intern(b));
  });

  test('different values have different comparison keys', () => {
    const different: unknown[] = [
      undefined,
      null,
      true,
      false,
      0,
      -0,
      1,
      NaN,
      1n,
      '',
      '1',
      'null',
      'a',
      'b',
      'ab',
      [],
      [[]],
      [undefined],
      [1],
      [1, 2],
      [[1], 2],
      [[1, 2]],
      ['a', 1],
      { 0: 1 },
      {},
      { a: 1 },
      { a: '1' },
      { a: undefined },
      { a: [1] },
      { a: { b: 1 } },
      { a: 1, b: 1 },
      { ab: 1 },
      new Point(),
      point,
      { x: 1 },
      objectWithSymbolKey,
      (): number => 1,
      new Map(),
    ];
    const keys = new KeyInterner();
    const numbers = different.map((value) => keys.intern(value));
    expect(new Set(numbers).size).toBe(different.length);
    expect(different.map((value) => keys.intern(value))).toEqual(numbers);
  });

  test('a circular value has the same comparison key only as itself', () => {
    const circular = (): unknown[] => {
      const list: unknown[] = [1];
      list.push(list);
      return list;
    };
    const a = circular();
    const b = circular();
    const keys = new KeyInterner();
    expect(keys.intern(a)).toBe(keys.intern(a));
    expect(keys.intern(a)).not.toBe(keys.intern(b));
  });
});
