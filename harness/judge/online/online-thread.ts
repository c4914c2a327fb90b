/**
 * Checks a run's history for violations while it is written. Runs in a worker thread so that the workload and the
 * network never wait, and may therefore lag behind.
 *
 * The online check can only end a run early. The verdict is computed afterwards from the recorded history, with no
 * shared state, so running out of memory here only costs time. Any other error is internal and aborts the run.
 */
import { Worker } from 'node:worker_threads';
import type { AppendedRange } from '../../../history/history-file.ts';
import { builtModule } from '../../../platform/node/built.ts';
import type { Explanation } from '../explain/index.ts';
import { connect, type Peer } from '../../../platform/node/rpc.ts';
import type {
  SeenViolation,
  OnlineThreadApi,
  OnlineThreadOptions,
  OnlineThreadOwner,
  OnlineThreadProgress,
} from './online-protocol.ts';

/** If the worker exceeds this heap size, the run continues without online checking. */
const MAX_HEAP_MB = 1024;

export interface OnlineThreadListener {
  /** Called once, with the first violation. */
  readonly onViolation: (violation: SeenViolation) => void;
  /** Called if the worker runs out of memory before `close`. */
  readonly onLost: (reason: string) => void;
  readonly onFailure: (error: Error) => void;
  /** `onProgress` and `onExplained` are called only if `tells` is set. */
  readonly onProgress?: (progress: OnlineThreadProgress) => void;
  readonly onExplained?: (explanation: Explanation) => void;
}

export class OnlineThread {
  readonly #worker: Worker;
  readonly #peer: Peer<OnlineThreadApi>;
  #isClosed = false;

  constructor(
    options: OnlineThreadOptions,
    { onViolation, onLost, onFailure, onProgress, onExplained }: OnlineThreadListener,
  ) {
    this.#worker = new Worker(builtModule(import.meta.url, 'online-worker'), {
      workerData: options,
      execArgv: [],
      resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB },
    });
    this.#peer = connect<OnlineThreadApi, OnlineThreadOwner>(this.#worker, {
      events: {
        violation: onViolation,
        progress: (progress) => onProgress?.(progress),
        explained: (explanation) => onExplained?.(explanation),
      },
    });
    this.#worker.on('error', (error: NodeJS.ErrnoException) => {
      if (this.#isClosed) return;
      this.#isClosed = true;
      if (error.code === 'ERR_WORKER_OUT_OF_MEMORY') onLost(error.message);
      else onFailure(error);
    });
  }

  onAppended(appendedRange: AppendedRange): void {
    void this.#peer.emit('grown', appendedRange);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#peer.close(new Error('the online check has ended'));
    await this.#worker.terminate();
  }
}
