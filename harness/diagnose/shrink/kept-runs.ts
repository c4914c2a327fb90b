/**
 * The run folders of a search on processes. A failure in real time may not occur again, so the folder of the smallest
 * failing run is kept rather than recorded anew.
 */
import { rmSync } from 'node:fs';
import type { TrialOptions, TrialRun } from '../../run/plan/trial/trial.ts';
import type { FailingRun } from './failing.ts';

export class KeptRuns {
  readonly #keepPolicy: TrialOptions['keepFolder'];
  readonly #folders = new Set<string>();

  constructor(keepPolicy: TrialOptions['keepFolder']) {
    this.#keepPolicy = keepPolicy;
  }

  get runOptions(): Pick<TrialOptions, 'keepFolder'> {
    return this.#keepPolicy
      ? { keepFolder: { ...this.#keepPolicy, onFolder: (folder) => void this.#folders.add(folder) } }
      : {};
  }

  discard({ recording }: TrialRun): void {
    if (recording !== undefined) this.#remove(recording.folder);
  }

  /** No run may be going. */
  removeAllBut(failing: FailingRun | undefined): void {
    for (const folder of this.#folders) if (folder !== failing?.run.recording?.folder) this.#remove(folder);
  }

  #remove(folder: string): void {
    if (this.#folders.delete(folder)) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}
