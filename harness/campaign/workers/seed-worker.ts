/** Worker thread that simulates the plan of one seed and returns only the outcome. */
import type { SourceCoverage } from './source-coverage.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import { simulatedTrial } from '../../run/plan/trial/simulated.ts';
import { userErrorText } from '../../../platform/node/user-error.ts';
import { outcomeOf } from '../outcome.ts';
import {
  describeDifference,
  historyLines,
  unrepeated,
  type ThreadOutcome,
  type ThreadPlan,
} from './repetition.ts';

/** A thread runs its first seed of a user's system twice, and then one seed in this many. */
const REPEAT_EVERY = 100;

let seedCount = 0;
let coverage: SourceCoverage | undefined;

export default async function runSeedInThread(plan: ThreadPlan): Promise<ThreadOutcome> {
  try {
    const isOwn = isSystemPath(plan.system.name);
    if (isOwn && plan.explore?.coverage === true)
      coverage ??= await (await import('./source-coverage.ts')).SourceCoverage.start(plan.system.name);

    const run = await simulatedTrial.run(plan, { isQuick: true });
    const judged = outcomeOf(run);
    if (!isOwn || judged.kind !== 'judged') return judged;
    const outcome = { ...judged, ...(coverage && { sources: await coverage.take() }) };
    if (plan.isConfirmation || outcome.findings.length > 0)
      return { ...outcome, lines: historyLines(run.history) };
    if (seedCount++ % REPEAT_EVERY !== 0) return outcome;

    const again = await simulatedTrial.run(plan, { isQuick: true });
    const difference = describeDifference(historyLines(run.history), historyLines(again.history));
    return difference === undefined ? outcome : unrepeated(outcome, difference);
  } catch (error) {
    const text = userErrorText(error);
    if (text === undefined) throw error;
    return { kind: 'crashed', error: text, isUsers: true };
  }
}
