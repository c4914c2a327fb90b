/** Decides the result of a campaign from its report. The exit code, the summary and the reporters all use it. */
import { describeCaveat } from '../../../checkers/caveats.ts';
import type { Verdict } from '../../../checkers/types.ts';
import { fulfilsExpectation, isExpected } from '../../judge/findings/expectation.ts';
import { verdictOfSeeds, whyInconclusive, type SeedCounts } from '../../judge/findings/gate.ts';
import { plural } from '../../../platform/text/text.ts';
import { hasVerdict, USER_CODE_CHECKER } from './failures.ts';
import { unitOf, type CampaignReport } from './report.ts';
import { whySuiteInconclusive } from './searched-tests.ts';

export type VerdictFields = Pick<
  CampaignReport,
  | 'tally'
  | 'expect'
  | 'expectedFindings'
  | 'maxUnknown'
  | 'failures'
  | 'recorded'
  | 'tests'
  | 'mixedShards'
  | 'caveats'
>;

export interface CampaignResult {
  /** `violated`: a new finding, or none of an expected kind. `failed`: an error in Faultline or in the user's code. */
  readonly status: 'met' | 'violated' | 'unknown' | 'failed' | 'failed in user code';
  /** Why the campaign did not pass, unless its findings and errors say so themselves. */
  readonly reason?: string | undefined;
}

/** A finding takes precedence over an error, which takes precedence over an inconclusive campaign. */
export function campaignResult(report: VerdictFields): CampaignResult {
  const { tally, failures } = report;
  // A group of the user's code with a place has hung, and not crashed.
  const byUser = failures.reduce(
    (sum, group) =>
      sum + (group.checker === USER_CODE_CHECKER && group.place === undefined ? group.count : 0),
    0,
  );
  const error: CampaignResult = { status: tally.crashed > byUser ? 'failed' : 'failed in user code' };
  if (report.expect === 'invalid')
    return searchResult(report) ?? (tally.crashed > 0 ? error : { status: 'unknown' });
  const verdict = verdictOf(report);
  if (verdict === 'invalid') return { status: 'violated' };
  if (tally.crashed > 0) return error;
  if (tally.hung > 0)
    return {
      status: 'unknown',
      reason: `${plural(tally.hung, 'seed')} exceeded the time limit; see --limit`,
    };
  return verdict === 'valid' ? { status: 'met' } : { status: 'unknown', reason: inconclusiveReason(report) };
}

/** A skipped run tested nothing, so it counts neither for nor against the campaign. */
function testedSeeds({ tally }: VerdictFields): SeedCounts {
  return { ...tally, seeds: tally.seeds - (tally.skipped ?? 0) };
}

export function verdictOf(report: VerdictFields): Verdict {
  if (report.failures.some(({ checker }) => hasVerdict(checker))) return 'invalid';
  const verdict = verdictOfSeeds(testedSeeds(report), report.maxUnknown);
  return verdict === 'valid' && inconclusiveReason(report) !== undefined ? 'unknown' : verdict;
}

/** Returns why the seeds tested too little, whatever they found. */
export function inconclusiveReason(
  report: VerdictFields & { readonly interrupted?: boolean },
): string | undefined {
  if (report.mixedShards !== undefined) return report.mixedShards;
  if (report.tests?.doubt !== undefined) return report.tests.doubt;
  if (report.tests?.finalRunProblem !== undefined) return report.tests.finalRunProblem;
  if (report.tests?.states?.problem !== undefined) return report.tests.states.problem;
  const tested = testedSeeds(report);
  if (report.tests?.overdue !== undefined && (report.maxUnknown !== 1 || tested.seeds === 0))
    return report.tests.overdue;
  if (report.tests !== undefined && tested.seeds === 0 && report.interrupted !== true)
    return 'no test ran, so nothing was tested';
  return (
    whyInconclusive(tested, report.maxUnknown)?.replace(/\bseed/, unitOf(report)) ??
    whySuiteInconclusive(report.tests?.searched ?? [], report.maxUnknown) ??
    (report.maxUnknown === 1 ? undefined : report.tests?.gap) ??
    describeUnchecked(report)
  );
}

/** A report keeps such a caveat only if every seed that passed has it. */
function describeUnchecked({ caveats }: VerdictFields): string | undefined {
  const gap = caveats.find(({ stance }) => stance === 'unchecked');
  return gap && describeCaveat(gap);
}

/** The result of a plan that expects a finding. Undefined if no seed was conclusive. */
function searchResult(report: VerdictFields): CampaignResult | undefined {
  const { tally, failures, recorded } = report;
  const findings = failures.filter(({ checker }) => hasVerdict(checker));
  if (fulfilsExpectation(findings, report))
    return { status: recorded.every(({ confirmed }) => confirmed) ? 'met' : 'failed' };
  if (findings.some((finding) => !isExpected(finding, report)))
    return { status: 'violated', reason: 'a finding is not the expected one; `expect` can list signatures' };
  return tally.valid > 0 ? { status: 'violated', reason: 'no seed showed the expected finding' } : undefined;
}
