/** The result of `faultline go-test`, as JSON and as text. */
import type { Verdict } from '../../../../checkers/types.ts';
import { elideMiddle, formatWithCommas, plural } from '../../../../platform/text/text.ts';
import { verdictOf } from '../../../campaign/report/campaign-result.ts';
import type { CampaignReport, EarlierFinding } from '../../../campaign/report/report.ts';
import {
  listedFindings,
  seedsOf,
  testFindings,
  type ListedFinding,
} from '../../../campaign/tests/test-findings.ts';
import type { TestCase } from '../../../run/command/engine.ts';
import { isReproduced, type ExaminedFailure } from '../../../diagnose/replay/confirm.ts';
import type { ShrunkSeed } from '../../../diagnose/shrink/seed-holds.ts';
import type { GoEngine, SkippedTest } from '../../../run/go/engine.ts';
import type { Failure } from '../../../run/go/failure.ts';
import type { Recurrence } from '../../../run/go/kept-failures.ts';
import { caveatLines, findingGroupLines, verdictLine } from './test-lines.ts';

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
  readonly cause: ExaminedFailure['cause'];
}

export interface Summary {
  readonly package: string;
  readonly engine: GoEngine['name'];
  readonly verdict: Verdict;
  readonly tests: readonly string[];
  readonly firstSeed: number;
  /** The number of seeds that were asked for, or that ran if only time limited them. */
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
  /** The folder of the campaign. */
  readonly campaign: string | undefined;
  /** Present with `--from`. */
  readonly earlierFindings: readonly EarlierFinding[] | undefined;
}

type RunFields = 'engine' | 'tests' | 'seeds' | 'skippedTests' | 'leftOut' | 'earlierFailures' | 'campaign';

/** `examined` has the first run of each new finding, by its folder. */
export function summaryOf(
  report: CampaignReport,
  fields: Pick<Summary, RunFields>,
  examined: ReadonlyMap<string, ExaminedFailure>,
): Summary {
  const { tally } = report;
  const failures = testFindings(report)
    .filter(({ isKnown }) => !isKnown)
    .map((group) => ({
      test: group.test ?? '',
      ...(group.subtest !== undefined && { subtest: group.subtest }),
      message: group.summary,
      ...(group.place !== undefined && { place: group.place }),
      seeds: seedsOf(group),
      output: group.failures[0]!.output!,
      repeat: group.repeat!,
      folder: group.failures[0]!.folder!,
      reproduced: isReproduced(examined.get(group.failures[0]!.folder!)),
      shrunk: examined.get(group.failures[0]!.folder!)?.shrunk,
      cause: examined.get(group.failures[0]!.folder!)?.cause,
    }));
  return {
    package: report.file,
    verdict: verdictOf(report),
    firstSeed: report.first,
    runs: tally.seeds,
    passed: tally.valid,
    failed: tally.invalid,
    unknown: tally.unknown,
    skipped: tally.omitted ?? 0,
    interrupted: report.interrupted,
    virtualMs: Math.round(tally.virtual),
    elapsedMs: report.elapsed,
    findings: listedFindings(report),
    failures,
    earlierFindings: report.earlier?.findings,
    ...fields,
  };
}

const SHOWN_SKIPS = 10;

const RECURRENCE_TEXTS: { readonly [kind in Recurrence]: string } = {
  'same schedule': 'still fails, with the same message and the same schedule',
  'same message': 'still fails with the same message',
  'other message': 'still fails, but with a different message',
  passes: 'no longer fails. The change may only have altered the schedule, so confirm a fix with many seeds',
};

export function summaryLines(
  summary: Summary,
  report: CampaignReport,
  examined: ReadonlyMap<string, ExaminedFailure>,
): readonly string[] {
  const { verdict, skipped, interrupted } = summary;
  const { notes = [], holdNotes = [] } = report.tests ?? {};
  return [
    '',
    ...testFindings(report)
      .filter(({ isKnown }) => !isKnown)
      .flatMap((group) => findingGroupLines(group, examined.get(group.failures[0]!.folder!))),
    ...recurrenceLines(summary),
    ...(skipped > 0
      ? [`Skipped ${plural(skipped, 'run')} of tests in which a goroutine never blocked.`]
      : []),
    ...caveatLines(report, [...notes, ...holdNotes]),
    verdictLine(report),
    ...(verdict === 'valid' && !interrupted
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
