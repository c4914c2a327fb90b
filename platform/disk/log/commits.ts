/**
 * Decides when each change to a name, a size or an attribute becomes durable.
 *
 * A sync commits the last such change of the synced file or folder. ext4 and XFS have one journal, so they commit all
 * earlier changes with it. btrfs may leave out earlier changes in unrelated folders. Beyond that:
 *  - On ext4, the sync of any folder commits everything.
 *  - An overwrite counts as a change of its file, except for `fdatasync` on ext4.
 *  - On btrfs, a sync that commits anything also commits the changes to files that were synced before.
 */
import { isChange, type Change, type NodeId, type OperationLog } from './operations.ts';

export const FILE_SYSTEMS = ['ext4', 'XFS', 'btrfs'] as const;
export type FileSystem = (typeof FILE_SYSTEMS)[number];

/** For each change, the first moment at which no power loss can undo it. */
export type CommitMoments = Readonly<Record<FileSystem, Float64Array>>;

/** Changes that become durable in order. */
class CommitQueue {
  readonly #moments: Float64Array;
  readonly #changes: number[] = [];
  #committed = 0;

  constructor(moments: Float64Array) {
    this.#moments = moments;
  }

  add(change: number): void {
    this.#changes.push(change);
  }

  /** Commits the changes up to and including `last`. Returns whether there were any. */
  commit(last: number, moment: number): boolean {
    const before = this.#committed;
    while ((this.#changes[this.#committed] ?? Infinity) <= last)
      this.#moments[this.#changes[this.#committed++]!] = moment;
    return this.#committed > before;
  }
}

/** `isOverwrite` selects the writes that leave the size of their file as it is. */
export function commitMoments(log: OperationLog, isOverwrite: (index: number) => boolean): CommitMoments {
  const never = (): Float64Array =>
    new Float64Array(log.operations.length).fill(Infinity, log.excerpt?.committed);
  const moments = { ext4: never(), XFS: never(), btrfs: never() };
  const ext4 = new CommitQueue(moments.ext4);
  const xfs = new CommitQueue(moments.XFS);
  const groupQueues = log.nodes.map(() => new CommitQueue(moments.btrfs));
  const btrfs = relatedGroups(log).map((group) => groupQueues[group]!);
  const changes = log.nodes.map(() => ({ all: [] as number[], structural: [] as number[] }));
  const syncedNodes = new Set<NodeId>();
  const changesOfSynced = new Map<CommitQueue, number>();

  for (const [index, operation] of log.operations.entries()) {
    if (isChange(operation)) {
      const group = btrfs[operation.node]!;
      if (moments.ext4[index] === Infinity) for (const queue of [ext4, xfs, group]) queue.add(index);
      for (const node of nodesOf(operation)) {
        changes[node]!.all.push(index);
        if (!isOverwrite(index)) changes[node]!.structural.push(index);
      }
      if ('at' in operation && syncedNodes.has(operation.node)) changesOfSynced.set(group, index);
    }
    if (operation.kind !== 'sync' || operation.error !== undefined) continue;
    const { node, covers, isDataOnly } = operation;
    const moment = index + 1;
    if (node === undefined) {
      for (const queue of [ext4, xfs, ...groupQueues]) queue.commit(covers - 1, moment);
      continue;
    }
    const { all, structural } = changes[node]!;
    const lastOf = (list: readonly number[]): number => list.findLast((change) => change < covers) ?? -1;
    ext4.commit(
      log.nodes[node]!.kind === 'folder' ? covers - 1 : lastOf(isDataOnly ? structural : all),
      moment,
    );
    xfs.commit(lastOf(all), moment);
    syncedNodes.add(node);
    if (!btrfs[node]!.commit(lastOf(all), moment)) continue;
    for (const [queue, last] of changesOfSynced) queue.commit(last, moment);
    changesOfSynced.clear();
  }
  return moments;
}

function nodesOf(change: Change): readonly NodeId[] {
  if (change.kind === 'rename')
    return [change.node, change.at.folder, change.to.folder, change.replaced ?? change.node];
  return 'at' in change ? [change.node, change.at.folder] : [change.node];
}

/** Returns a group for each node. A file is related to its folder, and a change relates all that it concerns. */
function relatedGroups({ nodes, names, operations }: OperationLog): readonly NodeId[] {
  const parents = nodes.map((_, node) => node);
  const groupOf = (start: NodeId): NodeId => {
    let node = start;
    for (; parents[node] !== node; node = parents[node]!) parents[node] = parents[parents[node]!]!;
    return node;
  };
  const relate = (one: NodeId, other: NodeId): void => void (parents[groupOf(one)] = groupOf(other));
  const movedFolders = new Set<NodeId>();
  for (const change of operations.filter(isChange)) {
    for (const node of nodesOf(change)) relate(change.node, node);
    if (change.kind === 'rename') movedFolders.add(change.node);
  }
  // A folder is listed before its entries.
  for (const [{ folder }, node] of names) {
    if (movedFolders.has(folder)) movedFolders.add(node);
    if (nodes[node]!.kind !== 'folder' || movedFolders.has(folder)) relate(node, folder);
  }
  return nodes.map((_, node) => groupOf(node));
}
