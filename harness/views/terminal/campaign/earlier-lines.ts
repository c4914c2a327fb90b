/** What a campaign prints about its folder, and about the campaign from which it started. */
import chalk from 'chalk';
import { printableLine } from '../../../../platform/text/printable.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import type { CampaignReport, EarlierFinding } from '../../../campaign/report/report.ts';

const MAX_FINDINGS = 20;
const STATUS_NAMES = { remains: 'remaining', 'not seen': 'not seen', unknown: 'not tested' };

export const RESUME_LINE = 'to continue, run the same command with --resume';

export function pageLine(folder: string): string {
  return chalk.dim(`full report:   faultline report ${printableLine(shellWord(folder))} --open`);
}

/** Says what the reruns at the start of a campaign have shown. */
export function rerunLines(findings: readonly EarlierFinding[]): readonly string[] {
  return [`reran the seeds of ${plural(findings.length, 'earlier finding')}:`, ...findingLines(findings)];
}

/** Says what the whole campaign has shown, because a later seed may have brought a finding back. */
export function earlierLines({ earlier }: CampaignReport): readonly string[] {
  if (earlier === undefined) return [];
  const { findings, parents } = earlier;
  const counts = Object.entries(STATUS_NAMES).flatMap(([status, name]) => {
    const count = findings.filter((finding) => finding.status === status).length;
    return count === 0 ? [] : `${formatWithCommas(count)} ${name}`;
  });
  return [
    ...(findings.length === 0 ? [] : [`earlier findings: ${counts.join(', ')}`]),
    ...findingLines(findings.filter(({ status }) => status !== 'not seen')),
    ...(findings.some(({ status }) => status === 'not seen')
      ? [
          chalk.dim(
            'A change may only have altered the schedule of a seed, so only many seeds confirm a fix.',
          ),
        ]
      : []),
    ...(parents.rerun === 0
      ? []
      : [
          chalk.dim(
            `${formatWithCommas(parents.kept)} of ${plural(parents.rerun, 'earlier parent')} still reached something rare`,
          ),
        ]),
  ];
}

function findingLines(findings: readonly EarlierFinding[]): readonly string[] {
  const labels = {
    remains: chalk.red('remains   '),
    'not seen': chalk.green('not seen  '),
    unknown: chalk.yellow('not tested'),
  };
  const omitted = findings.length - MAX_FINDINGS;
  return [
    ...findings
      .slice(0, MAX_FINDINGS)
      .map(({ status, signature }) => `  ${labels[status]}  ${printableLine(signature)}`),
    ...(omitted > 0 ? [`  and ${formatWithCommas(omitted)} more, in report.json`] : []),
  ];
}
