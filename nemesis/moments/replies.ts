/**
 * Implements the fault trigger `on: { after: reply }`. The runner reports each acknowledged write, so this trigger
 * needs no support from the host.
 */
import type { NodeId } from '../../systems/contract.ts';
import type { HeldNode, Moment } from './moment.ts';

export class Replies {
  readonly #listeners = new Set<(node: NodeId) => void>();
  readonly #counts = new Map<NodeId, number>();

  /** Call when `node` has acknowledged a write. */
  add(node: NodeId): void {
    this.#counts.set(node, (this.#counts.get(node) ?? 0) + 1);
    for (const listener of this.#listeners) listener(node);
  }

  /** The number of writes that each node has acknowledged. */
  get counts(): ReadonlyMap<NodeId, number> {
    return this.#counts;
  }

  /** Resolves with the first node to reach `moment`, or with undefined if `signal` aborts first. */
  next({ nth = 1, node: wanted }: Moment, signal: AbortSignal): Promise<HeldNode | undefined> {
    const before = new Map(this.#counts);
    return new Promise((resolve) => {
      if (signal.aborted) return resolve(undefined);
      const finish = (held?: HeldNode): void => {
        this.#listeners.delete(listener);
        signal.removeEventListener('abort', abort);
        resolve(held);
      };
      const abort = (): void => finish();
      const listener = (node: NodeId): void => {
        const count = this.#counts.get(node)! - (before.get(node) ?? 0);
        if (count === nth && (wanted ?? node) === node) finish({ node, release: () => Promise.resolve() });
      };
      this.#listeners.add(listener);
      signal.addEventListener('abort', abort);
    });
  }
}
