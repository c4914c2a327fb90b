/** Executes the seeds of a simulation on this machine. The thread that ran them also records and shrinks their failures. */
import { resolve } from 'node:path';
import { describeBusyPlace } from '../../../platform/node/busy-stack.ts';
import { abortAfterGrace, GRACE_MS } from '../../../platform/node/grace.ts';
import { FINDING_SHRINK_LIMITS } from '../../diagnose/shrink/limits.ts';
import type { RunOutcome } from '../../run/plan/run.ts';
import { localExecutor } from '../executor.ts';
import { withReducedPlanRetry } from '../workers/omissions.ts';
import { isOutOfMemory, type TaskEnd } from '../workers/task-thread.ts';
import { createSeedThreadPool, THREAD_MEMORY_BYTES } from '../workers/threads.ts';
import type { PlanExecutor, ShrinkRun } from './executor.ts';
import type { Exploration, ExplorationListener, ExplorationSettings } from './exploration.ts';

export function threadExecutor(
  { plan, space, limit, seeds, knownSignatures }: Exploration,
  { jobs, out: resultsFolder, verbose }: ExplorationSettings,
  listener: ExplorationListener,
  shouldShrink: boolean,
): PlanExecutor {
  const time = space.mayStretch === true ? plan.time : undefined;
  const pool = createSeedThreadPool({ threads: jobs, limit, memory: THREAD_MEMORY_BYTES, seeds, time });
  // Naming the user's lines is slow, so it is left to the run that will be shown.
  const namesLines = !shouldShrink || verbose === true;
  const withoutLines = new Map<string, RunOutcome>();
  /** After an interruption, a task has time to save what it has. */
  const until = (interruption: AbortSignal) => ({
    interruption,
    signal: abortAfterGrace(interruption, 2 * GRACE_MS),
  });

  const record: PlanExecutor['record'] = async (failing, planFile, signal) => {
    const run = resultOf(
      await pool.perform('record', { plan: failing, planFile, resultsFolder, namesLines }, until(signal)),
    );
    if (run !== undefined && !namesLines) withoutLines.set(resolve(run.folder), run);
    return run;
  };

  const shrink: ShrinkRun = async (folder, signature, signal, tolerated) => {
    listener.onNote(`shrinking, for at most ${FINDING_SHRINK_LIMITS.budget.thread / 1000} s …`);
    const known =
      plan.expectedFindings === undefined && tolerated
        ? new Set([...knownSignatures, ...tolerated])
        : undefined;
    const shrunk = resultOf(
      await pool.perform('shrink', { folder, signature, resultsFolder, known }, until(signal)),
    );
    if (shrunk !== undefined) {
      listener.onShrunk(shrunk, shrunk.plan, shrunk.original);
      return true;
    }

    const run = signal.aborted ? undefined : withoutLines.get(folder);
    const named = run && resultOf(await pool.perform('nameLines', run, until(signal)));
    if (named !== undefined) listener.onRecorded(named);
    return false;
  };

  function resultOf<Result>(end: TaskEnd<Result>): Result | undefined {
    if (end.kind === 'done') return end.result;
    if (end.kind === 'aborted') return undefined;
    if (end.kind === 'hung') {
      const place = describeBusyPlace(end.stack);
      listener.onNote(
        `gave up, because a run took over ${limit / 1000} s${place === undefined ? '' : `, in ${place}`}`,
      );
    } else if (isOutOfMemory(end.error)) listener.onNote('gave up, because a run exhausted the heap');
    else throw end.error;
    return undefined;
  }

  return {
    // A simulated seed leaves no folder to discard.
    ...localExecutor({ run: withReducedPlanRetry(pool.run, () => {}) }, jobs),
    record,
    shrink: shouldShrink ? shrink : undefined,
    status: pool.slowSeed,
    close: () => pool.close(),
  };
}
