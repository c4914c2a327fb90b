/** Rewrites the paths in the report of a campaign. */
import type { FailureGroup } from './failures.ts';
import type { CampaignReport } from './report.ts';

/** `place` maps the path of a failing seed's plan, or of a recorded run's folder, to its new path. */
export function relocateReport(report: CampaignReport, place: (path: string) => string): CampaignReport {
  const moved = (group: FailureGroup): FailureGroup => ({
    ...group,
    failures: group.failures.map((failure) => ({
      ...failure,
      ...(failure.plan !== undefined && { plan: place(failure.plan) }),
      ...(failure.output !== undefined && { output: place(failure.output) }),
      ...(failure.folder !== undefined && { folder: place(failure.folder) }),
    })),
  });
  return {
    ...report,
    ...(report.code && { code: { ...report.code, folder: place(report.code.folder) } }),
    unknowns: report.unknowns.map(moved),
    failures: report.failures.map(moved),
    known: report.known?.map(moved),
    recorded: report.recorded.map((run) => ({ ...run, folder: place(run.folder) })),
  };
}
