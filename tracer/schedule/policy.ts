/**
 * The scheduling policy: which thread runs next, when it is preempted, and how late a timed wait ends. The scheduler
 * and `turn.ts` only carry out these decisions. The driver is not subject to a policy.
 *
 * The default policy is a random walk. It stays with one thread for a few steps, because many failures need one thread
 * to get well ahead of another, which a fresh choice at every step makes unlikely.
 */
import { handlerOf } from '../calls/index.ts';
import type { RandomStreams } from '../world/streams.ts';
import type { Thread } from '../world/thread.ts';
import type { GoMonitors } from './go-monitor.ts';

export interface Policy {
  /** Chooses the thread of the next step, and sets its `callsBeforeSwitch`. `readyThreads` is in order of creation and not empty. */
  choose(readyThreads: readonly Thread[]): Thread;
  /** Returns whether the step ends before the system call that `thread` has reached, after `calls` calls in this step. */
  preempts(thread: Thread, calls: number): boolean;
  /** Called whenever a thread is parked. Returns when its wait ends, which is no earlier than the requested `until`. */
  deadline(thread: Thread, until: number): number;
}

/**
 * Each seed picks one value N. Before each call that other threads can observe, the policy picks a thread anew with
 * probability 1/N. It draws the number of calls until then ahead, so that the thread can count its in-process calls.
 */
const SWITCH_ODDS = [2, 8, 8, 32];
const RANDOM_RESOLUTION = 1 << 16;
/** In ns. The variation gives each seed its own order of timers. */
const TIMER_SLACK = { least: 50_000, spread: 200_000 } as const;

export class RandomWalk implements Policy {
  readonly #randomStreams: RandomStreams;
  /** The logarithm of the probability of staying with a thread. */
  readonly #logOfStaying: number;
  readonly #monitors: GoMonitors | undefined;
  #lastThread: Thread | undefined;

  /** With `monitors`, Go programs take fewer steps. */
  constructor(streams: RandomStreams, monitors?: GoMonitors) {
    this.#monitors = monitors;
    this.#randomStreams = streams;
    this.#logOfStaying = Math.log(1 - 1 / SWITCH_ODDS[streams.threads.int(SWITCH_ODDS.length)]!);
  }

  choose(readyThreads: readonly Thread[]): Thread {
    const last = this.#lastThread;
    const random = this.#randomStreams.threads;
    const isAlone = readyThreads.length === 1;
    const stays = last !== undefined && last.callsBeforeSwitch > 0 && readyThreads.includes(last);
    const thread = stays ? last : readyThreads[isAlone ? 0 : random.int(readyThreads.length)]!;
    const fraction = (random.int(RANDOM_RESOLUTION) + 1) / RANDOM_RESOLUTION;
    thread.callsBeforeSwitch = Math.floor(Math.log(fraction) / this.#logOfStaying) | 0;
    return (this.#lastThread = thread);
  }

  preempts(thread: Thread): boolean {
    return handlerOf(thread.syscall)?.isQuiet(thread) !== true;
  }

  deadline(thread: Thread, until: number): number {
    const deadlineWithSlack =
      until === Infinity
        ? until
        : until + TIMER_SLACK.least + this.#randomStreams.slack.int(TIMER_SLACK.spread);
    return this.#monitors?.adjust(thread, deadlineWithSlack) ?? deadlineWithSlack;
  }
}
