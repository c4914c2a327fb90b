/**
 * The rule of `loses: folders`, which is stricter than any file system of the model: a creation, removal or rename can be
 * undone until its folder is synced. Positions are those in the log of the disk.
 */
import type { Random } from '../../nemesis/random.ts';

/** Older changes count as durable. On a real disk, each removed file among them holds a descriptor. */
const MAX_CHANGES = 500;

export interface ChangeOfName<Node> {
  readonly position: number;
  /** A sync of any of these folders makes the change durable. */
  readonly folders: readonly Node[];
  /** The file or folder that has lost its name. */
  readonly removed: Node | undefined;
}

export interface LossOfNames {
  /** The unsynced changes from this position on are undone. */
  readonly firstLost: number;
  /** The position after the last change that precedes `firstLost`. Changes of size before it are kept too. */
  readonly afterKept: number;
}

export class UnsyncedNames<Node, Change extends ChangeOfName<Node> = ChangeOfName<Node>> {
  /** Oldest first. */
  #changes: Change[] = [];
  readonly #afterPrevious = new WeakMap<Change, number>();
  #afterLast = 0;

  get changes(): readonly Change[] {
    return this.#changes;
  }

  /** Returns the oldest change if that has become durable by its age. */
  add(change: Change): Change | undefined {
    this.#afterPrevious.set(change, this.#afterLast);
    this.#afterLast = change.position + 1;
    return this.#changes.push(change) > MAX_CHANGES ? this.#changes.shift() : undefined;
  }

  /** Returns the changes that become durable by a sync which began at the position `limit`. */
  sync(scope: Node | 'all', limit: number): readonly Change[] {
    const synced = new Set([scope]);
    const durable = new Set<Change>();
    // A durable change needs the earlier ones in every folder that it touches or removes.
    for (const change of this.#changes.toReversed()) {
      if (change.position >= limit) continue;
      if (scope !== 'all' && !change.folders.some((folder) => synced.has(folder))) continue;
      durable.add(change);
      for (const folder of change.folders) synced.add(folder);
      if (change.removed !== undefined) synced.add(change.removed);
    }

    this.#changes = this.#changes.filter((change) => !durable.has(change));
    return [...durable].reverse();
  }

  /** At least one change is lost, if any is unsynced. */
  drawLoss(random: Random): LossOfNames {
    if (this.#changes.length === 0) return { firstLost: Infinity, afterKept: this.#afterLast };
    const first = this.#changes[random.int(this.#changes.length)]!;
    return { firstLost: first.position, afterKept: this.#afterPrevious.get(first)! };
  }
}
