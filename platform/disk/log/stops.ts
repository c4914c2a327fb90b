/**
 * Lists the stops of a run, simplest first. Several stops may leave the same state.
 *
 * A power loss can keep any combination of unsynced pages, which soon makes too many to try. The *tiers* therefore hold
 * the losses of one thing at a time, and all combinations only where there are few. The *rest* has all others.
 *
 * The choices of a power loss only grow until the next sync, so combinations are needed only at *peaks*: before a sync,
 * before output, and at the end.
 */
import { randomStream } from '../../../nemesis/random.ts';
import type { DiskHistory, PageVersion } from './disk-history.ts';
import type { LostWrites, Stop } from './operations.ts';
import { byVariety, inTurns, spread } from './order.ts';
import { countWhile, firstOf, groupBy } from '../../node/collections.ts';

/** How many stops of one sort the tiers have at one moment. */
const PER_MOMENT = {
  endsOfWrite: 3,
  singleLosses: 96,
  pageLosses: 24,
  allCombinations: 64,
  drawnCombinations: 8,
} as const;
/** Above this number, combinations are drawn without end, because no search could finish their list. */
const MAX_LISTED_COMBINATIONS = 2 ** 16;
/** An open peak holds its unsynced pages in memory, so only this many take turns. */
const OPEN_PEAKS = 32;
const ALL_WRITES: readonly LostWrites[] = [{ from: 0 }];

export interface StopList {
  readonly tiers: readonly Iterable<Stop>[];
  readonly rest: Iterable<Stop>;
  /** Returns an upper bound for the number of states that no stop so far has left. It may be infinite. */
  remaining(): number;
}

/** The stops at which nothing is lost, from moment `first` on. */
export function crashStops(history: DiskHistory, first = 0): StopList {
  const moments = momentsOf(history, first);
  // Linux checks for a fatal signal before each page of a write.
  const withinWrites = moments.map((moment): readonly Stop[] => {
    const last = history.operations[moment - 1];
    if (last?.kind !== 'write' || last.store !== undefined) return [];
    return history.fileChanges
      .get(moment - 1)!
      .versions.slice(1)
      .map(({ number }) => ({ moment, endPage: number }));
  });
  let remaining = moments.length + withinWrites.flat().length;
  function* counted(stops: Iterable<Stop>): Generator<Stop> {
    for (const stop of stops) {
      remaining--;
      yield stop;
    }
  }
  const sources = withinWrites.map(spread);
  return {
    tiers: [
      counted(moments.map((moment) => ({ moment }))),
      counted(inTurns(sources.map((source) => firstOf(source, PER_MOMENT.endsOfWrite)))),
    ],
    rest: counted(inTurns(sources)),
    remaining: () => remaining,
  };
}

/** The stops at which something is lost, from moment `first` on. */
export function lossStops(history: DiskHistory, first = 0): StopList {
  const moments = momentsOf(history, first);
  const peaks = moments.filter((moment) =>
    ['sync', 'print', undefined].includes(history.operations[moment]?.kind),
  );
  const counts = combinationCounts(history);
  const remaining = new Map(peaks.map((moment) => [moment, counts[moment]!]));
  const hasFew = (moment: number): boolean => counts[moment]! <= PER_MOMENT.allCombinations;
  function* listed(moment: number): Generator<Stop> {
    for (const stop of allCombinations(history, moment)) {
      remaining.set(moment, remaining.get(moment)! - 1);
      yield stop;
    }
    remaining.delete(moment);
  }
  function* atPeaks(stopsAt: (moment: number) => Iterable<Stop>, chosen = peaks): Generator<Stop> {
    for (let start = 0; start < chosen.length; start += OPEN_PEAKS)
      yield* inTurns(chosen.slice(start, start + OPEN_PEAKS).map(stopsAt));
  }
  function* drawnForever(chosen: readonly number[]): Generator<Stop> {
    for (let round = 1; chosen.length > 0; round++)
      yield* atPeaks((moment) => drawnCombinations(history, moment, round), [...chosen]);
  }
  const large = peaks.filter((moment) => !hasFew(moment));
  const isListed = (moment: number): boolean => counts[moment]! <= MAX_LISTED_COMBINATIONS;
  return {
    tiers: [
      wholeLosses(
        history,
        moments.filter((moment) => counts[moment]! > 1),
      ),
      atPeaks((moment) => firstOf(singleLosses(history, moment), PER_MOMENT.singleLosses)),
      atPeaks((moment) => firstOf(pageLosses(history, moment), PER_MOMENT.pageLosses)),
      atPeaks((moment) => (hasFew(moment) ? listed(moment) : drawnCombinations(history, moment, 0))),
    ],
    rest: inTurns([
      atPeaks((moment) => inTurns([singleLosses(history, moment), pageLosses(history, moment)]), large),
      atPeaks(listed, large.filter(isListed)),
      drawnForever(large.filter((moment) => !isListed(moment))),
    ]),
    remaining: () => [...remaining.values()].reduce((sum, count) => sum + count, 0),
  };
}

/** Output that no file operation interrupts counts as one piece. */
function momentsOf(history: DiskHistory, first: number): readonly number[] {
  const { operations } = history;
  const isWithinOutput = (moment: number): boolean =>
    operations[moment - 1]?.kind === 'print' && operations[moment]?.kind === 'print';
  const moments = Array.from({ length: history.end + 1 - first }, (_, index) => first + index);
  return byVariety(
    operations,
    moments.filter((moment) => history.isMoment(moment) && !isWithinOutput(moment)),
  );
}

/** Returns the changes that ext4 or XFS can still undo. */
export function cutsAt(history: DiskHistory, moment: number): readonly number[] {
  const { journal } = history;
  return journal.slice(
    countWhile(journal, (index) => history.committedAt(index) <= moment),
    countWhile(journal, (index) => index < moment),
  );
}

/** btrfs never writes in place, so no unsynced write after the cut survives. */
function lossesByFolder({ journal, commits }: DiskHistory, moment: number): readonly Stop[] {
  return journal
    .filter((index) => commits.XFS[index]! <= moment && moment < commits.btrfs[index]!)
    .flatMap((cut) => [cut, 0].map((from) => ({ moment, cut, isByFolder: true, lost: [{ from }] })));
}

const pageKey = ({ node, number }: PageVersion): string => `${node} ${number}`;

export const lossOfPage = ({ operation, node, number }: PageVersion): LostWrites => ({
  from: operation,
  node,
  firstPage: number,
  lastPage: number,
});

/** Loses the pages of one file, except those from `first` to `last`. */
const lossAround = ({ node, number }: PageVersion, last = number): readonly LostWrites[] => [
  { from: 0, node, lastPage: number - 1 },
  { from: 0, node, firstPage: last + 1 },
];

/** Loses all unsynced data, then the names too, and then all data except that of the last write. */
function* wholeLosses(history: DiskHistory, moments: readonly number[]): Generator<Stop> {
  for (const moment of moments) {
    yield { moment, lost: ALL_WRITES };
    const [cut] = cutsAt(history, moment);
    if (cut !== undefined) yield { moment, cut, lost: ALL_WRITES };
    const written = history.fileChanges.get(moment - 1)?.versions ?? [];
    if (written[0] === undefined) continue;
    const others = new Set(history.unsyncedAt(moment).map(({ node }) => node));
    others.delete(written[0].node);
    const recent = [...others].slice(-PER_MOMENT.singleLosses).map((node) => ({ from: 0, node }));
    yield { moment, lost: [...recent, ...lossAround(written[0], written.at(-1)!.number)] };
  }
}

/** Loses the data of one file, one write, or the names from one change on. */
function* singleLosses(history: DiskHistory, moment: number): Generator<Stop> {
  const unsynced = history.unsyncedAt(moment);
  const cuts = cutsAt(history, moment);
  const sorts: readonly (readonly Stop[])[] = [
    groupBy(unsynced, ({ node }) => node).map(([{ node }]) => ({ moment, lost: [{ from: 0, node }] })),
    cuts.map((cut) => ({ moment, cut })),
    groupBy(unsynced, ({ operation }) => operation).map((versions) => ({
      moment,
      lost: [{ ...lossOfPage(versions[0]), lastPage: versions.at(-1)!.number }],
    })),
    cuts
      .filter((cut) => history.operations[cut]!.kind !== 'write')
      .map((cut) => ({ moment, cut, lost: ALL_WRITES })),
    lossesByFolder(history, moment),
  ];
  yield* inTurns(sorts.map(spread));
}

/** Loses one page, the pages from one on, or all pages of a file but one. */
function* pageLosses(history: DiskHistory, moment: number): Generator<Stop> {
  for (const [oldest] of spread(groupBy(history.unsyncedAt(moment), pageKey))) {
    yield { moment, lost: [lossOfPage(oldest)] };
    yield { moment, lost: [{ from: 0, node: oldest.node, firstPage: oldest.number }] };
    yield { moment, lost: lossAround(oldest) };
  }
}

/** Returns a function that builds a stop from choices. `choose` returns a number below its argument, and 0 loses nothing. */
export function combinationsAt(
  history: DiskHistory,
  moment: number,
): (choose: (count: number) => number) => Stop {
  const cuts = cutsAt(history, moment);
  const pages = groupBy(history.unsyncedAt(moment), pageKey);
  return (choose) => {
    const firstLost = <Item>(items: readonly Item[]): Item | undefined =>
      items[items.length - choose(items.length + 1)];
    const lost = pages.flatMap((versions) => firstLost(versions) ?? []).map(lossOfPage);
    return { moment, lost, cut: firstLost(cuts) };
  };
}

function* allCombinations(history: DiskHistory, moment: number): Generator<Stop> {
  const combine = combinationsAt(history, moment);
  for (let number = 0; ; number++) {
    let digits = number;
    const stop = combine((count) => {
      const digit = digits % count;
      digits = Math.floor(digits / count);
      return digit;
    });
    if (digits > 0) break;
    yield stop;
  }
  yield* lossesByFolder(history, moment);
}

function* drawnCombinations(history: DiskHistory, moment: number, round: number): Generator<Stop> {
  const combine = combinationsAt(history, moment);
  const random = randomStream(round, `losses at ${moment}`);
  const versionCount = history.unsyncedAt(moment).length;
  for (let count = 0; count < PER_MOMENT.drawnCombinations; count++) {
    // A stop lists each lost page, so of a large file it loses only some dozens.
    const rarity = Math.ceil(versionCount / PER_MOMENT.singleLosses) + random.int(3) || 1;
    yield combine((choices) => (random.int(rarity) === 0 ? random.int(choices) : 0));
  }
}

/** Returns the length of `allCombinations` for every moment, in one pass. */
function combinationCounts(history: DiskHistory): readonly number[] {
  const events = Array.from(
    { length: history.end + 1 },
    (): (readonly [choice: string, change: number])[] => [],
  );
  const addSpan = (choice: string, from: number, to: number): void => {
    if (from >= to) return;
    events[from]?.push([choice, 1]);
    events[to]?.push([choice, -1]);
  };
  for (const version of history.versions)
    addSpan(pageKey(version), version.operation + 1, history.settledAt(version));
  for (const index of history.journal) {
    addSpan('cut', index + 1, history.committedAt(index));
    addSpan('by folder', history.commits.XFS[index]!, history.commits.btrfs[index]!);
  }
  const options = new Map<string, number>();
  let bits = 0;
  return events.map((changes) => {
    for (const [choice, change] of changes) {
      const before = options.get(choice) ?? 0;
      options.set(choice, before + change);
      if (choice !== 'by folder') bits += Math.log2((before + change + 1) / (before + 1));
    }
    return Math.round(2 ** bits) + 2 * (options.get('by folder') ?? 0);
  });
}
