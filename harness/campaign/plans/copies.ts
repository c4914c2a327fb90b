/** The copies of a prepared cluster in a campaign: a seed starts from one only after a trial, and a finding says if it needs one. */
import { rmSync } from 'node:fs';
import type { Plan } from '../../plan/index.ts';
import { whyCopyFails } from '../../run/plan/sandbox/copy-trial.ts';
import { folderOf } from '../../run/subject.ts';
import { addCost, NO_COST, type SeedCost } from '../report/cost.ts';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import type { PlanSubject, SeedOutcome } from '../outcome.ts';
import type { RecordedFailure } from '../report/report.ts';

const MAX_TESTED_FAILURES = 5;

/** `onRefused` gets each reason against a copy once. The time of a trial counts as the start of the seed that needed it. */
export function withCopyTrials(runner: PlanSubject, onRefused: (reason: string) => void): PlanSubject {
  /** By configuration. */
  const trials = new Map<string, Promise<string | undefined>>();
  const reasons = new Set<string>();

  const tryCopy = (plan: Plan, signal: AbortSignal): Promise<string | undefined> =>
    whyCopyFails(plan, async (trial) => {
      const outcome = await runAside(runner, trial, signal);
      const isJudged = outcome.kind === 'judged' && outcome.fallback === undefined;
      return isJudged
        ? { verdict: outcome.verdict, caveats: outcome.caveats ?? [] }
        : { verdict: undefined, caveats: [] };
    });

  return {
    async run(plan, signal) {
      if (plan.fromCopy !== true) return runner.run(plan, signal);

      const key = JSON.stringify([plan.system, plan.workload.name]);
      const begin = performance.now();
      const reason = await trials.getOrInsertComputed(key, () => tryCopy(plan, signal));
      const isUsable = reason === undefined;
      const trialCost: SeedCost = { ...NO_COST, ms: { ...NO_COST.ms, starting: performance.now() - begin } };
      const { fromCopy: _, ...fromNothing } = plan;
      const outcome = await runner.run(isUsable ? plan : fromNothing, signal);
      if (outcome.kind !== 'judged') return outcome;
      // A mistake in the plan fails the trial too, and the note would distract from it.
      if (!isUsable && outcome.verdict !== 'unknown' && !reasons.has(reason)) {
        reasons.add(reason);
        onRefused(reason);
      }
      const cost = outcome.cost && { ...outcome.cost, ...addCost(outcome.cost, trialCost) };
      return { ...outcome, ...(cost && { cost }), fromCopy: isUsable };
    },
  };
}

/** Runs each failure that started from a copy again from nothing: first its failing round alone, and then all of it. */
export async function withNeedOfCopy(
  failures: readonly RecordedFailure[],
  runner: PlanSubject,
  signal: AbortSignal,
): Promise<readonly RecordedFailure[]> {
  const { openRecording } = await import('../../diagnose/recording/open.ts');
  const { failingRoundPlans } = await import('../../diagnose/recording/cheaper-plans.ts');

  async function needsCopy({ folder, signature }: RecordedFailure): Promise<boolean> {
    const recording = await openRecording(folder);
    await recording.close();
    const isSought = (one: Finding): boolean => signatureOf(one) === signature;
    const finding = recording.findings.find(isSought);
    if (recording.kind !== 'plan' || recording.plan.fromCopy !== true || finding === undefined) return false;

    const { fromCopy: _, ...plan } = recording.plan;
    const run = { checks: recording.verdict?.checks ?? [], history: recording.history() };
    for (const candidate of [...failingRoundPlans(plan, run, finding).slice(0, 1), plan]) {
      const outcome = await runAside(runner, candidate, signal);
      if (outcome.kind !== 'judged' || outcome.findings.some(isSought)) return false;
    }
    return true;
  }

  const results: RecordedFailure[] = [];
  for (const failure of failures) {
    const isNeeded = results.length < MAX_TESTED_FAILURES && !signal.aborted && (await needsCopy(failure));
    results.push(isNeeded ? { ...failure, needsCopy: true } : failure);
  }
  return results;
}

/** Runs a plan that is no seed of the campaign, and removes its folder. */
async function runAside(runner: PlanSubject, plan: Plan, signal: AbortSignal): Promise<SeedOutcome> {
  // Later seeds would not record the blocks that this run has reached, and the campaign's coverage would lack them.
  const outcome = await runner.run({ ...plan, explore: { ...plan.explore, coverage: false } }, signal);
  const folder = folderOf(outcome);
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
  return outcome;
}
