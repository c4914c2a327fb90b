/** Enforces `maxSteps`. A storm of messages takes little virtual time, so `time` alone does not bound the cost of a run. */
import type { Recorder } from '../../../history/recorder.ts';
import type { Timeline } from '../../hosts/timeline.ts';

/** The interval between two looks at the count, in virtual ms. */
const POLL_INTERVAL_MS = 250;
/** The final operations may continue until the run has this many times its limit. */
const OVERRUN_FACTOR = 1.5;

export interface StepLimitOptions {
  readonly limit: number;
  readonly steps: () => number;
  readonly timeline: Pick<Timeline, 'setTimer'>;
  readonly history: Pick<Recorder, 'record'>;
  /** The rate up to which steps do not count now. A long wait for a backlog is no storm. */
  readonly freeStepsPerMs?: () => number;
  /** Ends the workload and the faults. */
  readonly onLimit: () => void;
  /** Ends the run without its final operations. */
  readonly onOverrun: () => void;
}

/** Returns a function that stops watching. */
export function watchSteps(options: StepLimitOptions): () => void {
  const { limit, steps, timeline, history, onLimit, onOverrun } = options;
  let reachedAt: number | undefined;
  let freeSteps = 0;
  let cancel = timeline.setTimer(POLL_INTERVAL_MS, poll);
  return () => cancel();

  function poll(): void {
    freeSteps += (options.freeStepsPerMs?.() ?? 0) * POLL_INTERVAL_MS;
    const count = steps() - freeSteps;
    if (reachedAt !== undefined && count >= reachedAt + (OVERRUN_FACTOR - 1) * limit) {
      history.record({ process: 'runner', type: 'info', f: 'step-limit', value: limit });
      return onOverrun();
    }
    cancel = timeline.setTimer(POLL_INTERVAL_MS, poll);
    if (reachedAt !== undefined || count < limit) return;
    reachedAt = count;
    onLimit();
  }
}
