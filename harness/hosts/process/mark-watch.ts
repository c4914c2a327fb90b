/** Host side of marks: tracks the callers waiting for a mark and the watches to send to nodes. */
import type { NodeId } from '../../../systems/contract.ts';
import type { Watch } from './control.ts';

interface Waiter {
  readonly watch: Watch;
  readonly resolve: (node: NodeId | undefined) => void;
}

export class MarkWatch {
  readonly #waiters = new Map<number, Waiter>();
  readonly #announce: (kind: 'watch' | 'unwatch', watch: Watch) => void;
  #lastId = 0;

  /** `announce` sends a watch change to every running node. */
  constructor(announce: (kind: 'watch' | 'unwatch', watch: Watch) => void) {
    this.#announce = announce;
  }

  /** Active watches, for a node that is starting. */
  get watches(): readonly Watch[] {
    return [...this.#waiters.values()].map(({ watch }) => watch);
  }

  /** Resolves with the next node to reach `mark`, or with undefined if `signal` aborts first. */
  next(mark: string, signal: AbortSignal): Promise<NodeId | undefined> {
    return new Promise((resolve) => {
      if (signal.aborted) {
        resolve(undefined);
        return;
      }
      const watch = { id: ++this.#lastId, mark };
      const abort = () => this.reached(watch.id, undefined);
      signal.addEventListener('abort', abort, { once: true });
      this.#waiters.set(watch.id, {
        watch,
        resolve: (node) => {
          signal.removeEventListener('abort', abort);
          resolve(node);
        },
      });
      this.#announce('watch', watch);
    });
  }

  /** Resolves a watch with `node`, or with undefined to cancel it. Later reports for the watch are ignored. */
  reached(id: number, node: NodeId | undefined): void {
    const waiter = this.#waiters.get(id);
    if (waiter === undefined) return;
    this.#waiters.delete(id);
    this.#announce('unwatch', waiter.watch);
    waiter.resolve(node);
  }

  close(): void {
    for (const id of [...this.#waiters.keys()]) this.reached(id, undefined);
  }
}
