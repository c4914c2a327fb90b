/** Selects the unsynced pages that survive each kind of power loss, and summarises the lost data. */
import type { DataLoss, Losses } from '../../nemesis/host.ts';
import type { Random } from '../../nemesis/random.ts';
import type { SelectSurvivingPages } from './undo-log.ts';

/** How many files and names the history lists for one power loss. */
const MAX_LISTED_LOSSES = 10;

export interface UndoneChanges {
  readonly files: DataLoss['files'];
  readonly names: DataLoss['names'];
}

export function survivingPageSelector(loses: Losses, random: Random): SelectSurvivingPages {
  if (loses === 'unsynced') return () => [];
  if (loses === 'pages' || loses === 'any') return (pages) => pages.filter(() => random.int(2) === 0);
  return (pages) => pages.slice(0, random.int(pages.length + 1));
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
