/** What the reruns of one recording share: a scratch folder, reusable tracers, and the choice of environment variables. */
import { enableTracerReuse } from '../../../tracer/index.ts';
import type { ReplaySettings } from '../../run/plan/executor.ts';
import { usesPlaceholderValues } from '../../run/plan/sandbox/surroundings.ts';
import { createScratch, type Scratch } from './scratch.ts';

export class RerunContext {
  readonly #recording: string;
  #usesOwnVariables = false;
  #scratch: Scratch | undefined;
  #releaseTracers: (() => Promise<void>) | undefined;

  /** `recording` is the folder with the recorded surroundings. */
  constructor(recording: string) {
    this.#recording = recording;
  }

  get replaySettings(): ReplaySettings {
    return {
      recording: this.#recording,
      usesOwnVariables: this.#usesOwnVariables,
      rerun: { of: this.#recording },
    };
  }

  /** Holds the runs that are not kept. */
  get scratchFolder(): string {
    return (this.#scratch ??= createScratch()).runs;
  }

  /** Call before one of many runs: a tracer that has served one starts the next much faster. */
  keepTracers(): void {
    this.#releaseTracers ??= enableTracerReuse();
  }

  useOwnVariables(): boolean {
    return !this.#usesOwnVariables && (this.#usesOwnVariables = usesPlaceholderValues(this.#recording));
  }

  async close(): Promise<void> {
    await this.#releaseTracers?.();
    this.#scratch?.remove();
  }
}
