/** Marks for external programs: a mark is reached when a node prints a line that matches its pattern. */
import type { NodeId } from '../../../systems/contract.ts';

interface Waiter {
  readonly mark: string;
  readonly resolve: (node: NodeId | undefined) => void;
}

export class Marks {
  readonly #shown: readonly (readonly [mark: string, pattern: RegExp])[];
  readonly #waiting = new Set<Waiter>();

  /** `shows` maps each mark to a regular expression for output lines. */
  constructor(shows: { readonly [mark: string]: string }) {
    this.#shown = Object.entries(shows).map(([mark, pattern]) => [mark, new RegExp(pattern)]);
  }

  /** Resolves with the next node to reach `mark`, or with undefined if `signal` aborts first. */
  next(mark: string, signal: AbortSignal): Promise<NodeId | undefined> {
    return new Promise((done) => {
      if (signal.aborted) return done(undefined);
      const abort = (): void => waiter.resolve(undefined);
      const waiter: Waiter = {
        mark,
        resolve: (node) => {
          this.#waiting.delete(waiter);
          signal.removeEventListener('abort', abort);
          done(node);
        },
      };
      this.#waiting.add(waiter);
      signal.addEventListener('abort', abort, { once: true });
    });
  }

  look(line: string, node: NodeId): void {
    if (this.#waiting.size === 0) return;
    for (const [mark, pattern] of this.#shown) {
      if (!pattern.test(line)) continue;
      for (const waiter of [...this.#waiting]) if (waiter.mark === mark) waiter.resolve(node);
    }
  }
}
