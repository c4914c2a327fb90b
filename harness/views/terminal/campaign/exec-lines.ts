/** The result of `faultline exec`, as text. */
import chalk from 'chalk';
import { existsSync } from 'node:fs';
import { quotedSignature } from '../../../judge/findings/finding.ts';
import type { CommandDetails } from '../../../run/command/subject.ts';
import { lastLines } from '../../../run/command/output-file.ts';
import {
  formatWithCommas,
  elideMiddle,
  elidedSummary,
  formatMilliseconds,
  plural,
} from '../../../../platform/text/text.ts';
import { comparisonLines } from '../comparison-lines.ts';
import { verdictOf } from '../../../campaign/report/campaign-result.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { findingText, seedsOf, testFindings } from '../../../campaign/tests/test-findings.ts';
import type { Triage } from '../../../campaign/triage.ts';
import { caveatLines, seedList } from './test-lines.ts';

export interface SeedResult extends CommandDetails {
  readonly result: Triage['status'];
}

export const MAX_LISTED_SEEDS = 30;
const MAX_LISTED_FINDINGS = 10;
const SHOWN_LINES = 15;

/** Returns the seeds that keep the campaign from passing. `results` is in order of seeds, here and below. */
export function decisiveSeeds(results: readonly SeedResult[], report: CampaignReport): readonly SeedResult[] {
  const verdict = verdictOf(report);
  return verdict === 'valid'
    ? []
    : results.filter(({ result }) =>
        verdict === 'invalid' ? result === 'invalid' : result === 'unknown' || result === 'skipped',
      );
}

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
      ...findingLines(report),
      ...caveatLines(report),
    ];
  });
}

export function campaignLines(results: readonly SeedResult[], report: CampaignReport): readonly string[] {
  const { seeds: runs, virtual: virtualMs, unknown, skipped = 0 } = report.tally;
  const untested = unknown + skipped;
  const times = `${formatMilliseconds(virtualMs)} of virtual time in ${formatMilliseconds(report.elapsed)}`;
  const shownResults = decisiveSeeds(results, report);
  const [first] = shownResults;
  if (first === undefined) {
    const seeds =
      untested === 0
        ? plural(runs, 'seed')
        : `${formatWithCommas(runs - untested)} of ${plural(runs, 'seed')}`;
    return [...caveatLines(report), `${verdictHeading(report)} ${seeds} · ${times}`];
  }
  const seeds = seedList(
    shownResults.map(({ seed }) => seed),
    MAX_LISTED_SEEDS,
  );
  return [
    '',
    `${verdictHeading(report)} ${formatWithCommas(shownResults.length)} of ${plural(runs, 'seed')}: ${seeds} · ${times}`,
    ...findingLines(report),
    ...caveatLines(report),
    `seed ${first.seed}: ${first.reason}`,
    ...(existsSync(first.output!) ? lastLines(first.output!, SHOWN_LINES) : []).map(
      (line) => `  ${chalk.dim('│')} ${elideMiddle(line.replaceAll('\t', '    '))}`,
    ),
  ];
}

/** A test suite may crash a thread or a child process on purpose, so a crash in a passing seed is only mentioned. */
export function crashNotes(results: readonly SeedResult[]): readonly string[] {
  const crashed = results.filter(({ ignoredCrash }) => ignoredCrash !== undefined);
  const [first] = crashed;
  if (first === undefined) return [];
  return [
    `${plural(crashed.length, 'seed')} exited with 0 but printed a crash, which --fail-on-crash makes a finding. Seed ${first.seed}: ${first.ignoredCrash}`,
  ];
}

export function skipNotes(results: readonly SeedResult[]): readonly string[] {
  const counts = results.map(({ skippedTests = 0 }) => skippedTests).filter((number) => number > 0);
  if (counts.length === 0) return [];
  const maxCount = counts.reduce((one, other) => Math.max(one, other));
  const tests = `${counts.every((number) => number === maxCount) ? '' : 'up to '}${plural(maxCount, 'test')}`;
  return [`The runner skipped ${tests} in ${plural(counts.length, 'seed')}.`];
}

function verdictHeading(report: CampaignReport): string {
  const verdict = verdictOf(report);
  if (verdict === 'invalid') return chalk.red('FAILED');
  return report.interrupted
    ? chalk.yellow('INTERRUPTED')
    : verdict === 'valid'
      ? chalk.green('PASSED')
      : chalk.yellow('UNKNOWN');
}

function findingLines(report: CampaignReport): readonly string[] {
  const found = testFindings(report).filter(({ isKnown }) => !isKnown);
  const omittedCount = found.length - MAX_LISTED_FINDINGS;
  return [
    ...found
      .slice(0, MAX_LISTED_FINDINGS)
      .flatMap((finding) => [
        `${chalk.red('✗')} ${elidedSummary(findingText(finding))}`,
        ...(report.tests?.total === 1
          ? []
          : [`    ${plural(finding.count, 'seed')}: ${seedList(seedsOf(finding))}`]),
        `    signature: ${quotedSignature(finding)}`,
      ]),
    ...(omittedCount > 0 ? [`and ${plural(omittedCount, 'more finding')}; --json lists all`] : []),
  ];
}
