/** The result of `faultline exec`, as text. */
import chalk from 'chalk';
import { formatWithCommas, formatMilliseconds, plural } from '../../../../platform/text/text.ts';
import { comparisonLines } from '../comparison-lines.ts';
import { verdictOf } from '../../../campaign/report/campaign-result.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { testFindings } from '../../../campaign/tests/test-findings.ts';
import { decisiveSeeds, type SeedResult } from '../../../campaign/tests/examine-command.ts';
import { findingLines } from './exec-finding-lines.ts';
import { caveatLines, seedList } from './test-lines.ts';

export const MAX_LISTED_SEEDS = 30;

export function perSeedLines(results: readonly SeedResult[], report: CampaignReport): readonly string[] {
  return results.flatMap((run) => {
    const { seed, reason, virtualMs, steps, comparisonWithEarlier } = run;
    const facts = `${formatMilliseconds(virtualMs)} of virtual time, ${plural(steps, 'step')}`;
    return [
      '',
      `${verdictHeading(report)} seed ${seed} · ${reason} · ${facts}`,
      ...(comparisonWithEarlier === undefined
        ? []
        : comparisonLines(comparisonWithEarlier, "this seed's last failure")),
      ...findingLines(
        testFindings(report).filter(({ isKnown }) => !isKnown),
        false,
      ),
      ...caveatLines(report),
    ];
  });
}

/** `count` is the number of seeds, each of which has many runs in a suite. */
export function campaignLines(
  results: readonly SeedResult[],
  report: CampaignReport,
  count: number,
): readonly string[] {
  const { virtual: virtualMs, unknown, skipped = 0 } = report.tally;
  const untested = report.tests?.searched === undefined ? unknown + skipped : 0;
  const times = `${formatMilliseconds(virtualMs)} of virtual time in ${formatMilliseconds(report.elapsed)}`;
  const decisive = [...new Set(decisiveSeeds(results, report).map(({ seed }) => seed))];
  const share = (part: number): string => `${formatWithCommas(part)} of ${plural(count, 'seed')}`;
  const heading = verdictHeading(report);
  const caveats = caveatLines(report);
  return decisive.length === 0
    ? [
        ...caveats,
        `${heading} ${untested === 0 ? plural(count, 'seed') : share(count - untested)} · ${times}`,
      ]
    : [
        '',
        `${heading} ${share(decisive.length)}: ${seedList(decisive, MAX_LISTED_SEEDS)} · ${times}`,
        ...caveats,
      ];
}

/** A test suite may crash a thread or a child process on purpose, so a crash in a passing seed is only mentioned. */
export function crashNotes(results: readonly SeedResult[]): readonly string[] {
  const crashed = results.filter(({ ignoredCrashes }) => ignoredCrashes !== undefined);
  const [first] = crashed;
  if (first === undefined) return [];
  return [
    `${plural(new Set(crashed.map(({ seed }) => seed)).size, 'seed')} exited with 0 but printed a crash, which --fail-on-crash makes a finding. Seed ${first.seed}: ${first.ignoredCrashes![0]}`,
  ];
}

export function skipNotes(results: readonly SeedResult[]): readonly string[] {
  const counts = results
    .filter(({ selection }) => selection === undefined)
    .map(({ skippedTests = 0 }) => skippedTests)
    .filter((number) => number > 0);
  if (counts.length === 0) return [];
  const maxCount = counts.reduce((one, other) => Math.max(one, other));
  const tests = `${counts.every((number) => number === maxCount) ? '' : 'up to '}${plural(maxCount, 'test')}`;
  return [`The runner skipped ${tests} in ${plural(counts.length, 'seed')}.`];
}

export function verdictHeading(report: CampaignReport): string {
  const verdict = verdictOf(report);
  if (verdict === 'invalid') return chalk.red('FAILED');
  return report.interrupted
    ? chalk.yellow('INTERRUPTED')
    : verdict === 'valid' && report.missingShards === undefined
      ? chalk.green('PASSED')
      : chalk.yellow('UNKNOWN');
}
