/** Collects what a campaign's folders say about each finding, and groups the findings that share a necessary cause. */
import { hasVerdict, type FailureGroup } from '../../../campaign/report/failures.ts';
import { isExpected } from '../../../judge/findings/expectation.ts';
import { signatureOf } from '../../../judge/findings/finding.ts';
import type { Status } from '../document.ts';
import { readWhy, type WhyReport, type WhyFactor } from '../../../store/why.ts';
import { findShrunkCase, type ShrunkCase } from './shrunk-case.ts';
import { currentPathOf, type StoredCampaign } from './stored-campaign.ts';
import { readRun, type StoredRun } from './stored-run.ts';

export interface CampaignFinding {
  /** The ID of the finding's section. */
  readonly id: string;
  readonly signature: string;
  readonly group: FailureGroup;
  readonly status: Status;
  /** A recorded run that shows the finding. */
  readonly example: StoredRun | undefined;
  readonly shrunkCase: ShrunkCase | undefined;
  /** The most conclusive result of `why` for the finding, and the run that it examined. */
  readonly whyReport: WhyReport | undefined;
  readonly examinedRun: StoredRun | undefined;
}

export interface CauseGroup {
  /** The factors that every finding of the group needs. Empty for a finding that shares none. */
  readonly causes: readonly string[];
  readonly findings: readonly CampaignFinding[];
}

/** Returns the new findings, then the known ones. */
export function listCampaignFindings(campaign: StoredCampaign): readonly CampaignFinding[] {
  const { report } = campaign;
  const statusOf = (group: FailureGroup): Status => {
    if (report.known?.includes(group)) return { text: 'known', tone: 'expected' };
    return isExpected(group, report)
      ? { text: 'expected', tone: 'expected' }
      : { text: 'new', tone: 'invalid' };
  };
  const groups = [...report.failures, ...(report.known ?? [])].filter(({ checker }) => hasVerdict(checker));
  return groups.map((group, index) => {
    const signature = signatureOf(group);
    const runs = listRecordedRuns(campaign, group);
    const shrunkCase = runs.map((run) => findShrunkCase(run, group)).find((found) => found !== undefined);
    const [examined] = [...runs, ...(shrunkCase ? [shrunkCase.run] : [])]
      .map((run) => ({ run, whyReport: readWhy(run.folder.path, signature) }))
      .filter(({ whyReport }) => whyReport !== undefined)
      .sort(
        (a, b) =>
          necessaryFactors(b).length - necessaryFactors(a).length || b.whyReport!.runs - a.whyReport!.runs,
      );
    return {
      id: `finding-${index + 1}`,
      signature,
      group,
      status: statusOf(group),
      example: runs[0],
      shrunkCase,
      whyReport: examined?.whyReport,
      examinedRun: examined?.run,
    };
  });
}

/** Returns the recorded runs of a group's seeds, in the order of the seeds. */
export function listRecordedRuns(campaign: StoredCampaign, { failures }: FailureGroup): readonly StoredRun[] {
  const recorded = new Map(campaign.report.recorded.map(({ seed, folder }) => [seed, folder]));
  return failures.flatMap(
    ({ seed, folder }) => readRun(currentPathOf(campaign, recorded.get(seed) ?? folder)) ?? [],
  );
}

export function necessaryFactors({ whyReport }: Pick<CampaignFinding, 'whyReport'>): readonly WhyFactor[] {
  return whyReport?.factors.filter(({ conclusion }) => conclusion === 'necessary') ?? [];
}

/** Repeatedly takes the cause that most of the remaining findings need. Each finding is in exactly one group. */
export function groupByCause(findings: readonly CampaignFinding[]): readonly CauseGroup[] {
  const causesOf = (finding: CampaignFinding): readonly string[] => [
    ...new Set(necessaryFactors(finding).map(({ id }) => id)),
  ];
  const [members] = [...new Set(findings.flatMap(causesOf))]
    .map((cause) => findings.filter((finding) => causesOf(finding).includes(cause)))
    .sort((a, b) => b.length - a.length);
  if (members === undefined || members.length < 2)
    return findings.map((finding) => ({ causes: [], findings: [finding] }));
  const causes = causesOf(members[0]!).filter((cause) =>
    members.every((candidate) => causesOf(candidate).includes(cause)),
  );
  return [
    { causes, findings: members },
    ...groupByCause(findings.filter((candidate) => !members.includes(candidate))),
  ];
}
