/**
 * The two ways in which an experiment stops before its time. To *end early* is to stop the load and the faults, and go on with the
 * final reads: the step limit, `enoughAfter`, a hopeless run and the dashboard's key do that. To *abort* is to skip the final reads too.
 */
import type { Recorder } from '../../../../history/recorder.ts';
import type { Plan } from '../../../plan/index.ts';
import { totalTimeOf } from '../../../plan/rounds.ts';
import { isServicePlan } from '../../../plan/system/service.ts';
import { watchForEarlyEnd, type EarlyEnd } from '../early-end.ts';
import type { RunEvent } from '../events.ts';
import type { CutOff } from '../executor.ts';
import type { RunContext } from '../load/make-load.ts';
import { watchSteps } from '../step-limit.ts';

interface StopOptions {
  readonly signal: AbortSignal;
  readonly onEvent: ((event: RunEvent) => void) | undefined;
  readonly liveControl?: object | undefined;
  readonly cutOff?: CutOff | undefined;
}

export class Stops {
  /** The experiment must record through this, so that a hopeless run is noticed. */
  readonly history: Recorder;
  /** Aborts with the experiment. */
  readonly signal: AbortSignal;
  /** Also aborts if the experiment ends early. */
  readonly loadSignal: AbortSignal;
  readonly #plan: Plan;
  readonly #context: RunContext;
  readonly #onEvent: StopOptions['onEvent'];
  readonly #isLoadRunning: () => boolean;
  readonly #abort = new AbortController();
  readonly #endEarly = new AbortController();
  readonly #earlyEnd: EarlyEnd | undefined;
  readonly #stepLimit: number | undefined;
  #stopWatchingSteps: (() => void) | undefined;

  constructor(plan: Plan, context: RunContext, options: StopOptions, isLoadRunning: () => boolean) {
    this.#plan = plan;
    this.#context = context;
    this.#onEvent = options.onEvent;
    this.#isLoadRunning = isLoadRunning;
    this.#earlyEnd = watchForEarlyEnd(plan, context, options, {
      endLoad: this.endEarly,
      abort: () => this.#abort.abort(),
    });
    this.history = this.#earlyEnd?.history ?? context.history;
    this.#stepLimit = context.host.steps?.() === undefined ? undefined : plan.maxSteps;

    // A derived signal costs memory in each of thousands of simulations, which never stop by themselves.
    const mayStopItself = (this.#stepLimit ?? this.#earlyEnd ?? plan.enoughAfter) !== undefined;
    this.signal = mayStopItself ? AbortSignal.any([options.signal, this.#abort.signal]) : options.signal;
    this.loadSignal =
      mayStopItself || options.liveControl
        ? AbortSignal.any([this.signal, this.#endEarly.signal])
        : this.signal;
  }

  readonly hasEndedEarly = (): boolean => this.#endEarly.signal.aborted;

  readonly endEarly = (): void => {
    if (this.hasEndedEarly() || !this.#isLoadRunning()) return;
    this.history.record({ process: 'runner', type: 'info', f: 'ended-early' });
    this.#onEvent?.({ kind: 'ending', ms: this.#context.timeline.now() });
    this.#endEarly.abort();
  };

  watchSteps(): void {
    const limit = this.#stepLimit;
    if (limit === undefined) return;

    const { host, timeline } = this.#context;
    this.#stopWatchingSteps = watchSteps({
      limit,
      steps: () => host.steps!()!,
      timeline,
      history: this.history,
      freeStepsPerMs: () =>
        !this.#isLoadRunning() && isServicePlan(this.#plan) ? limit / totalTimeOf(this.#plan) : 0,
      onLimit: this.endEarly,
      onOverrun: () => this.#abort.abort(),
    });
  }

  close(): void {
    this.#stopWatchingSteps?.();
    this.#earlyEnd?.close();
  }
}
