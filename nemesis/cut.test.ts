import { expect, test } from 'vitest';
import { describeCut } from './cut.ts';
import { grudge, shapes } from './grudge.ts';
import { DIRECTIONS, PARTITION_SHAPES } from './entry.ts';
import type { Link } from './host.ts';
import { randomStream } from './random.ts';

const links = (text: string): Link[] =>
  text.split(' ').map((link) => {
    const [from, to] = link.split('>');
    return { from: from!, to: to! };
  });

test.each([
  ['one link', 'n1>n2', 'n1 ↛ n2', ['n1']],
  ['both ways', 'n1>n2 n2>n1', 'n1 | n2', ['n1']],
  ['one of three', 'n1>n2 n2>n1 n3>n2 n2>n3', 'n2 | n1 n3', ['n2']],
  ["only a node's outgoing links", 'n2>n1 n2>n3', 'n2 ↛ n1 n3', ['n2']],
  ["only a node's incoming links", 'n1>n2 n3>n2', 'n1 n3 ↛ n2', ['n2']],
  ['clients', 'clients>n1 n1>clients', 'n1 | clients', ['n1']],
  ['a node and clients', 'n1>n2 n2>n1 n1>clients clients>n1', 'n1 | n2 clients', ['n1']],
  ['half of one way', 'n1>n3 n2>n3 n3>n1', 'n1 | n3, n2 ↛ n3', []],
  ['all links', 'n1>n2 n2>n1 n1>n3 n3>n1 n2>n3 n3>n2', 'n1 | n2, n1 | n3, n2 | n3', []],
  ['a ring', 'n1>n2 n2>n3 n3>n1', 'n1 ↛ n2, n2 ↛ n3, n3 ↛ n1', []],
  [
    'many',
    'n1>n2 n2>n3 n3>n4 n4>n5 n5>n6 n6>n7 n7>n8',
    'n1 ↛ n2, n2 ↛ n3, n3 ↛ n4, n4 ↛ n5, n5 ↛ n6, n6 ↛ n7, and 1 more',
    [],
  ],
])('a set of cut links is described in words: %s', (_, cut, description, isolated) =>
  expect(describeCut(links(cut))).toEqual({ about: description, isolated }),
);

test('an isolated node is described as isolated, whatever the order of the cut links', () => {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  for (const shape of PARTITION_SHAPES.filter((name) => shapes[name].sided)) {
    for (const direction of DIRECTIONS) {
      const drawnGrudge = grudge(shape, {
        nodes,
        direction,
        random: randomStream(1, 0, shape),
        isolatedNodes: ['n2'],
      })!;
      const { isolated } = describeCut([...drawnGrudge.links].reverse());
      // If the two sides are equal in size, either may be reported as isolated.
      const other = new Set(drawnGrudge.links.flatMap(({ from, to }) => [from, to]));
      for (const node of drawnGrudge.isolatedNodes) other.delete(node);
      const expected =
        other.size === drawnGrudge.isolatedNodes.length && !other.has('clients')
          ? [drawnGrudge.isolatedNodes, [...other]]
          : [drawnGrudge.isolatedNodes];
      expect(
        expected.map((side) => [...side].sort()),
        `${shape} ${direction}`,
      ).toContainEqual([...isolated].sort());
    }
  }
});
