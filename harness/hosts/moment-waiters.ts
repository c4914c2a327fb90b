/** The faults that wait for a moment on the connections of JavaScript nodes. */
import type { HeldNode, Moment } from '../../nemesis/moments/moment.ts';
import type { NodeId } from '../../systems/contract.ts';

interface Wait {
  readonly moment: Moment;
  /** How often the moment has occurred on each node during this wait. */
  readonly counts: Map<NodeId, number>;
  readonly settle: (held: HeldNode | undefined) => void;
}

export class MomentWaiters {
  readonly #notify: (call: () => void) => void;
  readonly #waits = new Set<Wait>();

  /** `notify` calls the harness when the node's code has ended. */
  constructor(notify: (call: () => void) => void) {
    this.#notify = notify;
  }

  wait(moment: Moment, signal: AbortSignal): Promise<HeldNode | undefined> {
    if (signal.aborted) return Promise.resolve(undefined);

    return new Promise((resolve) => {
      const abort = (): void => void (this.#waits.delete(wait) && resolve(undefined));
      const settle: Wait['settle'] = (held) => {
        signal.removeEventListener('abort', abort);
        resolve(held);
      };
      const wait: Wait = { moment, counts: new Map(), settle };
      signal.addEventListener('abort', abort, { once: true });
      this.#waits.add(wait);
    });
  }

  /** Counts an occurrence of the moments that match. Returns true if a wait ends; `release` is then called when its fault has struck. */
  observe(node: NodeId, matches: (moment: Moment) => boolean, release: () => void): boolean {
    for (const wait of this.#waits) {
      const { moment, counts } = wait;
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
