/** Neighbour topologies that the `broadcast` workload suggests to its nodes. */
import type { NodeId } from '../../../systems/contract.ts';

/** Returns the indexes of a node's neighbours. Out-of-range indexes are dropped later. */
type Neighbours = (place: number, count: number) => readonly number[];

function tree(branches: number): Neighbours {
  return (place) => [
    ...(place === 0 ? [] : [Math.floor((place - 1) / branches)]),
    ...Array.from({ length: branches }, (_, branch) => branches * place + branch + 1),
  ];
}

const neighbours = {
  grid(place, count) {
    const side = Math.ceil(Math.sqrt(count));
    const column = place % side;
    return [
      place - side,
      place + side,
      ...(column > 0 ? [place - 1] : []),
      ...(column < side - 1 ? [place + 1] : []),
    ];
  },
  line: (place) => [place - 1, place + 1],
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
  total: (place, count) =>
    Array.from({ length: count }, (_, other) => other).filter((other) => other !== place),
} satisfies { readonly [name: string]: Neighbours };

export type TopologyName = keyof typeof neighbours;
export const TOPOLOGIES = Object.keys(neighbours) as TopologyName[];

export function topology(
  name: TopologyName,
  nodes: readonly NodeId[],
): { readonly [node: NodeId]: readonly NodeId[] } {
  return Object.fromEntries(
    nodes.map((node, place) => [
      node,
      neighbours[name](place, nodes.length).flatMap((other) => nodes[other] ?? []),
    ]),
  );
}
