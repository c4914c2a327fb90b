/** Presents a campaign to the reporters: one test case for each finding, and one for the seeds as a whole. */
import { isExpected } from '../../judge/findings/expectation.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { failureSummaryOf } from './outcome.ts';
import {
  testCaseForFinding,
  NO_FAILURE,
  type FailureSummary,
  type RunStatus,
  type TestCase,
} from './test-case.ts';
import { readVerdict } from '../../store/read-verdict.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { formatWithCommas, plural } from '../../../platform/text/text.ts';
import { campaignResult, coverageWarnings } from '../../campaign/report/campaign-result.ts';
import { hasVerdict, type FailureGroup } from '../../campaign/report/failures.ts';
import type { CampaignReport } from '../../campaign/report/report.ts';

/** `folder` contains the campaign's report. */
export function campaignCases(report: CampaignReport, folder: string | undefined): readonly TestCase[] {
  const { plan: suite, file, failures, known = [] } = report;
  const caseOf = (group: FailureGroup, isKnown: boolean): TestCase =>
    testCaseForFinding(group, {
      file,
      suite,
      isKnown,
      seed: group.failures[0]?.seed,
      failure: isKnown ? NO_FAILURE : summarizeFailureGroup(group, report),
    });
  const fresh = failures.filter(({ checker }) => hasVerdict(checker));
  const signatures = new Set(fresh.map(signatureOf));
  return [
    campaignStatusTestCase(report, folder),
    ...fresh.map((group): TestCase => ({
      ...caseOf(group, false),
      ...(isExpected(group, report) && { status: 'met' }),
    })),
    // One variant may expect a finding that is new in another.
    ...known.filter((group) => !signatures.has(signatureOf(group))).map((group) => caseOf(group, true)),
  ];
}

/** This case fails if the campaign does not pass for a reason other than its findings. */
function campaignStatusTestCase(report: CampaignReport, folder: string | undefined): TestCase {
  const { plan, file, first, tally, elapsed, failures, unknowns, interrupted } = report;
  const { status, reason } = campaignResult(report);
  const errors = failures.filter(({ checker }) => !hasVerdict(checker));
  const runStatus: RunStatus = status.startsWith('failed')
    ? 'failed'
    : interrupted || status === 'unknown'
      ? 'unknown'
      : status === 'violated' && reason !== undefined
        ? 'violated'
        : 'met';
  const counts = `${plural(tally.seeds, 'seed')}, ${formatWithCommas(tally.unknown)} unknown`;
  const headline = [
    (interrupted ? 'interrupted' : reason) ?? errors[0]?.summary ?? counts,
    ...coverageWarnings(report),
  ].join('; ');
  const reasons = [...errors, ...unknowns].map(
    (group) => `${group.checker}: ${group.summary} (${plural(group.count, 'seed')})`,
  );
  return {
    file,
    suite: plan,
    name: `${plan}, seeds`,
    status: runStatus,
    headline,
    failure: { ...NO_FAILURE, reasons: [headline, ...reasons], folder },
    seconds: elapsed / 1000,
    seed: first,
    ops: tally.ops,
  };
}

function summarizeFailureGroup(group: FailureGroup, { tally, recorded }: CampaignReport): FailureSummary {
  const [first] = group.failures;
  const folder = recorded.find(({ seed }) => seed === first?.seed)?.folder;
  const read = folder === undefined ? undefined : readVerdict(new RunFolder(folder).verdict);
  const run =
    read !== undefined && 'verdict' in read
      ? failureSummaryOf({ verdict: read.verdict, failure: undefined, folder })
      : NO_FAILURE;
  const summary = `${group.checker}: ${group.summary}`;
  return {
    reasons: [
      `${summary} (${formatWithCommas(group.count)} of ${plural(tally.seeds, 'seed')})`,
      ...run.reasons.filter((line) => line !== summary),
    ],
    proof: run.proof,
    commands: [
      ...run.commands.slice(0, 1),
      ...(first?.plan === undefined ? [] : [`faultline run ${shellWord(first.plan)}`]),
    ],
    folder,
  };
}
