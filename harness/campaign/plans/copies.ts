/** Lets the seeds that a search wants to start from a copy do so only after a trial of that copy. */
import { rmSync } from 'node:fs';
import type { Plan } from '../../plan/index.ts';
import { whyCopyFails } from '../../run/plan/sandbox/copy-trial.ts';
import { folderOf } from '../../run/subject.ts';
import { addCost, NO_COST, type SeedCost } from '../report/cost.ts';
import type { PlanSubject } from '../outcome.ts';

/** `onRefused` gets each reason against a copy once. The time of a trial counts as the start of the seed that needed it. */
export function withCopyTrials(runner: PlanSubject, onRefused: (reason: string) => void): PlanSubject {
  /** By configuration. */
  const trials = new Map<string, Promise<boolean>>();
  const reasons = new Set<string>();

  async function isCopyUsable(plan: Plan, signal: AbortSignal): Promise<boolean> {
    const reason = await whyCopyFails(plan, async (trial) => {
      const outcome = await runner.run(trial, signal);
      const folder = folderOf(outcome);
      if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
      const isJudged = outcome.kind === 'judged' && outcome.fallback === undefined;
      return isJudged
        ? { verdict: outcome.verdict, caveats: outcome.caveats ?? [] }
        : { verdict: undefined, caveats: [] };
    });
    if (reason !== undefined && !signal.aborted && !reasons.has(reason)) onRefused(reason);
    if (reason !== undefined) reasons.add(reason);
    return reason === undefined;
  }

  return {
    async run(plan, signal) {
      if (plan.fromCopy !== true) return runner.run(plan, signal);

      const key = JSON.stringify([plan.system, plan.workload.name]);
      const begin = performance.now();
      const isUsable = await trials.getOrInsertComputed(key, () => isCopyUsable(plan, signal));
      const trialCost: SeedCost = { ...NO_COST, ms: { ...NO_COST.ms, starting: performance.now() - begin } };
      const { fromCopy: _, ...fromNothing } = plan;
      const outcome = await runner.run(isUsable ? plan : fromNothing, signal);
      if (outcome.kind !== 'judged') return outcome;
      const cost = outcome.cost && { ...outcome.cost, ...addCost(outcome.cost, trialCost) };
      return { ...outcome, ...(cost && { cost }), fromCopy: isUsable };
    },
  };
}
