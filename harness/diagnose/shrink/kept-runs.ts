/**
 * The run folders of a search on processes. A failure in real time may not occur again, so the folder of the smallest
 * failing run is kept rather than recorded anew.
 */
import { rmSync } from 'node:fs';
import type { TrialOptions } from '../../run/plan/trial/trial.ts';
import type { FailingRun } from './failing.ts';

export class KeptRuns {
  readonly #keepPolicy: TrialOptions['keepFolder'];
  readonly #folders = new Set<string>();
  #keptRun: FailingRun | undefined;

  constructor(keepPolicy: TrialOptions['keepFolder']) {
    this.#keepPolicy = keepPolicy;
  }

  /** Removes the folders of earlier attempts, and returns the options for the next run. */
  prepareNextRun(): Pick<TrialOptions, 'keepFolder'> {
    this.removeAllBut(this.#keptRun);
    return this.#keepPolicy
      ? { keepFolder: { ...this.#keepPolicy, onFolder: (folder) => void this.#folders.add(folder) } }
      : {};
  }

  keepRun(failing: FailingRun): void {
    this.#keptRun = failing;
  }

  removeAllBut(failing: FailingRun | undefined): void {
    for (const folder of this.#folders) {
      if (folder === failing?.run.recording?.folder) continue;
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
      this.#folders.delete(folder);
    }
  }
}
