/**
 * The order of a disk's changes to metadata: names, sizes and holes. Like the journals of ext4 and XFS, a power loss
 * keeps every change before some position and none after it.
 */
export class Journal {
  readonly #committedOn = { ext4: 0, XFS: 0 };
  /** The position that the next change gets. */
  nextPosition = 0;
  /** Changes at lower positions are durable. */
  committedPosition = 0;

  /** Returns the position of a new change. */
  add(): number {
    return this.nextPosition++;
  }

  /** A sync commits as far as both file systems have, by the rules in `log/commits.ts`. */
  commitSync(onExt4: number, onXfs: number): void {
    const committed = this.#committedOn;
    committed.ext4 = Math.max(committed.ext4, onExt4);
    committed.XFS = Math.max(committed.XFS, onXfs);
    this.commit(Math.min(committed.ext4, committed.XFS));
  }

  /** Makes the changes before `position` durable. A file system may do that at any time. */
  commit(position = this.nextPosition): void {
    this.committedPosition = Math.max(this.committedPosition, position);
  }
}
