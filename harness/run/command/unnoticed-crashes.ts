/**
 * Judges the crashes that a command prints although it exits with 0. Tests provoke crashes on purpose, but not a failed assertion in a
 * thread or a sanitizer's report, and not in only some seeds.
 */
import { pythonException, type CrashFormat } from '../../../checkers/run/crashes/crash-formats.ts';
import type { CrashReport } from '../../../checkers/run/crashes/crash-reports.ts';

/** pytest catches the exception of a thread, and indents it as a warning. */
export const PYTEST_THREAD: CrashFormat = {
  heading: /PytestUnhandledThreadExceptionWarning: Exception in thread /,
  cause: (_, following) => pythonException(following.map((line) => line.replace(/^ {2}/, ''))),
};

/** The death of a main thread ends its process, which must then be a child whose end the test has accepted. Rust names the thread of a test after the test. */
const OTHER_THREAD =
  /Exception in thread (?!"main")|Exception ignored in thread|^#<Thread:|^thread '<unnamed>'/;
const ASSERTION = /\bAssertion(Failed)?(Error)?\b|ComparisonFailure|ExpectationNotMet|\bassertion (failed|`)/;

const SANITIZER = /\b\w+Sanitizer: |:\d+:\d+: runtime error: |^WARNING: DATA RACE/;
const REMEDY = '--fail-on-crash makes that a finding, which --known can list';

/** Returns undefined if the test may have provoked all of these crashes. */
export function doubtOfCrashes(crashes: readonly CrashReport[]): string | undefined {
  const dead = crashes.find(({ heading, text }) => OTHER_THREAD.test(heading) && ASSERTION.test(text));
  if (dead !== undefined) return `a thread died of a failed assertion (${dead.text}); ${REMEDY}`;
  const report = crashes.find(({ heading }) => SANITIZER.test(heading));
  return report && `a sanitizer reported an error (${report.text}); ${REMEDY}`;
}

interface PassedRun {
  readonly seed: number;
  readonly crashes: readonly string[];
}

/** Compares the passing runs of the same tests. It counts their crashes, because a text may have values of the seed. */
export class UnevenCrashes {
  readonly #extremes = new Map<string, { fewest: PassedRun; most: PassedRun }>();

  /** `tests` is the same for runs of the same tests. */
  add(tests: string, run: PassedRun): void {
    const extremes = this.#extremes.getOrInsert(tests, { fewest: run, most: run });
    if (run.crashes.length < extremes.fewest.crashes.length) extremes.fewest = run;
    if (run.crashes.length > extremes.most.crashes.length) extremes.most = run;
  }

  get doubt(): string | undefined {
    const uneven = this.#extremes.values().find(({ fewest, most }) => fewest !== most);
    if (uneven === undefined) return undefined;
    const { fewest, most } = uneven;
    const crash = most.crashes.find((text) => !fewest.crashes.includes(text)) ?? most.crashes.at(-1);
    return `seed ${most.seed} printed a crash that seed ${fewest.seed} did not (${crash}); ${REMEDY}`;
  }
}
