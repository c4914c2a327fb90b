/** Lets `why` examine a run of a cluster that fails in the same way for less: the failing round alone, and from a copy of the cluster. */
import { formatPath } from '../../../platform/text/paths.ts';
import { statusLine } from '../../../platform/text/status-line.ts';
import { failingRoundPlans, isCopyWorthwhile } from '../../diagnose/recording/cheaper-plans.ts';
import type { AnyRecording } from '../../diagnose/recording/open.ts';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import type { Plan } from '../../plan/index.ts';
import { readTrialRun } from '../../run/plan/trial/recorded.ts';
import { resultsFolderOfRun } from '../../store/run-folder.ts';
import { stderr } from '../output.ts';
import type { SeedOfTestAlone } from './failed-test-alone.ts';

/** Any change gives another schedule, so each plan gets this many. */
const TRIES = 3;
const SHARE_OF_BUDGET = 1 / 2;

/** Resolves with a run to examine instead of the recording, if there is one. `budget` is in ms. */
export async function findCheaperRun(
  recording: AnyRecording,
  finding: Finding,
  budget: number,
  signal: AbortSignal,
): Promise<SeedOfTestAlone | undefined> {
  if (recording.kind !== 'plan' || recording.verdict === undefined || recording.summary === undefined)
    return undefined;
  const { plan, catalogue, folder, verdict } = recording;
  const start = performance.now();
  const status = statusLine(stderr);
  const out = resultsFolderOfRun(folder, plan.name);
  const record = (candidate: Plan): ReturnType<typeof recording.record> => {
    status.show(() => 'looking for a cheaper run that fails in the same way');
    return recording.record(candidate, { signal, out, purpose: 'nearby' }).finally(status.clear);
  };

  const run = readTrialRun({ folder, verdict });
  const isCopied = await isCopyWorthwhile(plan, run, catalogue, async (trial) => {
    const rerun = await record(trial);
    rerun.discard();
    return rerun.verdict;
  });
  const shorter = failingRoundPlans(plan, run, finding);
  const candidates = isCopied ? [...shorter, plan].map((one) => ({ ...one, fromCopy: true })) : shorter;

  for (const candidate of candidates)
    for (
      let nth = 0;
      nth < TRIES && !signal.aborted && performance.now() - start < SHARE_OF_BUDGET * budget;
      nth++
    ) {
      const rerun = await record(
        nth === 0 ? candidate : { ...candidate, seeds: { ...candidate.seeds, network: nth } },
      );
      if (rerun.outcomeOf(finding) !== 'failed') {
        rerun.discard();
        continue;
      }
      const path = formatPath(rerun.folder);
      const how = [
        candidate.rounds !== plan.rounds && 'with fewer rounds',
        isCopied && 'from a copy of the prepared cluster',
      ];
      stderr.line(
        `the plan fails in the same way ${how.filter(Boolean).join(' and ')}, so this cheaper run is examined: ${path}`,
      );
      return { path, finding: signatureOf(finding), budget: Math.max(1, start + budget - performance.now()) };
    }
  return undefined;
}
