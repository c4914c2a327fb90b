/**
 * Shortens a live log, so that its memory does not grow with the run.
 *
 * The entries before the first uncommitted change are replaced by one write of each page that is still unsynced. A power
 * loss can then leave the synced or the last version of such a page, but none in between.
 */
import type { DiskHistory, PageVersion } from '../log/disk-history.ts';
import type { NodeId } from '../log/operations.ts';
import { countWhile } from '../../node/collections.ts';
import { contentsBefore } from '../log/state.ts';
import { cutsAt } from '../log/stops.ts';
import { PAGE_BYTES, pagesInRange, ZERO_PAGE, type Range } from '../pages.ts';
import type { Entry, LiveHistory, LoggedFile } from './entries.ts';

/** The position of the replacements. They are committed, and every sync that is still running covers them. */
const BEFORE_ALL = -1;

export function shortenEntries(
  entries: readonly Entry[],
  { history, files, positions }: LiveHistory,
): Entry[] {
  const [cut = history.end] = cutsAt(history, history.end);
  const cutPosition = positions[cut] ?? Infinity;
  const end = countWhile(positions, (position) => position < cutPosition);
  return [
    ...files.flatMap((file, node) => (file.isDiscarded ? [] : replacements(history, node, file, end))),
    ...entries.filter(({ position }) => position >= cutPosition),
  ];
}

/** Returns entries that have the effect of a file's operations before `end`. */
function replacements(history: DiskHistory, node: NodeId, file: LoggedFile, end: number): readonly Entry[] {
  const changes = history.files[node]!.changes.filter(({ index }) => index < end);
  const lastVersions = new Map<number, PageVersion>();
  let smallestSize = Infinity;
  for (const { versions, sizeAfter } of changes.toReversed()) {
    smallestSize = Math.min(smallestSize, sizeAfter);
    for (const version of versions)
      if (version.number * PAGE_BYTES < smallestSize && !lastVersions.has(version.number))
        lastVersions.set(version.number, { ...version, end: Math.min(version.end, smallestSize) });
  }
  const unsynced = [...lastVersions.values()].filter(({ durableAt }) => durableAt > history.end);
  if (unsynced.length === 0) return [];

  const onDisk = contentsBefore(
    history,
    node,
    { moment: history.end, lost: [{ from: 0 }], keepsSizes: true },
    end,
  );
  let { size } = onDisk;
  const position = BEFORE_ALL;
  const write = (range: Range): Entry => {
    const replaced = new Map(
      [...pagesInRange(range)].map((page) => [page, onDisk.pages.get(page)?.bytes ?? ZERO_PAGE]),
    );
    const sizeBefore = size;
    size = Math.max(size, range.to);
    return { kind: 'write', position, file, sizeBefore, replaced, range };
  };
  const sync = { kind: 'sync', position, file, covers: position + 1 } as const;
  const failedWrite = (range: Range): readonly Entry[] => [write(range), { ...sync, range, error: 'EIO' }];
  const rangesWith = (status: ReturnType<typeof statusAt>): readonly Range[] =>
    rangesOf(unsynced.filter((version) => statusAt(version, end) === status));
  const dropped = rangesWith('dropped').flatMap(failedWrite);
  return [
    ...dropped,
    // A successful sync passes them over.
    ...(dropped.length === 0 ? [] : [{ ...sync, range: { from: 0, to: 0 } }]),
    ...rangesWith('failed').flatMap(failedWrite),
    ...rangesWith('dirty').map(write),
  ];
}

function statusAt({ failedAt = Infinity, droppedAt = Infinity }: PageVersion, moment: number) {
  if (droppedAt <= moment) return 'dropped';
  return failedAt <= moment ? 'failed' : 'dirty';
}

/** Joins the parts of pages that touch each other. */
function rangesOf(versions: readonly PageVersion[]): readonly Range[] {
  const ranges: { readonly from: number; to: number }[] = [];
  for (const { number, end } of versions.toSorted((a, b) => a.number - b.number)) {
    const last = ranges.at(-1);
    if (last?.to === number * PAGE_BYTES) last.to = end;
    else ranges.push({ from: number * PAGE_BYTES, to: end });
  }
  return ranges;
}
