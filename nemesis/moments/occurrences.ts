/**
 * Counts an event that the harness itself sees on each node, such as an acknowledged write or the start of an action.
 * Moments at these events need no support from the host, and do not hold the node.
 */
import type { NodeId } from '../../systems/contract.ts';
import { unheldNode, type HeldNode, type Moment } from './moment.ts';

export class Occurrences {
  readonly #listeners = new Set<(node: NodeId) => void>();
  readonly #counts = new Map<NodeId, number>();
  readonly #onSettle: (() => void) | undefined;

  /** `onSettle` is called when a wait ends, so that a simulation runs the waiting code before it advances time. */
  constructor(onSettle?: () => void) {
    this.#onSettle = onSettle;
  }

  add(node: NodeId): void {
    this.#counts.set(node, (this.#counts.get(node) ?? 0) + 1);
    for (const listener of this.#listeners) listener(node);
  }

  /** How often the event has occurred on each node. */
  get counts(): ReadonlyMap<NodeId, number> {
    return this.#counts;
  }

  /** Resolves with the first node to reach `moment`, or with undefined if `signal` aborts first. */
  waitForMoment({ nth = 1, node: wanted }: Moment, signal: AbortSignal): Promise<HeldNode | undefined> {
    const before = new Map(this.#counts);
    return new Promise((resolve) => {
      if (signal.aborted) return resolve(undefined);
      const finish = (heldNode?: HeldNode): void => {
        this.#listeners.delete(listener);
        signal.removeEventListener('abort', abort);
        this.#onSettle?.();
        resolve(heldNode);
      };
      const abort = (): void => finish();
      const listener = (node: NodeId): void => {
        const count = this.#counts.get(node)! - (before.get(node) ?? 0);
        if (count === nth && (wanted ?? node) === node) finish(unheldNode(node));
      };
      this.#listeners.add(listener);
      signal.addEventListener('abort', abort);
    });
  }
}
