/**
 * Ends the runs of `exec` or `go-test` that are still going when `--for` is up.
 *
 * An ordinary run is dropped, like the seeds that never started. A run is *overdue* if it has taken much longer than every
 * finished run of its test, or if it was the last attempt to finish a slow one. It may be a test that never ends, so it
 * gets a little more time, and the campaign cannot pass without it.
 */
import { formatMilliseconds } from '../../../platform/text/text.ts';
import type { TestCase } from '../../run/command/engine.ts';
import { selectionText } from '../../run/runners/suite/suite.ts';
import type { Judged, Outcome, Subject } from '../../run/subject.ts';

/** How long after the limit an ordinary run and an overdue one may end, in ms. */
const GRACE_MS = { ordinary: 2000, overdue: 10_000 } as const;
/** Once a run has finished, an overdue one gets at most this share of the limit. */
const MAX_GRACE_SHARE = 1 / 6;
const OVERDUE_FACTOR = 3;
/** `setTimeout` fires at once for a longer delay. */
const MAX_DELAY_MS = 2 ** 31 - 1;

export class TimeLimit {
  /** Describes the first overdue run that was ended. */
  overdue: string | undefined;
  readonly #duration: number;
  readonly #deadline: number;
  readonly #namesTests: boolean;
  readonly #longestByTest = new Map<string, number>();

  /** `duration` is in ms, and may be infinite. The only test of a command has the name of a program, which may be a shell. */
  constructor(duration: number, namesTests = false) {
    this.#namesTests = namesTests;
    this.#duration = duration;
    this.#deadline = performance.now() + duration;
  }

  /** Cases for which `isExempt` returns true always run to their end. */
  applyTo<Result extends Judged>(
    subject: Subject<TestCase, Result>,
    isExempt: (testCase: TestCase) => boolean,
  ): Subject<TestCase, Result> {
    if (this.#deadline + GRACE_MS.overdue - performance.now() > MAX_DELAY_MS) return subject;
    return {
      run: (testCase, signal) =>
        isExempt(testCase) ? subject.run(testCase, signal) : this.#run(subject, testCase, signal),
    };
  }

  async #run<Result extends Judged>(
    subject: Subject<TestCase, Result>,
    testCase: TestCase,
    signal: AbortSignal,
  ): Promise<Outcome<Result>> {
    const { test, seed, selection } = testCase;
    const start = performance.now();
    const elapsed = (): number => performance.now() - start;
    const stop = new AbortController();
    const afterLimit = (grace: number, action: () => void) =>
      setTimeout(action, Math.max(0, this.#deadline + grace - performance.now()));
    let isOverdue = false;
    let timer = afterLimit(GRACE_MS.ordinary, () => {
      isOverdue = this.#isOverdue(testCase, elapsed());
      if (isOverdue) timer = afterLimit(this.#overdueGrace, () => stop.abort());
      else stop.abort();
    });
    const outcome = await subject
      .run(testCase, AbortSignal.any([signal, stop.signal]))
      .finally(() => clearTimeout(timer));
    if (outcome.kind !== 'aborted')
      this.#longestByTest.set(test, Math.max(elapsed(), this.#longestByTest.get(test) ?? 0));
    else if (isOverdue && !signal.aborted)
      this.overdue ??= `seed ${seed}${this.#namesTests ? ` of ${test}` : selectionText(selection)} was still running after ${formatMilliseconds(elapsed())} when the time was up; allow more with --for`;
    return outcome;
  }

  get #overdueGrace(): number {
    return Math.min(
      GRACE_MS.overdue,
      this.#longestByTest.size === 0 ? Infinity : this.#duration * MAX_GRACE_SHARE,
    );
  }

  #isOverdue({ test, limit }: TestCase, elapsed: number): boolean {
    const longest = this.#longestByTest.get(test);
    return longest === undefined || (limit?.isFinal ?? elapsed > OVERDUE_FACTOR * longest);
  }
}
