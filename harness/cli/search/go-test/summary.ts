/** The result of `faultline go-test`, as JSON and as text. */
import chalk from 'chalk';
import type { Verdict } from '../../../../checkers/types.ts';
import { quotedSignature } from '../../../judge/findings/finding.ts';
import type { GoEngine, SkippedTest, TestRun } from '../../../run/go/engine.ts';
import type { Failure } from '../../../run/go/failure.ts';
import type { Recurrence } from '../../../run/go/kept-failures.ts';
import type { TestCase } from '../../../run/command/engine.ts';
import type { FindingGroup } from '../../../run/command/finding-groups.ts';
import { formatWithCommas, elideMiddle, plural } from '../../../../platform/text/text.ts';
import { roughDuration, type Campaign } from '../../shared/seed-campaign.ts';
import {
  caveatLines,
  findingText,
  seedList,
  type ListedFinding,
  type TestSubject,
} from '../../shared/seed-verdict.ts';
import type { ExaminedFailure } from '../../../diagnose/replay/confirm.ts';
import type { ShrunkSeed } from '../../../diagnose/shrink/seed-holds.ts';
import { formatPathArgument } from '../../../store/follow-up-commands.ts';
import { repetitionLines, shrunkHoldLines } from '../../../views/terminal/seed-lines.ts';

/** The failures of one test with the same message and place. `message`, `output` and `repeat` are of the lowest seed. */
interface FailureGroup extends Failure {
  readonly test: string;
  readonly subtest?: string;
  readonly seeds: readonly number[];
  readonly output: string;
  readonly repeat: string;
  /** The recording, and whether its seed failed again if it ran a second time. */
  readonly folder: string;
  readonly reproduced: boolean | undefined;
  /** With `--holds`, those that the failure needs. */
  readonly shrunk: ShrunkSeed | undefined;
}

export interface Summary {
  readonly package: string;
  readonly engine: GoEngine['name'];
  readonly verdict: Verdict;
  readonly tests: readonly string[];
  readonly firstSeed: number;
  readonly seeds: number;
  readonly runs: number;
  readonly passed: number;
  readonly failed: number;
  readonly unknown: number;
  /** Runs that were not started because the test hung with an earlier seed. */
  readonly skipped: number;
  /** The tests and subtests that skipped themselves. */
  readonly skippedTests: readonly (SkippedTest & { readonly runs: number })[];
  /** The files whose tests build constraints exclude. */
  readonly leftOut: readonly string[];
  readonly interrupted: boolean;
  readonly virtualMs: number;
  readonly elapsedMs: number;
  readonly findings: readonly ListedFinding[];
  /** The findings that are not known. */
  readonly failures: readonly FailureGroup[];
  /** The tests and seeds that failed before the Go code last changed, and whether each still fails. */
  readonly earlierFailures: readonly (TestCase & { readonly now: Recurrence })[];
}

const SHOWN_SEEDS = 8;
const SHOWN_SKIPS = 10;

const RECURRENCE_TEXTS: { readonly [kind in Recurrence]: string } = {
  'same schedule': 'still fails, with the same message and the same schedule',
  'same message': 'still fails with the same message',
  'other message': 'still fails, but with a different message',
  passes: 'no longer fails. The change may only have altered the schedule, so confirm a fix with many seeds',
};

export function summaryLines(
  summary: Summary,
  campaign: Campaign<TestRun>,
  subject: TestSubject,
  examined: ReadonlyMap<string, ExaminedFailure>,
): readonly string[] {
  const { verdict, omitted, wasInterrupted, virtualMs, elapsedMs, groups } = campaign;
  return [
    '',
    ...groups
      .filter(({ isKnown }) => !isKnown)
      .flatMap((group, index) =>
        formatFindingGroup(group, subject, summary.failures[index]!.folder, examined),
      ),
    ...recurrenceLines(summary),
    ...(omitted > 0
      ? [`Skipped ${plural(omitted, 'run')} of tests in which a goroutine never blocked.`]
      : []),
    ...caveatLines(campaign, subject),
    `${verdictText(campaign)}, ${roughDuration(virtualMs)} of virtual time in ${roughDuration(elapsedMs)}`,
    ...(verdict === 'valid' && !wasInterrupted
      ? ['Data races are not detected; also run "go test -race".']
      : []),
  ];
}

export function untestedNotes(skips: Summary['skippedTests'], leftOut: readonly string[]): readonly string[] {
  const omittedCount = skips.length - SHOWN_SKIPS;
  return [
    ...skips
      .slice(0, SHOWN_SKIPS)
      .map(
        ({ test, runs, reason }) => `${test} was skipped in ${plural(runs, 'run')}: ${elideMiddle(reason)}`,
      ),
    ...(omittedCount > 0 ? [`${formatWithCommas(omittedCount)} more were skipped; --json lists all`] : []),
    ...(leftOut.length > 0
      ? [`Build constraints left out the tests in ${leftOut.join(', ')}; GOFLAGS=-tags=TAG sets a build tag`]
      : []),
  ];
}

function verdictText({
  verdict,
  runs,
  passed,
  failed,
  known,
  unknown,
  skipped,
  wasInterrupted,
}: Campaign<TestRun>): string {
  const others = Object.entries({ known, unknown, skipped }).filter(([, number]) => number > 0);
  const rest =
    others.length === 0
      ? ''
      : ` (${others.map(([name, number]) => `${formatWithCommas(number)} ${name}`).join(', ')})`;
  const share = (number: number): string => `${formatWithCommas(number)} of ${plural(runs, 'run')}`;
  if (verdict === 'invalid') return `${chalk.bold.red('FAILED')}  ${share(failed)}${rest}`;
  if (wasInterrupted) return `${chalk.bold.yellow('INTERRUPTED')}  ${plural(runs, 'run')}${rest}`;
  if (verdict === 'unknown') return `${chalk.bold.yellow('UNKNOWN')}  ${plural(runs, 'run')}${rest}`;
  return `${chalk.bold.green('PASSED')}  ${passed === runs ? plural(runs, 'run') : share(passed)}${rest}`;
}

function formatFindingGroup(
  { finding, firstCase, seeds }: FindingGroup<TestRun>,
  subject: TestSubject,
  folder: string,
  examined: ReadonlyMap<string, ExaminedFailure>,
): readonly string[] {
  const failure = examined.get(folder)!;
  const details = [
    ...(failure.shrunk ? shrunkHoldLines(failure.shrunk) : []),
    ...repetitionLines(failure, `seed ${firstCase.seed}`),
  ];
  return [
    `${chalk.red('✗')} ${chalk.bold(finding.test)} failed with ${plural(seeds.length, 'seed')}: ${seedList(seeds, SHOWN_SEEDS)}`,
    `    ${findingText(finding)}`,
    `    signature: ${quotedSignature(finding)}`,
    ...details.map((line) => `    ${line}`),
    `    output: ${subject.outputOf(firstCase)}`,
    `    repeat: ${subject.rerunCommandFor(firstCase)}`,
    ...(failure.repeats === 'exactly' ? [`    explain: faultline why ${formatPathArgument(folder)}`] : []),
    '',
  ];
}

function recurrenceLines({ earlierFailures, seeds }: Summary): readonly string[] {
  if (earlierFailures.length === 0) return [];
  if (seeds === 1) {
    return earlierFailures.map(
      ({ test, seed, now }) =>
        `The code has changed since seed ${seed} failed ${test}. The seed ${RECURRENCE_TEXTS[now]}.`,
    );
  }
  const stillFailingCount = earlierFailures.filter(({ now }) => now !== 'passes').length;
  return [
    `Still failing: ${formatWithCommas(stillFailingCount)} of the ${plural(earlierFailures.length, 'run')} that failed before the code changed.`,
  ];
}
