/** The faults that wait for a moment on the connections of JavaScript nodes. */
import type { HeldNode, Moment } from '../../nemesis/moments/moment.ts';
import type { NodeId } from '../../systems/contract.ts';

export interface Wait<Progress> {
  readonly moment: Moment;
  /** For each node, the matching events since the wait began. A fault may wait for the third send, for example. */
  readonly progress: Map<NodeId, Progress>;
  readonly settle: (held: HeldNode | undefined) => void;
}

/**
 * Adds a wait for `moment` to `waits`, and resolves with the node that reaches it. If `signal` aborts first, removes the wait and
 * resolves with undefined.
 */
export function addWait<Progress>(
  waits: Set<Wait<Progress>>,
  moment: Moment,
  signal: AbortSignal,
): Promise<HeldNode | undefined> {
  if (signal.aborted) return Promise.resolve(undefined);

  return new Promise((resolve) => {
    const abort = (): void => void (waits.delete(wait) && resolve(undefined));
    const settle = (held: HeldNode | undefined): void => {
      signal.removeEventListener('abort', abort);
      resolve(held);
    };
    const wait: Wait<Progress> = { moment, progress: new Map(), settle };
    signal.addEventListener('abort', abort, { once: true });
    waits.add(wait);
  });
}

export class MomentWaiters {
  readonly #notify: (call: () => void) => void;
  readonly #waits = new Set<Wait<number>>();

  /** `notify` calls the harness when the node's code has ended. */
  constructor(notify: (call: () => void) => void) {
    this.#notify = notify;
  }

  wait(moment: Moment, signal: AbortSignal): Promise<HeldNode | undefined> {
    return addWait(this.#waits, moment, signal);
  }

  /** Counts an occurrence of the moments that match. Returns true if a wait ends; `release` is then called when its fault has struck. */
  observe(node: NodeId, matches: (moment: Moment) => boolean, release: () => void): boolean {
    for (const wait of this.#waits) {
      const { moment, progress: counts } = wait;
      if ((moment.node ?? node) !== node || !matches(moment)) continue;
      counts.set(node, (counts.get(node) ?? 0) + 1);
      if (counts.get(node)! < (moment.nth ?? 1)) continue;

      let isReleased = false;
      const releaseOnce = async (): Promise<void> => {
        if (!isReleased) release();
        isReleased = true;
      };
      this.#waits.delete(wait);
      this.#notify(() => wait.settle({ node, release: releaseOnce }));
      return true;
    }
    return false;
  }
}
