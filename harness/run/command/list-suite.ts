/** Lists the tests of a command, so that a campaign can search them one by one. */
import { TEST_REPORT_FILE } from '../../../tracer/index.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { outputLines, readRunFile } from '../runners/read-reports.ts';
import { listTests, type Selection, type Suite } from '../runners/suite/suite.ts';
import {
  membersOf,
  testsNamed,
  withMembers,
  type ListedTest,
  type Listing,
} from '../runners/suite/test-selector.ts';
import type { ListedSuite } from './test-subject.ts';
import type { TracedRun, TracedRuns } from './traced-runs.ts';

const LISTING_CPU_MS = 30_000;
/** All shards must get the same list. */
const LISTING_SEED = 0;

/** Returns undefined for fewer than two tests. Throws `SetupError` if `skip` has the name of none. */
export async function listSuite(
  suite: Suite,
  skip: readonly string[],
  runs: TracedRuns,
  signal: AbortSignal,
): Promise<ListedSuite | undefined> {
  const { all, listingMs } = await runListing(suite, runs, signal);
  const unknown = skip.find((name) => testsNamed(name, all).length === 0);
  if (unknown !== undefined && all.length > 0) throw new SetupError(unknownSkipText(unknown, all));
  const tests = without(new Set(skip.flatMap((name) => testsNamed(name, all))), all);
  if (tests.flatMap((test) => test.parts ?? test).length < 2) return undefined;
  const { startsSlowly, except } = suite.selector;
  return { tests, listingMs: startsSlowly ? listingMs : 0, startsSlowly, canSkip: except !== undefined };
}

const unknownSkipText = (name: string, [first]: readonly ListedTest[]): string =>
  `--skip: there is no test ${name}; the first test is named ${first!.name}`;

/** For a command that is not divided, whose runner gets each name as it is. Subtests are not listed. */
export async function skipWarnings(
  suite: Suite,
  skip: readonly string[],
  runs: TracedRuns,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { all } = await runListing(suite, runs, signal);
  const isKnown = (name: string): boolean =>
    testsNamed(name, all).length > 0 || all.some((test) => name.startsWith(`${test.name}/`));
  return all.length === 0
    ? []
    : skip.filter((name) => !isKnown(name)).map((name) => unknownSkipText(name, all));
}

/** A file or function that loses a member is replaced by its other members. */
function without(skipped: ReadonlySet<ListedTest>, tests: readonly ListedTest[]): readonly ListedTest[] {
  return tests
    .filter((test) => !skipped.has(test))
    .flatMap((test) =>
      withMembers(test).some((one) => skipped.has(one)) ? without(skipped, membersOf(test)) : test,
    );
}

export async function listSelectedTests(
  suite: Suite | undefined,
  { only, skip = [] }: Selection,
  runs: TracedRuns,
  signal: AbortSignal,
): Promise<readonly ListedTest[]> {
  const all = suite === undefined ? [] : (await runListing(suite, runs, signal)).all;
  if (only === undefined) return without(new Set(skip.flatMap((name) => testsNamed(name, all))), all);
  const named = testsNamed(only, all);
  // Subtests are not listed.
  return named.length > 0 || all.length === 0 ? named : [{ name: only, isQuiet: () => false }];
}

async function runListing(
  suite: Suite,
  runs: TracedRuns,
  signal: AbortSignal,
): Promise<{ all: readonly ListedTest[]; listingMs: number }> {
  const cpuLimit = LISTING_CPU_MS + (suite.selector.startMs ?? 0);
  let listingMs = cpuLimit;
  const read = (run: TracedRun): Listing => {
    const hasExited = run.end.kind === 'exited';
    listingMs = Math.min(listingMs, run.cpuMs);
    const lines = Array.from(outputLines(run), ({ text }) => text);
    const report = readRunFile(run.folder, TEST_REPORT_FILE) ?? '';
    return { hasPassed: run.hasPassed, hasExited, lines, report, activity: run.activity! };
  };
  const all = await listTests(suite, (argv) =>
    runs.runWithHolds(argv, LISTING_SEED, undefined, signal, read, { cpuLimit, measuresActivity: true }),
  );
  return { all, listingMs };
}
