import { expect, test } from 'vitest';
import { checkersByName } from './catalogue.ts';
import { operationsOfProof } from './proofs.ts';

/** Each name that a reader looks for leads to `leaf`, down to `depth`. */
const shaped = (leaf: unknown, depth: number): unknown =>
  depth === 0
    ? leaf
    : new Proxy([0], {
        get: (list, name) =>
          name === 'cited'
            ? undefined
            : name in list && name !== '0' && name !== 'keys'
              ? Reflect.get(list, name)
              : shaped(leaf, depth - 1),
      });

test.each(Object.keys(checkersByName))('a stored result of `%s` may have details of any shape', (checker) => {
  for (const leaf of [null, undefined, 'text', 1.5, {}])
    for (let depth = 0; depth < 9; depth++) {
      const { involved } = operationsOfProof({
        checker,
        summary: 'wrong (op 7)',
        details: shaped(leaf, depth),
      });
      expect(involved.filter((index) => index !== 7)).toEqual([]);
    }
});

test('without a stored proof, the operations are those that the summary names', () => {
  expect(
    operationsOfProof({ checker: 'bank', summary: 'wrong total (op 7)', details: { objects: [] } }),
  ).toEqual({
    failing: [7],
    involved: [7],
    related: [],
    isFromWording: true,
  });
});
