/**
 * Tracks the callers that wait for a node to reach a mark (a named state that the node reports). Callbacks run
 * synchronously, as the simulator requires.
 */
import type { NodeId } from '../../systems/contract.ts';

/** One caller's wait for a mark. */
export interface MarkWait {
  readonly id: number;
  readonly mark: string;
}

/** Receives the node that reached the mark, or undefined if the wait was aborted. */
type MarkCallback = (node: NodeId | undefined) => void;
type WatchChangeListener = (change: 'watch' | 'unwatch', watch: MarkWait) => void;

export class MarkWaiters {
  readonly #waiters = new Map<number, { readonly watch: MarkWait; readonly callback: MarkCallback }>();
  readonly #onChange: WatchChangeListener | undefined;
  #lastId = 0;

  /** `onChange` is for hosts whose nodes report only the marks that are being watched. */
  constructor(onChange?: WatchChangeListener) {
    this.#onChange = onChange;
  }

  get isEmpty(): boolean {
    return this.#waiters.size === 0;
  }

  get watches(): readonly MarkWait[] {
    return [...this.#waiters.values()].map(({ watch }) => watch);
  }

  /** Calls `callback` once: with the next node to reach `mark`, or with undefined if `signal` aborts first. */
  wait(mark: string, signal: AbortSignal, callback: MarkCallback): void {
    if (signal.aborted) return callback(undefined);
    const watch = { id: ++this.#lastId, mark };
    const abort = (): void => this.settle(watch.id, undefined);
    signal.addEventListener('abort', abort, { once: true });
    this.#waiters.set(watch.id, {
      watch,
      callback: (node) => {
        signal.removeEventListener('abort', abort);
        callback(node);
      },
    });
    this.#onChange?.('watch', watch);
  }

  waitForMark(mark: string, signal: AbortSignal): Promise<NodeId | undefined> {
    return new Promise((resolve) => this.wait(mark, signal, resolve));
  }

  /**
   * Calls the callbacks that wait for `mark`. A wait that a callback adds is settled only when `mark` is reached again.
   */
  notifyReached(mark: string, node: NodeId): void {
    const last = this.#lastId;
    for (const { watch } of this.#waiters.values()) {
      if (watch.id > last) break;
      if (watch.mark === mark) this.settle(watch.id, node);
    }
  }

  /** Settles one wait. Does nothing if the wait has already ended. */
  settle(id: number, node: NodeId | undefined): void {
    const waiter = this.#waiters.get(id);
    if (waiter === undefined) return;
    this.#waiters.delete(id);
    this.#onChange?.('unwatch', waiter.watch);
    waiter.callback(node);
  }

  close(): void {
    for (const id of [...this.#waiters.keys()]) this.settle(id, undefined);
  }
}
