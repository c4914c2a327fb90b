/**
 * Finds the missing step behind a reduced fault. Each cause rests on a neighboring state that was judged too.
 *
 *  1. If a file is emptied or removed, and a crash right after that already fails, no sync can help.
 *  2. Otherwise, if the state passes once the lost changes are kept, a sync is missing before the last call. That does not
 *     hold for the last call's own pages, which no sync can make atomic.
 *  3. Otherwise nothing needs to be lost: the command mishandles the disk error, or its update has no atomic step.
 */
import type { DiskHistory } from '../../../platform/disk/log/disk-history.ts';
import { lossAt } from '../../../platform/disk/log/loss.ts';
import type { Stop } from '../../../platform/disk/log/operations.ts';
import type { StopTest } from './reduce.ts';

export interface CrashCause {
  readonly kind:
    | 'emptied in place'
    | 'removed too early'
    | 'unsynced data'
    | 'unsynced name'
    | 'failed sync'
    | 'torn write'
    | 'short write'
    | 'unhandled error'
    | 'early output'
    | 'not atomic';
  /** The call that is at fault, or whose effect is lost. */
  readonly operation: number;
  /** For a missing sync: the call that it must precede. */
  readonly before?: number;
}

/** `path` is that of the damaged file, if a rule has named one. */
export async function findCrashCause(
  history: DiskHistory,
  stop: Stop,
  fails: StopTest,
  path?: string,
): Promise<CrashCause> {
  const { moment } = stop;
  const operations = history.operations.slice(0, moment);
  const last = moment - 1;
  const { undone, versions } = lossAt(history, stop);
  const error = operations.findIndex((one) => one.error !== undefined);
  const suspect = path ?? operations[versions[0]?.operation ?? (error < 0 ? last : error)]?.path;
  const destruction = operations.findLastIndex(
    (one) =>
      one.path === suspect &&
      (one.kind === 'unlink' || one.kind === 'rename' || (one.kind === 'resize' && one.size === 0)),
  );
  const isBeforeError = error < 0 || destruction < error;
  if (
    destruction >= 0 &&
    isBeforeError &&
    (await fails({ moment: destruction + 1 })) &&
    !(await fails({ moment: destruction }))
  ) {
    const { kind } = operations[destruction]!;
    const returns = history.operations
      .slice(destruction + 1)
      .some((one) => (one.toPath ?? one.path) === suspect);
    if (kind === 'resize') return { kind: 'emptied in place', operation: destruction };
    if (returns || path !== undefined) return { kind: 'removed too early', operation: destruction };
  }

  const firstLost = undone[0] ?? versions[0]?.operation;
  if (firstLost !== undefined && !(await fails({ moment }))) {
    const lost = operations[firstLost]!;
    const failed = operations[error];
    if (
      failed?.kind === 'sync' &&
      firstLost < error &&
      ('at' in lost || (failed.node ?? lost.node) === lost.node)
    )
      return { kind: 'failed sync', operation: error };
    if ('at' in lost) return { kind: 'unsynced name', operation: firstLost, before: last };
    const onlyLast = {
      moment,
      lost: stop.lost?.map((writes) => ({ ...writes, from: Math.max(writes.from, last) })),
    };
    const isTorn = lost.call !== 'store' && (firstLost === last || (await fails(onlyLast)));
    return isTorn
      ? { kind: 'torn write', operation: last }
      : { kind: 'unsynced data', operation: firstLost, before: last };
  }

  if (error >= 0) {
    const isOnlyError =
      operations.filter((one) => one.error !== undefined && one.node === operations[error]!.node).length ===
      1;
    return {
      kind: operations[error]!.error === 'short' && isOnlyError ? 'short write' : 'unhandled error',
      operation: error,
    };
  }
  if (stop.endPage !== undefined) return { kind: 'torn write', operation: last };
  return { kind: operations[last]?.kind === 'print' ? 'early output' : 'not atomic', operation: last };
}
