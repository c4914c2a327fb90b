/**
 * Watches a run's history for a violation while it grows, in a thread of its own: the load and the links
 * don't wait for it, and it may be behind.
 *
 * It only ever ends a run early. The verdict is made afterwards, of the recorded history, by a checker
 * that shares nothing with this one's state; so a watch that runs out of memory costs time and nothing else.
 * Any other error in it is one of the harness, and ends the run as such.
 */
import { Worker } from 'node:worker_threads';
import type { Appended } from '../../history/history-file.ts';
import { builtModule } from '../built.ts';
import type { Explanation } from '../explain/index.ts';
import type { SeenViolation, WatchNews, WatchOptions, WatchProgress } from './watch-protocol.ts';

/** Of one that needs more, the run goes on unwatched. */
const MAX_HEAP_MB = 1024;

export interface WatchListener {
  /** The first violation; once. */
  readonly onViolation: (violation: SeenViolation) => void;
  /** The watch ran out of memory, before it was closed. */
  readonly onLost: (reason: string) => void;
  readonly onFailure: (error: Error) => void;
  /** These only where `tells` was asked for. */
  readonly onProgress?: (progress: WatchProgress) => void;
  readonly onExplained?: (explanation: Explanation) => void;
}

export class Watch {
  readonly #worker: Worker;
  #closed = false;

  constructor(
    options: WatchOptions,
    { onViolation, onLost, onFailure, onProgress, onExplained }: WatchListener,
  ) {
    this.#worker = new Worker(builtModule(import.meta.url, 'watch-worker'), {
      workerData: options,
      execArgv: [],
      resourceLimits: { maxOldGenerationSizeMb: MAX_HEAP_MB },
    });
    this.#worker.on('message', (news: WatchNews) => {
      if (this.#closed) return;
      if (news.kind === 'violation') onViolation(news.violation);
      else if (news.kind === 'progress') onProgress?.(news.progress);
      else onExplained?.(news.explanation);
    });
    this.#worker.on('error', (error: NodeJS.ErrnoException) => {
      if (this.#closed) return;
      this.#closed = true;
      if (error.code === 'ERR_WORKER_OUT_OF_MEMORY') onLost(error.message);
      else onFailure(error);
    });
  }

  grown(appended: Appended): void {
    this.#worker.postMessage(appended);
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#worker.terminate();
  }
}
