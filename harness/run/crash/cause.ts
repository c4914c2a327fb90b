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

/** Only this many removals and renames after a disk error are tried as the one that does the harm. */
const MAX_SUSPECTS = 4;
const MAX_STEPS_BACK = 16;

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
    | 'ignored error'
    | 'early output'
    | 'not atomic';
  /** The call that is at fault, or whose effect is lost. */
  readonly operation: number;
  /** The call that a missing sync must precede, or that does the harm after an ignored error. */
  readonly before?: number;
}

/** `path` is that of the damaged file, if a rule has named one. */
export async function findCrashCause(
  history: DiskHistory,
  stop: Stop,
  fails: StopTest,
  path?: string,
  stepsBack = MAX_STEPS_BACK,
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
    if (operations[error]!.error === 'short' && isOnlyError) return { kind: 'short write', operation: error };
    // A program that repeats a short write learns of the full disk only from the next call.
    const failure = operations.findIndex((one) => one.error !== undefined && one.error !== 'short');
    const operation = failure < 0 ? error : failure;
    const before = await findHarmfulCall(history, operation, moment, fails, path);
    return before === undefined
      ? { kind: 'unhandled error', operation }
      : { kind: 'ignored error', operation, before };
  }
  if (stop.endPage !== undefined) return { kind: 'torn write', operation: last };
  // If a crash one call earlier fails too, the damage began there, even if the check words its failure differently.
  if (moment > 1 && stepsBack > 0 && history.isMoment(last) && (await fails({ moment: last })))
    return findCrashCause(history, { moment: last }, fails, path, stepsBack - 1);
  return { kind: operations[last]?.kind === 'print' ? 'early output' : 'not atomic', operation: last };
}

/** Returns a removal or a rename after call `failure` before which a crash does no harm, and after which it does. */
async function findHarmfulCall(
  { nameChanges, operations }: DiskHistory,
  failure: number,
  moment: number,
  fails: StopTest,
  path: string | undefined,
): Promise<number | undefined> {
  const suspects = nameChanges.filter((index) => {
    const { kind, path: from, toPath = from } = operations[index]!;
    return index > failure && index < moment && kind !== 'link' && (path ?? toPath) === toPath;
  });
  for (const index of suspects.slice(0, MAX_SUSPECTS))
    if ((await fails({ moment: index + 1 })) && !(await fails({ moment: index }))) return index;
  return undefined;
}
