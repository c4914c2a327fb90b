import { expect, test } from 'vitest';
import { adviceOnEqual, hashOfContent, sameContent } from './content.ts';

const SYMBOL = Symbol('name');

function circular(value: number): unknown {
  const ring: unknown[] = [value];
  ring.push(ring, ring);
  return ring;
}

const nested = (value: number): unknown => Array.from({ length: 20_000 }).reduce((inner) => [inner], value);

const distinctStates = (): unknown[] => [
  ...[0, -0, NaN, '0', 0n, null, undefined].map((value) => [value]),
  ...[[], {}, Object.create(null), new Set(), new Map(), new Array(1), { a: undefined }],
  ...[1, 2].flatMap((n) => [
    new Set([n, 3 - n]),
    new Map([[n, 0]]).set(3 - n, 0),
    new Map([[{}, [n]]]),
    { [`k${n}`]: 0, [`k${3 - n}`]: 0 },
    { [SYMBOL]: n },
    Object.defineProperty({}, 'hidden', { value: n }),
    Object.assign([], { extra: n }),
    Object.assign(new Set(), { extra: n }),
    new Date(n),
    Buffer.from([n]),
    Int8Array.of(n),
    circular(n),
    nested(n),
  ]),
];

test('a state equals its copy and no other state', () => {
  const copies = distinctStates();
  distinctStates().forEach((state, at) => {
    expect([...copies.keys()].filter((other) => sameContent(state, copies[other]))).toEqual([at]);
    expect(hashOfContent(state)).toBe(hashOfContent(copies[at]));
  });
});

class Instance {
  value = 0;
}
class Stack extends Array {}

test.each<[string, () => object]>([
  ['a class instance', () => new Instance()],
  ['a subclass of Array', () => new Stack()],
  ['a function', () => () => 0],
  ['a proxy', () => new Proxy({}, {})],
  ['a WeakMap', () => new WeakMap()],
  ['an accessor', () => Object.defineProperty({}, 'value', { get: () => 0 })],
])('%s equals only itself', (_, create) => {
  const part = create();
  expect([sameContent([part], [part]), sameContent([part], [create()])]).toEqual([true, false]);
  expect(adviceOnEqual([part])).toContain('by identity');
});
