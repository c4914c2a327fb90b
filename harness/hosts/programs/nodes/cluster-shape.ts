/**
 * Compares a cluster that has started from a copy with the one that was copied. What `prepare` did only in memory is missing
 * from the copy: a replica, for example, may return as a second master.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { joinWithAnd } from '../../../../history/wording.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import { sleep } from '../../../../systems/programs/wire/within.ts';
import type { Host } from '../../host.ts';

const SHAPE_FILE = 'shape.txt';
/** How long a cluster may take to elect its first leader, and to return to its shape, in ms. */
const WAIT_MS = { leader: 5000, shape: 30_000 } as const;
const POLL_MS = 100;

export interface Cluster {
  readonly host: Pick<Host, 'status' | 'counters'>;
  /** The nodes of each kind. */
  readonly kinds: readonly (readonly NodeId[])[];
  readonly leaderRole: string;
}

/** `folder` is the one that has the nodes' folders. */
export async function saveShape(cluster: Cluster, folder: string): Promise<void> {
  const isSettled = (roles: readonly string[]): boolean =>
    roles.length < 2 || roles.includes(cluster.leaderRole);
  for (
    let waited = 0;
    waited < WAIT_MS.leader && !isSettled(await rolesOf(cluster.kinds.flat(), cluster));
    waited += POLL_MS
  )
    await sleep(POLL_MS);
  writeFileSync(join(folder, SHAPE_FILE), await shapeOf(cluster));
}

/** Waits for the shape that `folder` has saved. Resolves with the difference if one remains. */
export async function awaitSavedShape(cluster: Cluster, folder: string): Promise<string | undefined> {
  const saved = readFileSync(join(folder, SHAPE_FILE), 'utf8');
  for (let waited = 0; ; waited += POLL_MS) {
    const shape = await shapeOf(cluster);
    if (shape === saved) return undefined;
    if (waited >= WAIT_MS.shape)
      return `a copy of the data folders starts with ${shape}, but the original had ${saved}`;
    await sleep(POLL_MS);
  }
}

/** Any node may win an election, so a shape does not say which node has a role. */
async function shapeOf(cluster: Cluster): Promise<string> {
  const parts = cluster.kinds.map(async (nodes) => {
    const roles = await rolesOf(nodes, cluster);
    if (roles.length > 0) return `the roles ${roles.toSorted().join(', ')}`;
    return `${await countConnected(nodes, cluster)} of ${nodes.length} nodes connected to a peer`;
  });
  return joinWithAnd(await Promise.all(parts));
}

async function rolesOf(nodes: readonly NodeId[], { host }: Cluster): Promise<readonly string[]> {
  const statuses = await Promise.all(nodes.map((node) => host.status(node)));
  return statuses.flatMap((status) => status?.role ?? []);
}

async function countConnected(nodes: readonly NodeId[], { host }: Cluster): Promise<number> {
  const links = nodes.flatMap((from) => nodes.flatMap((to) => (from === to ? [] : { from, to })));
  const counters = links.length === 0 ? [] : await host.counters(links);
  return new Set(links.filter((_, at) => counters[at]!.offered > 0).flatMap(({ from, to }) => [from, to]))
    .size;
}
