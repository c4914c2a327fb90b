/** Shows the progress of `exec` or `go-test`. */
import { statusLine, type StatusOutput } from '../../../../platform/text/status-line.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import type { TestListener } from '../../../campaign/tests/test-settings.ts';
import { isolationProgressText, shrinkProgressText } from '../seed-lines.ts';
import { rerunLines } from './earlier-lines.ts';
import { roughDuration } from './test-lines.ts';
import { TimeLeft } from './time-left.ts';

const LOG_EVERY_MS = 10_000;

/** `duration` is the campaign's time limit, in ms. */
export function createTestProgress(
  terminal: StatusOutput,
  write: (line: string) => void,
  {
    unit,
    duration = Infinity,
  }: { readonly unit: 'seed' | 'run' | 'state'; readonly duration?: number | undefined },
): TestListener {
  const status = statusLine(terminal, { logEveryMs: LOG_EVERY_MS });
  const start = performance.now();
  const timeLeft = new TimeLeft();
  let lastRun = { count: 0, at: 0 };
  const onNote = (line: string): void => {
    status.clear();
    write(line);
  };
  return {
    clear: status.clear,
    onNote,
    onExamining: (name, holds, runs) => status.show(() => shrinkProgressText(name, holds, runs)),
    onIsolating: (test, runs) => status.show(() => isolationProgressText(test, runs)),
    onRerun: (findings) => rerunLines(findings).forEach(onNote),
    onProgress({ tally, total, replayed, suite, examinedSeed, workerStatus }) {
      const { seeds: runs, omitted = 0, invalid, unknown } = tally;
      if (runs !== lastRun.count) lastRun = { count: runs, at: performance.now() - start };
      // A single run may print its output as it appears, which a status line would garble.
      if (total <= 1 && workerStatus === undefined) return;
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
          ...(leftMs < Infinity && examinedSeed === undefined ? [`about ${roughDuration(leftMs)} left`] : []),
          ...(workerStatus === undefined ? [] : [workerStatus]),
        ].join(' · ');
      });
    },
  };
}
