/** Counts the marks that nodes reach and notifies the callers waiting for them. */
import type { NodeId } from '../../../../systems/contract.ts';
import { MarkWaiters } from '../../mark-waiters.ts';

export class Marks extends MarkWaiters {
  readonly #counts = new Map<string, number>();

  get counts(): { readonly [mark: string]: number } {
    return Object.fromEntries([...this.#counts].sort(([a], [b]) => (a < b ? -1 : 1)));
  }

  override notifyReached(mark: string, node: NodeId): void {
    this.#counts.set(mark, (this.#counts.get(mark) ?? 0) + 1);
    if (!this.isEmpty) super.notifyReached(mark, node);
  }
}
