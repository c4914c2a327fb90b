/**
 * Reduces a failing crash or power loss. A `Stop` describes one: its `moment` is the number of file operations that have
 * completed, `lost` selects the writes that are undone, and `cut` is the first undone change to a name or a size.
 *
 * The search makes the loss smaller and the moment earlier. For example, "after call 40, all unsynced data is lost" may
 * become "after call 7, the writes to out.gz are lost". If a stop after call 6 passes, call 7 relied on those writes.
 */
import type { DiskHistory } from '../../../platform/disk/log/disk-history.ts';
import { lossAt } from '../../../platform/disk/log/loss.ts';
import type { Stop } from '../../../platform/disk/log/operations.ts';
import { groupBy } from '../../../platform/node/collections.ts';

/** Only this many files are tried as the single one that loses data. */
const MAX_SINGLE_FILES = 16;

export type StopTest = (stop: Stop) => Promise<boolean>;

/** No moment before `first` is tried. */
export async function reduceStop(
  history: DiskHistory,
  failing: Stop,
  fails: StopTest,
  first = 0,
): Promise<Stop> {
  const smaller = await withSmallerLoss(history, failing, fails);
  const earlier = await withEarlierMoment(history, smaller, fails, first);
  if (earlier === smaller) return smaller;
  return withEarlierMoment(history, await withSmallerLoss(history, earlier, fails), fails, first);
}

/** Each of `milder` is earlier, or loses less, than the one before it. Returns a stop that fails while the next passes. */
async function bisect(failing: Stop, milder: readonly Stop[], fails: StopTest): Promise<Stop> {
  let low = -1;
  let high = milder.length;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (await fails(milder[middle]!)) low = middle;
    else high = middle;
  }
  return milder[low] ?? failing;
}

async function firstFailing(stops: readonly Stop[], fails: StopTest): Promise<Stop | undefined> {
  for (const stop of stops) if (await fails(stop)) return stop;
  return undefined;
}

function withEarlierMoment(history: DiskHistory, stop: Stop, fails: StopTest, first: number): Promise<Stop> {
  const { undone, versions } = lossAt(history, stop);
  // Before its loss, a stop is a crash, which may fail for another reason.
  const firstLost = Math.min(undone[0] ?? Infinity, versions[0]?.operation ?? Infinity);
  const earliest = Math.max(first, firstLost === Infinity ? 0 : firstLost + 1);
  const lost = stop.lost?.map((writes) => ({
    ...writes,
    from: Math.max(writes.from, versions[0]?.operation ?? stop.moment),
  }));
  const moments = Array.from({ length: stop.moment - earliest }, (_, back) => stop.moment - 1 - back);
  return bisect(
    stop,
    moments
      .filter((moment) => history.isMoment(moment))
      .map((moment) => ({ ...stop, lost, moment, endPage: undefined })),
    fails,
  );
}

/** Tries a plain crash, then a loss that keeps all names, and then one that undoes fewer changes to names. */
async function withSmallerLoss(history: DiskHistory, failing: Stop, fails: StopTest): Promise<Stop> {
  const { moment, cut, lost = [] } = failing;
  if (await fails({ moment })) return { moment };
  // A loss of the last calls may only lead back to the state of an earlier crash.
  const { undone, versions } = lossAt(history, failing);
  const firstLost = Math.min(undone[0] ?? moment, versions[0]?.operation ?? moment);
  const hasNoFailedCall = history.operations
    .slice(firstLost, moment)
    .every(({ error }) => error === undefined);
  if (hasNoFailedCall && history.isMoment(firstLost) && (await fails({ moment: firstLost })))
    return { moment: firstLost };
  if (cut === undefined) return withLessData(history, failing, fails);
  const withNames = await firstFailing(
    [
      { moment, lost },
      { moment, lost: [...lost, { from: cut }] },
    ],
    fails,
  );
  if (withNames !== undefined) return withLessData(history, withNames, fails);
  const withData =
    (await firstFailing([{ ...failing, lost: failing.isByFolder ? [{ from: cut }] : [] }], fails)) ?? failing;
  const laterCuts = lossAt(history, withData).undone.slice(1);
  return bisect(
    withData,
    laterCuts.map((later) => ({ ...withData, cut: later })),
    fails,
  );
}

/** Limits the lost writes to one file, and then to the latest ones. */
async function withLessData(history: DiskHistory, failing: Stop, fails: StopTest): Promise<Stop> {
  const { moment, lost = [] } = failing;
  const files = groupBy(lossAt(history, failing).versions, ({ node }) => node).slice(-MAX_SINGLE_FILES);
  const ofOneFile = files.flatMap(([{ node }]) => [
    { moment, lost: [{ from: 0, node }] },
    {
      moment,
      lost: lost.filter((writes) => (writes.node ?? node) === node).map((writes) => ({ ...writes, node })),
    },
  ]);
  const stop = (await firstFailing(ofOneFile, fails)) ?? failing;
  const writes = groupBy(lossAt(history, stop).versions, ({ operation }) => operation).map(
    ([{ operation }]) => operation,
  );
  // A file that has lost everything is the simplest to understand, and the most likely.
  if (
    stop.lost?.length === 1 &&
    stop.lost[0]!.firstPage === undefined &&
    history.fileChanges.get(writes[0] ?? -1)?.sizeBefore === 0
  )
    return stop;
  const keepingBefore = (write: number): Stop => ({
    moment,
    lost: stop.lost?.map((one) => ({ ...one, from: Math.max(one.from, write) })),
  });
  return bisect(stop, writes.slice(1).map(keepingBefore), fails);
}
