/**
 * Tracks what is not yet durable on a disk, and undoes it at a power loss: each file's changes since its last sync and,
 * optionally, recent creates, removes and renames. Without that option names are durable immediately, so a new file
 * that was never synced is empty after a power loss.
 */
import type { Losses } from '../../nemesis/host.ts';
import { randomStream } from '../../nemesis/random.ts';
import type { Inode, Inodes } from './inodes.ts';
import type { Journal } from './journal.ts';
import { survivingPageSelector, type UndoneChanges } from './losses.ts';
import { NameLog } from './name-log.ts';
import type { UndoLog } from './undo-log.ts';

/** Call it when the sync has succeeded. It makes durable what was written before the sync started. */
export type SyncCommitCallback = () => void;

export class Durability {
  readonly nameLog: NameLog;
  readonly #inodes: Inodes;
  readonly #journal: Journal;
  readonly #unsyncedInodes = new Set<Inode>();

  constructor(inodes: Inodes, journal: Journal, logsNames: boolean) {
    this.#inodes = inodes;
    this.#journal = journal;
    this.nameLog = new NameLog(inodes, journal, logsNames, (inode) => this.discard(inode));
  }

  get unsyncedLogs(): readonly UndoLog[] {
    return [...this.#unsyncedInodes].map(({ undoLog }) => undoLog);
  }

  /** Marks a file as unsynced and returns its undo log. Returns undefined for a file that is removed permanently. */
  markUnsynced(inode: Inode): UndoLog | undefined {
    if (inode.isRemoved && !this.nameLog.mayRestore(inode)) return undefined;
    this.#unsyncedInodes.add(inode);
    return inode.undoLog;
  }

  /** Drops the undo log of a file that no power loss can bring back. */
  discard(inode: Inode): void {
    inode.undoLog.clear();
    this.#unsyncedInodes.delete(inode);
  }

  /** `data` is the result of starting the sync in the file's undo log. */
  syncFile(inode: Inode, data: SyncCommitCallback, isDataOnly: boolean): SyncCommitCallback {
    const { changedAt, writtenAt } = inode.undoLog;
    const last = Math.max(changedAt, writtenAt);
    return this.#sync([inode], [data], isDataOnly ? changedAt : last, last);
  }

  syncFolder(folder: Inode): SyncCommitCallback {
    return this.#sync([], [this.nameLog.sync(folder)], this.#journal.nextPosition, folder.undoLog.changedAt);
  }

  /** Syncs all names, and the data of `inodes`. */
  syncAll(inodes: readonly Inode[] = [...this.#unsyncedInodes]): SyncCommitCallback {
    const { nextPosition } = this.#journal;
    const commits = [...inodes.map(({ undoLog }) => undoLog.sync()), this.nameLog.sync('all')];
    return this.#sync(inodes, commits, nextPosition, nextPosition);
  }

  /** Simulates a power loss, and returns what it undid. */
  losePower(loses: Losses, seed: number): UndoneChanges {
    const inodes = this.#inodes;
    const random = randomStream(seed, 'power-loss');
    const survivors = survivingPageSelector(loses, random);
    const { earliestPosition, latest, undo } = this.nameLog.chooseLoss(loses, random);
    const cut =
      loses === 'unsynced' || earliestPosition === latest
        ? earliestPosition
        : earliestPosition + random.int(latest - earliestPosition + 1);
    const lost = [...this.#unsyncedInodes]
      .filter((inode) => inodes.isReachable(inode))
      .map((inode) => ({
        inode,
        bytes: inodes.withWritableDescriptor(inode, (file) => inode.undoLog.undo(file, cut, survivors)),
      }));
    for (const inode of this.#unsyncedInodes) this.discard(inode);
    const names = undo();
    this.nameLog.clear();
    const files = lost
      .filter(({ inode, bytes }) => bytes > 0 && inode.names.length > 0)
      .map(({ inode, bytes }) => ({ file: inodes.relativePath(inodes.path(inode)), bytes }));
    return { files, names };
  }

  #sync(
    inodes: readonly Inode[],
    commits: readonly SyncCommitCallback[],
    onExt4: number,
    onXfs: number,
  ): SyncCommitCallback {
    return () => {
      this.#journal.commitSync(onExt4, onXfs);
      for (const commit of commits) commit();
      for (const inode of inodes) if (inode.undoLog.isEmpty) this.#unsyncedInodes.delete(inode);
    };
  }
}
