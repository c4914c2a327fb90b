/** The result of `faultline exec`, as text. */
import chalk from 'chalk';
import { quotedSignature } from '../../../judge/findings/finding.ts';
import type { CommandRun } from '../../../run/command/command-engine.ts';
import { lastLines } from '../../../run/command/output-file.ts';
import type { RunCategory } from '../../../run/command/seed-loop.ts';
import {
  formatWithCommas,
  elideMiddle,
  elidedSummary,
  formatMilliseconds,
  plural,
} from '../../../../platform/text/text.ts';
import { comparisonLines } from '../../../views/terminal/comparison-lines.ts';
import type { Campaign } from '../../shared/seed-campaign.ts';
import { caveatLines, findingText, seedList, type TestSubject } from '../../shared/seed-verdict.ts';

export interface SeedResult extends CommandRun {
  readonly result: RunCategory;
}

export const MAX_LISTED_SEEDS = 30;
const MAX_LISTED_FINDINGS = 10;
const SHOWN_LINES = 15;

/** Returns the seeds that keep the campaign from passing. `results` is in order of seeds, here and below. */
export function decisiveSeeds(
  results: readonly SeedResult[],
  { verdict }: Campaign<CommandRun>,
): readonly SeedResult[] {
  return verdict === 'valid'
    ? []
    : results.filter(({ result }) =>
        verdict === 'invalid' ? result === 'failed' : result === 'unknown' || result === 'skipped',
      );
}

export function perSeedLines(
  results: readonly SeedResult[],
  campaign: Campaign<CommandRun>,
  subject: TestSubject,
): readonly string[] {
  return results.flatMap((run) => {
    const { seed, reason, virtualMs, steps, comparisonWithEarlier } = run;
    const facts = `${formatMilliseconds(virtualMs)} of virtual time, ${plural(steps, 'step')}`;
    return [
      '',
      `${verdictHeading(campaign)} seed ${seed} · ${reason} · ${facts}`,
      ...(comparisonWithEarlier === undefined
        ? []
        : comparisonLines(comparisonWithEarlier, "this seed's last failure")),
      ...findingLines(campaign),
      ...caveatLines(campaign, subject),
    ];
  });
}

export function campaignLines(
  results: readonly SeedResult[],
  campaign: Campaign<CommandRun>,
  subject: TestSubject,
): readonly string[] {
  const { runs, virtualMs, elapsedMs } = campaign;
  const untested = campaign.unknown + campaign.skipped;
  const times = `${formatMilliseconds(virtualMs)} of virtual time in ${formatMilliseconds(elapsedMs)}`;
  const shownResults = decisiveSeeds(results, campaign);
  const [first] = shownResults;
  if (first === undefined) {
    const seeds =
      untested === 0
        ? plural(runs, 'seed')
        : `${formatWithCommas(runs - untested)} of ${plural(runs, 'seed')}`;
    return [...caveatLines(campaign, subject), `${verdictHeading(campaign)} ${seeds} · ${times}`];
  }
  const seeds = seedList(
    shownResults.map(({ seed }) => seed),
    MAX_LISTED_SEEDS,
  );
  return [
    '',
    `${verdictHeading(campaign)} ${formatWithCommas(shownResults.length)} of ${plural(runs, 'seed')}: ${seeds} · ${times}`,
    ...findingLines(campaign),
    ...caveatLines(campaign, subject),
    `seed ${first.seed}: ${first.reason}`,
    ...lastLines(first.output!, SHOWN_LINES).map(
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

function verdictHeading({ verdict, wasInterrupted }: Campaign<CommandRun>): string {
  if (verdict === 'invalid') return chalk.red('FAILED');
  return wasInterrupted
    ? chalk.yellow('INTERRUPTED')
    : verdict === 'valid'
      ? chalk.green('PASSED')
      : chalk.yellow('UNKNOWN');
}

function findingLines({ groups, total }: Campaign<CommandRun>): readonly string[] {
  const found = groups.filter(({ isKnown }) => !isKnown);
  const omittedCount = found.length - MAX_LISTED_FINDINGS;
  return [
    ...found
      .slice(0, MAX_LISTED_FINDINGS)
      .flatMap(({ finding, seeds }) => [
        `${chalk.red('✗')} ${elidedSummary(findingText(finding))}`,
        ...(total === 1 ? [] : [`    ${plural(seeds.length, 'seed')}: ${seedList(seeds, 8)}`]),
        `    signature: ${quotedSignature(finding)}`,
      ]),
    ...(omittedCount > 0 ? [`and ${plural(omittedCount, 'more finding')}; --json lists all`] : []),
  ];
}
