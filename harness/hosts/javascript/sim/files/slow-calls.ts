/**
 * Implements `sim.slowFileCalls`. Makes some asynchronous calls on files slow, as a cold cache or a busy disk does. Otherwise no request would ever arrive while a node
 * waits for one.
 */
import type { RunningNode } from '../guard.ts';

/** The share of a node's starts that have slow calls, the share of their steps that are slow, and the longest delay. */
const SLOW_CALLS = { ofStarts: 0.5, ofSteps: 0.1, mostMs: 100 } as const;
/** The delays of a process add up to at most `ms` plus a share of its uptime, so that a node which reads thousands of files does not seem stuck. */
const BUDGET = { ms: 300, ofUptime: 0.05 } as const;

export class SlowCalls {
  readonly #node: Pick<RunningNode, 'random' | 'uptime'>;
  readonly #hasSlowCalls: boolean;
  #spent = 0;

  constructor(node: Pick<RunningNode, 'random' | 'uptime'>) {
    this.#node = node;
    this.#hasSlowCalls = node.random() < SLOW_CALLS.ofStarts;
  }

  /** Returns the further time that the next step takes, in ms. */
  drawDelay(): number {
    const node = this.#node;
    const isAffordable = this.#spent + SLOW_CALLS.mostMs <= BUDGET.ms + BUDGET.ofUptime * node.uptime();
    if (!this.#hasSlowCalls || !isAffordable || node.random() >= SLOW_CALLS.ofSteps) return 0;

    const delay = node.random() * SLOW_CALLS.mostMs;
    this.#spent += delay;
    return delay;
  }
}
