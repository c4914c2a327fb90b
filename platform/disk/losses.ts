/** Draws one of the stops that a `loses` mode allows, and summarizes the lost data. */
import type { DataLoss, Losses } from '../../nemesis/host.ts';
import type { Random } from '../../nemesis/random.ts';
import type { DiskHistory, PageVersion } from './log/disk-history.ts';
import type { LostWrites, Stop } from './log/operations.ts';
import { groupBy } from '../node/collections.ts';
import { isUndone, lossTest } from './log/state.ts';
import { combinationsAt, cutsAt, lossOfPage } from './log/stops.ts';
import { LOSS_MODES, type LossMode } from '../../nemesis/loss-modes.ts';

/** How many files and names the history lists for one power loss. */
const MAX_LISTED_LOSSES = 10;

export interface UndoneChanges {
  readonly files: DataLoss['files'];
  readonly names: DataLoss['names'];
}

/** Returns a stop at the end of the log. `any` can draw each that ext4 or XFS allows. `earliestCut` applies to `folders`. */
export function drawStop(
  history: DiskHistory,
  loses: Losses,
  random: Random,
  earliestCut = 0,
): Stop & { readonly cut: number } {
  const moment = history.end;
  const mode = LOSS_MODES[loses];
  const cuts = allowedCuts(history, mode, random).filter((cut) => cut >= earliestCut);
  const cut = cuts[random.int(cuts.length)]!;
  if (mode.data === 'all') return { moment, cut, lost: [{ from: 0 }], keepsSizes: true };
  if (mode.data === 'versions') {
    const { lost } = combinationsAt(history, moment)((count) => random.int(count));
    return { moment, cut, lost, keepsSizes: random.int(2) === 0 };
  }
  const files = groupBy(history.unsyncedAt(moment), ({ node }) => node);
  return {
    moment,
    cut,
    lost: files.flatMap((versions) => lostPages(versions, mode, random)),
    keepsSizes: true,
  };
}

function allowedCuts(history: DiskHistory, mode: LossMode, random: Random): readonly number[] {
  const all = [...cutsAt(history, history.end), history.end];
  // Appends are usually the majority, and losing their pages has nearly the same effect as a cut among them.
  const cuts = all.filter((cut) => history.operations[cut]?.kind !== 'write');
  if (mode.names === 'any') return random.int(2) === 0 ? cuts : all;
  if (mode.names === 'by-folder') return cuts;
  const names = history.nameChanges.filter((index) => index >= all[0]!);
  const kept = mode.names === 'last' && names.length > 0 ? random.int(names.length) : names.length;
  const between = cuts.filter((cut) => cut > (names[kept - 1] ?? -1) && cut <= (names[kept] ?? history.end));
  return mode.data === 'all' ? between.slice(0, 1) : between;
}

/** Each page of one file keeps all of its unsynced versions, or none. One that a failed sync has dropped keeps none. */
function lostPages(versions: readonly PageVersion[], mode: LossMode, random: Random): readonly LostWrites[] {
  const pages = groupBy(versions, ({ number }) => number).toSorted(([a], [b]) => a.number - b.number);
  const keptCount = random.int(pages.length + 1);
  const isLost = (place: number): boolean =>
    mode.data === 'pages' ? random.int(2) === 0 : place >= keptCount;
  return pages
    .filter((page, place) => page.at(-1)!.droppedAt !== undefined || isLost(place))
    .map(([oldest]) => lossOfPage(oldest));
}

/** Returns whether the stop keeps some pages of one write, and loses others. */
export function tearsWrite(history: DiskHistory, stop: Stop): boolean {
  const isLost = lossTest(stop);
  return groupBy(history.unsyncedAt(stop.moment), ({ operation }) => operation).some((versions) => {
    const { operation } = versions[0];
    const isInFile = history.isOverwrite(operation) || !isUndone(history, stop, operation);
    return isInFile && versions.some(isLost) && !versions.every(isLost);
  });
}

export function summarizeDataLoss(
  loses: Losses,
  { files, names }: UndoneChanges,
  missesSyncfs: boolean,
): DataLoss {
  return {
    loses,
    bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
    files: files.toSorted((a, b) => b.bytes - a.bytes).slice(0, MAX_LISTED_LOSSES),
    names: names.slice(0, MAX_LISTED_LOSSES),
    ...(files.length > MAX_LISTED_LOSSES && { moreFiles: files.length - MAX_LISTED_LOSSES }),
    ...(names.length > MAX_LISTED_LOSSES && { moreNames: names.length - MAX_LISTED_LOSSES }),
    ...(missesSyncfs && { missesSyncfs }),
  };
}
