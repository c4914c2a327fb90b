/** Builds the report of `exec` or `go-test`. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { elideMiddle } from '../../../platform/text/text.ts';
import type { TestCase } from '../../run/command/engine.ts';
import { excerptOf } from '../../run/command/excerpt.ts';
import type { TestSubject } from '../../run/command/test-subject.ts';
import type { CampaignResults } from '../campaign.ts';
import type { FailureGroup } from '../report/failures.ts';
import { buildReport, type CampaignReport } from '../report/report.ts';

const EXCERPT_LINES = 30;
const MAX_EXCERPT_WIDTH = 1000;
/** The parts of a report that only a plan fills. */
const PLAN_FIELDS = { expect: 'valid', steered: false, met: [], recorded: [] } as const;

type TestFields = Pick<
  CampaignReport,
  'marks' | 'maxUnknown' | 'first' | 'interrupted' | 'jobs' | 'elapsed' | 'tests' | 'earlier'
>;

export function buildTestReport(
  { spec, name, host, folder }: TestSubject,
  results: CampaignResults,
  fields: TestFields,
  rerunCommand: (testCase: TestCase) => string,
): CampaignReport {
  const plan =
    basename(folder)
      .replace(/[^\w.-]/g, '-')
      .replace(/^[^A-Za-z0-9]+/, '') || spec.command;
  const report = buildReport(results, { ...PLAN_FIELDS, plan, file: name, host, ...fields });
  const complete = (group: FailureGroup): FailureGroup => withExample(group, rerunCommand);
  return { ...report, failures: report.failures.map(complete), known: report.known?.map(complete) };
}

/** Gives a finding what a reader needs to see and repeat its first seed, even without the seed's folder. */
export function withExample(group: FailureGroup, rerunCommand: (testCase: TestCase) => string): FailureGroup {
  const { seed, selection, output } = group.failures[0]!;
  const lines = output !== undefined && existsSync(output) ? excerptOf(output, group, EXCERPT_LINES) : [];
  const excerpt = lines.map((line) => elideMiddle(line, MAX_EXCERPT_WIDTH));
  return { ...group, repeat: rerunCommand({ test: group.test ?? '', seed, selection }), excerpt };
}
