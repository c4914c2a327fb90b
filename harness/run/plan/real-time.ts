/** Real-time timeline that starts at 0 on construction. */
import type { Timeline } from '../../hosts/timeline.ts';

export class RealTime implements Timeline {
  readonly isVirtual = false;
  readonly #start = performance.now();

  now(): number {
    return performance.now() - this.#start;
  }

  setTimer(ms: number, fire: () => void): () => void {
    // Node.js rounds down, so the timer would fire early and have to be set again.
    const timer = setTimeout(fire, Math.max(0, Math.ceil(ms)));
    return () => clearTimeout(timer);
  }

  setImmediate(fire: () => void): () => void {
    const turn = setImmediate(fire);
    return () => clearImmediate(turn);
  }

  sleepUntil(ms: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal.aborted) {
        resolve();
        return;
      }
      const wake = (): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', wake);
        resolve();
      };
      const timer = setTimeout(wake, Math.max(0, ms - this.now()));
      signal.addEventListener('abort', wake);
    });
  }

  markSettled(): void {
    // Nothing to do: unlike virtual time, real time advances without waiting for pending promises.
  }
}
