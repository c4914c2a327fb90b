/**
 * Tells what a stop has lost, and which file systems allow that with their default options.
 *
 * Each must still be able to undo the changes after the cut. ext4 writes a file's data before it commits a rename of that
 * file over another (`auto_da_alloc`). btrfs was not seen to keep a later page of a file without an earlier one.
 */
import { FILE_SYSTEMS, type FileSystem } from './commits.ts';
import type { DiskHistory, PageVersion } from './disk-history.ts';
import type { NodeId, Stop } from './operations.ts';
import { isUndone, lossTest } from './state.ts';

export interface Loss {
  /** The changes to names and sizes that were undone. */
  readonly undone: readonly number[];
  readonly versions: readonly PageVersion[];
  readonly fileSystems: readonly FileSystem[];
  /** Whether ext4 would allow the state too, but for `auto_da_alloc`. */
  readonly isPreventedByExt4: boolean;
}

export function lossAt(history: DiskHistory, stop: Stop): Loss {
  const { moment, cut = moment } = stop;
  const isLost = lossTest({ ...stop, endPage: undefined });
  const undone = history.journal.filter((index) => index < moment && isUndone(history, stop, index));
  const unsynced = history.unsyncedAt(moment);
  const versions = unsynced.filter(isLost);
  const firstLost = new Map<NodeId, number>();
  let isOutOfOrder = false;
  for (const version of unsynced) {
    const { node, operation } = version;
    if (!isLost(version))
      isOutOfOrder ||= firstLost.has(node) || (operation > cut && history.isOverwrite(operation));
    else if (!firstLost.has(node)) firstLost.set(node, operation);
  }
  const done = history.operations.slice(0, moment);
  const hasFailedSync = done.some(({ kind, error }) => kind === 'sync' && error !== undefined);
  const replacesEarly = done.some(
    (one, index) =>
      one.kind === 'rename' &&
      one.replaced !== undefined &&
      !one.isExchange &&
      index < cut &&
      (firstLost.get(one.node) ?? Infinity) < index,
  );
  const byNames = FILE_SYSTEMS.filter((name) =>
    undone.every((index) => moment < history.commits[name][index]!),
  ).filter((name) => name === 'btrfs' || stop.isByFolder !== true || undone.length === 0);
  const isPreventedByExt4 = byNames.includes('ext4') && replacesEarly && !hasFailedSync;
  const fileSystems = byNames.filter((name) =>
    name === 'ext4' ? !isPreventedByExt4 : name === 'XFS' || !isOutOfOrder,
  );
  return { undone, versions, fileSystems, isPreventedByExt4 };
}
