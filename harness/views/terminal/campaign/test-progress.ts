/** Shows the progress of `exec` or `go-test`. */
import { statusLine, type StatusOutput } from '../../../../platform/text/status-line.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import { TIME_IS_UP } from '../../../campaign/life-cycle.ts';
import type { TestListener } from '../../../campaign/tests/test-settings.ts';
import { isolationProgressText, shrinkProgressText } from '../seed-lines.ts';
import { rerunLines } from './earlier-lines.ts';
import { roughDuration } from './test-lines.ts';
import { TimeLeft } from './time-left.ts';

const LOG_EVERY_MS = 5000;

interface TestProgressOptions {
  readonly unit: 'seed' | 'run' | 'state';
  /** The campaign's time limit, in ms. */
  readonly duration?: number | undefined;
  /** A single run prints its output as it appears, which a status line would garble. */
  readonly isSingleSeed?: boolean | undefined;
}

export function createTestProgress(
  terminal: StatusOutput,
  write: (line: string) => void,
  { unit, duration = Infinity, isSingleSeed = false }: TestProgressOptions,
): TestListener {
  const status = statusLine(terminal, { logEveryMs: LOG_EVERY_MS });
  const start = performance.now();
  const timeLeft = new TimeLeft();
  let lastRun = { count: 0, at: 0 };
  const onNote = (line: string): void => {
    status.clear();
    write(line);
  };
  /** The latest step of the examination, which says more than the activity that contains it. */
  let step: string | undefined;
  let hasTimeRunOut = false;
  const showStep = (text: string): void => {
    step = text;
    status.show(() => (hasTimeRunOut ? `${TIME_IS_UP} · ${text}` : text));
  };
  const clear = (): void => {
    step = undefined;
    status.clear();
  };
  return {
    clear,
    onNote,
    onWait(activity) {
      if (activity === undefined) clear();
      else if (step !== undefined) showStep(step);
      else if (!isSingleSeed) status.show(() => activity);
    },
    onExamining: (name, holds, runs) => showStep(shrinkProgressText(name, holds, runs)),
    onIsolating: (test, runs) => showStep(isolationProgressText(test, runs)),
    onRerun: (findings) => rerunLines(findings).forEach(onNote),
    onProgress({ tally, total, replayed, suite, examinedSeed, workerStatus, isTimeUp }) {
      hasTimeRunOut = isTimeUp;
      const { seeds: runs, omitted = 0, invalid, unknown } = tally;
      if (runs !== lastRun.count) lastRun = { count: runs, at: performance.now() - start };
      if (isSingleSeed) return;
      status.show((elapsedMs) => {
        const { seeds: done, share } = suite?.progress ?? {
          seeds: runs + omitted,
          share: runs / (total - omitted),
        };
        // The runs from a journal took no time.
        const ownShare =
          share !== undefined && runs > replayed ? (runs - replayed) / (runs / share - replayed) : undefined;
        const leftMs = Math.min(
          timeLeft.estimate(ownShare, lastRun.at, elapsedMs),
          Math.max(0, duration - elapsedMs),
        );
        return [
          total === Infinity ? plural(done, unit) : `${formatWithCommas(done)} of ${plural(total, unit)}`,
          ...(suite !== undefined && runs !== done ? [plural(runs, 'run')] : []),
          `${formatWithCommas(invalid)} failed`,
          ...(unknown > 0 ? [`${formatWithCommas(unknown)} unknown`] : []),
          // Proving that a timer causes a failure takes dozens of extra runs, so no remaining time is shown meanwhile.
          ...(examinedSeed === undefined ? [] : [`testing whether a timer makes seed ${examinedSeed} fail`]),
          ...(isTimeUp ? [TIME_IS_UP, 'waiting for the runs that have begun'] : []),
          ...(leftMs < Infinity && examinedSeed === undefined && !isTimeUp
            ? [`about ${roughDuration(leftMs)} left`]
            : []),
          ...(workerStatus === undefined ? [] : [workerStatus]),
        ].join(' · ');
      });
    },
  };
}
