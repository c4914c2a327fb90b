/** Gives the findings of `exec --faults` the causes that their recordings name. */
import { signatureOf } from '../../judge/findings/finding.ts';
import { readCrash, type CrashRecord } from '../../store/crash.ts';
import type { FailureGroup } from '../report/failures.ts';
import type { CampaignReport } from '../report/report.ts';

export function crashOf({ failures }: FailureGroup): CrashRecord | undefined {
  const folder = failures[0]?.folder;
  return folder === undefined ? undefined : readCrash(folder);
}

/** `excerptOf` describes a record for the reporters, which may not have its folder. */
export function withCrashCauses(
  report: CampaignReport,
  excerptOf: (record: CrashRecord) => readonly string[],
): CampaignReport {
  const explain = (group: FailureGroup): FailureGroup => {
    const record = crashOf(group);
    const seeds = new Set<number>();
    const failures = group.failures.filter(({ seed }) => !seeds.has(seed) && seeds.add(seed));
    const { summary } =
      record?.findings.find((finding) => signatureOf(finding) === signatureOf(group)) ?? group;
    return {
      ...group,
      failures,
      summary,
      excerpt: record && excerptOf(record),
      cause: record?.explanation?.cause?.name,
    };
  };
  // A known finding must not take a new one with the same cause into its test case.
  return {
    ...report,
    failures: report.failures.map(explain),
    known: report.known?.map((group) => ({ ...explain(group), cause: undefined })),
  };
}
