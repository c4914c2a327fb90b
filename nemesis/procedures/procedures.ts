/** Starts the procedures of all lanes. Two runs of a module never overlap, and none follows one that has failed. */
import type { Skipped } from '../../history/skipped.ts';
import type { ProcedureEffect } from '../faults/procedure.ts';
import type { LaneContext, ProcedureTurns } from '../lane.ts';
import { createRandom, subSeed } from '../random.ts';
import { ProcedureRun } from './run.ts';
import type { ProcedureSupport } from './support.ts';

const HEAL_POLL_MS = 100;

export class Procedures implements ProcedureTurns {
  otherFaultCount = 0;
  readonly #support: ProcedureSupport | undefined;
  /** Aborts when the time for faults is over. */
  readonly #signal: AbortSignal;
  /** By module. */
  readonly #latestTurns = new Map<string, Promise<unknown>>();
  readonly #failedModules = new Set<string>();
  #runCount = 0;

  constructor(support: ProcedureSupport | undefined, signal: AbortSignal) {
    this.#support = support;
    this.#signal = signal;
  }

  takeTurn(
    effect: ProcedureEffect,
    lane: string,
    context: LaneContext,
    perform: (run: ProcedureRun) => Promise<void>,
  ): Promise<Skipped | undefined> {
    const { module } = effect;
    const turn = (this.#latestTurns.get(module) ?? Promise.resolve()).then(
      async (): Promise<Skipped | undefined> => {
        const support = this.#support;
        const procedure = support?.modules.get(module);
        if (support === undefined || procedure === undefined) return { skipped: 'it is not in the plan' };
        if (this.#failedModules.has(module)) return { skipped: 'an earlier run of it has failed' };
        if (this.#signal.aborted) return { skipped: 'the run was over', code: 'run-over' };

        const seed = effect.seed ?? subSeed(support.seed, `procedure/${this.#runCount++}`);
        const random = createRandom(seed, context.branching);
        const run = new ProcedureRun({ effect, procedure, lane, context, random });
        const ended = new AbortController();
        void this.#limit(run, support, context, ended.signal);
        await perform(run).finally(() => ended.abort('over'));
        if (run.failure !== undefined) this.#failedModules.add(module);
        return undefined;
      },
    );
    this.#latestTurns.set(
      module,
      turn.catch(() => undefined),
    );
    return turn;
  }

  /** Ends a run if the experiment is aborted, or if it outlasts the other faults by the stall limit. */
  async #limit(
    run: ProcedureRun,
    { abortSignal, stallLimit }: ProcedureSupport,
    { clock, time }: LaneContext,
    ended: AbortSignal,
  ): Promise<void> {
    const signal = AbortSignal.any([ended, abortSignal]);
    const timeUp = AbortSignal.any([signal, this.#signal]);
    while (!timeUp.aborted) await clock.sleepUntil(clock.now() + time, timeUp);
    while (this.otherFaultCount > 0 && !signal.aborted)
      await clock.sleepUntil(clock.now() + HEAL_POLL_MS, signal);
    await clock.sleepUntil(clock.now() + stallLimit, signal);

    if (abortSignal.aborted) run.abandon();
    else if (!ended.aborted) run.timeOut(stallLimit);
  }
}
