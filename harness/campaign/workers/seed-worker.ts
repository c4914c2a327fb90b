/** The tasks of a simulation thread. The default one simulates the plan of a seed, and returns only the outcome. */
import type { SourceCoverage } from './source-coverage.ts';
import { simulatesOwnCode } from '../../run/plan/source/own-code.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { PhaseClock } from '../../run/plan/phases.ts';
import { simulatedTrial } from '../../run/plan/trial/simulated.ts';
import { userErrorText } from '../../../platform/node/user-error.ts';
import type { FoundRun, ShrunkFailure } from '../../diagnose/shrink/found.ts';
import type { Plan } from '../../plan/index.ts';
import type { RunOutcome } from '../../run/plan/run.ts';
import type { TaskContext } from './task-thread.ts';
import { outcomeOf } from '../outcome.ts';
import {
  describeDifference,
  historyLines,
  unrepeated,
  type ThreadOutcome,
  type ThreadPlan,
} from './repetition.ts';

/** A thread runs its first seed of a user's system twice, and then one seed in this many, and each with a new finding. */
const REPEAT_EVERY = 100;
/** How often a thread reports that virtual time has advanced. */
const WATCH_INTERVAL_MS = 100;

const repeatedFindings = new Set<string>();
let seedCount = 0;
/** True once a seed has not repeated in this thread. */
let mayKeepState = false;
let coverage: SourceCoverage | undefined;

export default async function runSeedInThread(
  plan: ThreadPlan,
  context?: TaskContext,
): Promise<ThreadOutcome> {
  let now = (): number => 0;
  let last = 0;
  const watch = setInterval(() => last !== (last = now()) && context?.onAdvance(), WATCH_INTERVAL_MS);
  const options = { isQuick: true, onClock: (clock: () => number) => void (now = clock) };
  try {
    const isOwn = simulatesOwnCode(plan);
    if (isOwn && (plan.explore?.coverage ?? plan.system.described !== undefined))
      coverage ??= await (await import('./source-coverage.ts')).SourceCoverage.start(plan);

    const phases = new PhaseClock();
    const run = await simulatedTrial.run(plan, { ...options, onPhase: phases.enter });
    const judged = outcomeOf(run, plan.time, phases);
    if (!isOwn || judged.kind !== 'judged') return judged;
    const outcome = { ...judged, ...(coverage && { sources: await coverage.take() }) };
    if (plan.isConfirmation) return { ...outcome, lines: historyLines(run.history) };
    const signatures = outcome.findings.map(signatureOf);
    const isNew = signatures.some((signature) => !repeatedFindings.has(signature));
    if (seedCount++ % REPEAT_EVERY !== 0 && !isNew) return outcome;

    const lines = historyLines(run.history);
    const again = await simulatedTrial.run(plan, options);
    const difference = describeDifference(lines, historyLines(again.history));
    mayKeepState ||=
      difference !== undefined || outcome.caveats?.some(({ cause }) => cause === 'host-limit') === true;
    if (isNew && mayKeepState) return { ...outcome, lines };
    for (const signature of signatures) repeatedFindings.add(signature);
    return difference === undefined ? outcome : unrepeated(outcome, difference);
  } catch (error) {
    const text = userErrorText(error);
    if (text === undefined) throw error;
    return { kind: 'crashed', error: text, isUsers: true };
  } finally {
    clearInterval(watch);
  }
}

/** Runs a failing seed again, and saves its run folder. `planFile` is the seed's saved plan. */
export async function record(
  {
    plan,
    planFile,
    ...options
  }: { plan: Plan; planFile: string; resultsFolder: string; namesLines: boolean },
  { signal }: TaskContext,
): Promise<RunOutcome> {
  const { recordSeed } = await import('../plans/record.ts');
  return recordSeed(plan, planFile, { ...options, signal });
}

export async function shrink(found: FoundRun, context: TaskContext): Promise<ShrunkFailure | undefined> {
  const { shrinkFoundRun } = await import('../../diagnose/shrink/found.ts');
  return shrinkFoundRun(found, context);
}

export async function nameLines(run: RunOutcome, { signal }: TaskContext): Promise<RunOutcome> {
  return (await import('../../diagnose/shrink/found.ts')).nameSourceLines(run, signal);
}
