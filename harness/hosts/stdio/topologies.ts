/** Neighbour topologies that the `broadcast` workload suggests to its nodes. */
import type { NodeId } from '../../../systems/contract.ts';

/** Returns the indexes of a node's neighbours. Out-of-range indexes are dropped later. */
type NeighbourFunction = (place: number, count: number) => readonly number[];

function treeTopology(branches: number): NeighbourFunction {
  return (place) => [
    ...(place === 0 ? [] : [Math.floor((place - 1) / branches)]),
    ...Array.from({ length: branches }, (_, branch) => branches * place + branch + 1),
  ];
}

const neighboursByTopology = {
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
  tree: treeTopology(2),
  tree2: treeTopology(2),
  tree3: treeTopology(3),
  tree4: treeTopology(4),
  total: (place, count) =>
    Array.from({ length: count }, (_, other) => other).filter((other) => other !== place),
} satisfies { readonly [name: string]: NeighbourFunction };

export type TopologyName = keyof typeof neighboursByTopology;
export const TOPOLOGIES = Object.keys(neighboursByTopology) as TopologyName[];

export function buildTopology(
  name: TopologyName,
  nodes: readonly NodeId[],
): { readonly [node: NodeId]: readonly NodeId[] } {
  return Object.fromEntries(
    nodes.map((node, place) => [
      node,
      neighboursByTopology[name](place, nodes.length).flatMap((other) => nodes[other] ?? []),
    ]),
  );
}
