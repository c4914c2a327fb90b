/**
 * Cuts the power of a disk that is in use: draws a stop of its log, and changes the real files into the state that the
 * stop leaves. Unless names are logged, they are durable at once, so a new file that was never synced is left empty.
 */
import { fstatSync, ftruncateSync, writeSync } from 'node:fs';
import type { Losses } from '../../nemesis/host.ts';
import { randomStream } from '../../nemesis/random.ts';
import type { Inode, Inodes } from './inodes.ts';
import { LiveLog, type SyncCommitCallback } from './live/live-log.ts';
import type { Contents } from './log/contents.ts';
import { countWhile } from '../node/collections.ts';
import { contentsBefore, lossTest } from './log/state.ts';
import { drawStop, type UndoneChanges } from './losses.ts';
import { NameLog } from './name-log.ts';
import { PAGE_BYTES, readPage, ZERO_PAGE } from './pages.ts';
import { LOSS_MODES } from '../../nemesis/loss-modes.ts';

export interface DurabilityOptions {
  readonly logsNames?: boolean;
  /** The number of recent operations that the log keeps in full. */
  readonly logLength?: number;
}

export class Durability {
  readonly log: LiveLog;
  readonly nameLog: NameLog;
  readonly #inodes: Inodes;

  constructor(inodes: Inodes, { logsNames = false, logLength }: DurabilityOptions) {
    this.#inodes = inodes;
    this.log = new LiveLog(logLength);
    this.nameLog = new NameLog(inodes, this.log, logsNames, (inode) => this.log.discard(inode));
  }

  /** Returns undefined for a file that is removed permanently. */
  logFor(inode: Inode): LiveLog | undefined {
    return inode.isRemoved && !this.nameLog.mayRestore(inode) ? undefined : this.log;
  }

  syncFolder(folder: Inode): SyncCommitCallback {
    return inSequence([this.log.syncFolder(folder), this.nameLog.sync(folder)]);
  }

  /** Syncs all names and sizes, and the data of `inodes`, or of all files. */
  syncAll(inodes?: readonly Inode[]): SyncCommitCallback {
    const { log } = this;
    const { nextPosition } = log;
    const syncs = inodes?.map((inode) => log.sync(inode)) ?? [log.sync()];
    return inSequence([...syncs, () => log.commit(nextPosition), this.nameLog.sync('all')]);
  }

  /** Simulates a power loss, and returns what it undid. */
  losePower(loses: Losses, seed: number): UndoneChanges {
    const inodes = this.#inodes;
    const random = randomStream(seed, 'power-loss');
    const { history, files, positions } = this.log.read();
    const byFolders =
      LOSS_MODES[loses].names === 'by-folder' ? this.nameLog.unsynced.drawLoss(random) : undefined;
    const earliestCut = countWhile(positions, (position) => position < (byFolders?.afterKept ?? 0));
    const stop = drawStop(history, loses, random, earliestCut);
    const isLost = lossTest(stop);
    const lost = files.flatMap(({ inode, isDiscarded }, node) => {
      if (isDiscarded || !inodes.isReachable(inode)) return [];
      const now = contentsBefore(history, node, { moment: history.end });
      const left = contentsBefore(history, node, stop, history.end, isLost);
      if (left.digest === now.digest) return [];
      return { inode, bytes: inodes.withWritableDescriptor(inode, (file) => restore(file, now, left)) };
    });
    const names = this.nameLog.undoFrom(byFolders?.firstLost ?? positions[stop.cut] ?? Infinity);
    this.nameLog.clear();
    this.log.clear();
    const damaged = lost
      .filter(({ inode, bytes }) => bytes > 0 && inode.names.length > 0)
      .map(({ inode, bytes }) => ({ file: inodes.relativePath(inodes.path(inode)), bytes }));
    return { files: damaged, names };
  }
}

const inSequence =
  (commits: readonly SyncCommitCallback[]): SyncCommitCallback =>
  () => {
    for (const commit of commits) commit();
  };

/**
 * Changes a file from `now` to `left`, and returns the number of bytes that changed. Both know only the pages that the
 * log has touched. A file whose size the log does not explain stays as it is.
 */
function restore(file: number, now: Contents, left: Contents): number {
  if (fstatSync(file).size !== now.size) return 0;
  let changed = Math.abs(now.size - left.size);
  ftruncateSync(file, left.size);
  for (const number of new Set([...now.pages.keys(), ...left.pages.keys()])) {
    const start = number * PAGE_BYTES;
    const { bytes = ZERO_PAGE, digest = 0 } = left.pages.get(number) ?? {};
    if (start >= left.size || digest === (now.pages.get(number)?.digest ?? 0)) continue;
    const current = readPage(file, number);
    const length = Math.min(PAGE_BYTES, left.size - start);
    for (let at = Math.min(length, now.size - start) - 1; at >= 0; at--)
      if (bytes[at] !== current[at]) changed++;
    writeSync(file, bytes, 0, length, start);
  }
  return changed;
}
