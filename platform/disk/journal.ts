/**
 * The order of a disk's changes to metadata: names, sizes and holes. Like the journals of ext4 and XFS, a power loss
 * keeps every change before some position and none after it.
 */
export class Journal {
  /** The position that the next change gets. */
  nextPosition = 0;
  /** Changes at lower positions are durable. */
  committedPosition = 0;

  /** Returns the position of a new change. */
  add(): number {
    return this.nextPosition++;
  }

  /** Makes the changes before `position` durable. A file system may do that at any time. */
  commit(position = this.nextPosition): void {
    this.committedPosition = Math.max(this.committedPosition, position);
  }
}
