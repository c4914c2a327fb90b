/**
 * Finds a *majority*: nodes that have no fault, all reach each other, and are enough for the cluster to serve. That is more than half
 * of each kind, unless the cluster says what it tolerates.
 */

export interface Cluster {
  /** The nodes of each kind. A cluster without kinds has one. */
  readonly kinds: readonly (readonly string[])[];
  /** The nodes that clients talk to, if not all. A majority without one of them cannot be asked. */
  readonly clientNodes?: readonly string[] | undefined;
  /** How many nodes may be faulty at once, of all kinds together. Each kind must keep a node. */
  readonly tolerates?: number | undefined;
  /** The role that a leader reports, if it is not a conventional one. */
  readonly leaderRole?: string | undefined;
}

/** Two nodes of which at least one does not reach the other. */
export type NodePair = readonly [string, string];

/** Returns the nodes that remain if some of each pair are left out, or undefined if no choice leaves a majority. */
export function findMajority(
  cluster: Cluster,
  faulty: ReadonlySet<string>,
  cuts: readonly NodePair[],
): readonly string[] | undefined {
  const kinds = cluster.kinds.map((kind) => kind.filter((node) => !faulty.has(node)));
  const nodes = kinds.flat();
  if (!areEnough(kinds, cluster)) return undefined;
  if (cluster.clientNodes?.every((node) => faulty.has(node)) === true) return undefined;

  const open = cuts.filter(([one, other]) => !faulty.has(one) && !faulty.has(other));
  if (open.length === 0) return nodes;

  // Either the node with the most cuts is left out, or all that it cannot reach are. The second ends most branches at once.
  const unreached = new Map<string, string[]>();
  for (const [one, other] of open.flatMap((pair) => [pair, [pair[1], pair[0]] as const])) {
    unreached.getOrInsert(one, []).push(other);
  }
  const [worst, others] = [...unreached].reduce((a, b) => (b[1].length > a[1].length ? b : a));
  return (
    findMajority(cluster, new Set([...faulty, worst]), open) ??
    findMajority(cluster, new Set([...faulty, ...others]), open)
  );
}

function areEnough(healthy: Cluster['kinds'], { kinds, tolerates }: Cluster): boolean {
  if (tolerates === undefined) return healthy.every((kind, at) => 2 * kind.length > kinds[at]!.length);
  return healthy.every((kind) => kind.length > 0) && kinds.flat().length - healthy.flat().length <= tolerates;
}
