/** Reports the progress of a check to its caller. */
import type { CheckOptions } from './result.ts';

const REPORT_INTERVAL_MS = 100;

/** Calls `onProgress` at a limited rate. */
export class ProgressReporter {
  label = '';
  decidedCount = 0;
  readonly #onProgress: CheckOptions['onProgress'];
  readonly #partitions: number;
  #lastReportTime = performance.now();

  constructor({ onProgress }: CheckOptions, partitions: number) {
    this.#onProgress = onProgress;
    this.#partitions = partitions;
  }

  readonly reportIfDue = (now: number): void => {
    if (now - this.#lastReportTime < REPORT_INTERVAL_MS) return;
    this.#lastReportTime = now;
    this.report();
  };

  report(): void {
    this.#onProgress?.({ decided: this.decidedCount, partitions: this.#partitions, label: this.label });
  }
}
