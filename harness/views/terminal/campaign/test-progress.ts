/** Shows the progress of `exec` or `go-test`. */
import { statusLine, type StatusOutput } from '../../../../platform/text/status-line.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import type { TestListener } from '../../../campaign/tests/test-campaign.ts';
import { shrinkProgressText } from '../seed-lines.ts';
import { rerunLines } from './earlier-lines.ts';
import { roughDuration } from './test-lines.ts';

const LOG_EVERY_MS = 10_000;

/** `duration` is the campaign's time limit, in ms. */
export function createTestProgress(
  terminal: StatusOutput,
  write: (line: string) => void,
  { unit, duration = Infinity }: { readonly unit: 'seed' | 'run'; readonly duration?: number | undefined },
): TestListener {
  const status = statusLine(terminal, { logEveryMs: LOG_EVERY_MS });
  const onNote = (line: string): void => {
    status.clear();
    write(line);
  };
  return {
    clear: status.clear,
    onNote,
    onExamining: (name, holds, runs) => status.show(() => shrinkProgressText(name, holds, runs)),
    onRerun: (findings) => rerunLines(findings).forEach(onNote),
    onProgress({ seeds, omitted = 0, invalid, unknown }, { total, replayed }, workerStatus) {
      // A single run may print its output as it appears, which a status line would garble.
      if (total <= 1 && workerStatus === undefined) return;
      status.show((elapsedMs) => {
        const done = seeds + omitted;
        const forSeeds = seeds > replayed ? (elapsedMs / (seeds - replayed)) * (total - done) : Infinity;
        const leftMs = Math.min(forSeeds, Math.max(0, duration - elapsedMs));
        return [
          total === Infinity ? plural(done, unit) : `${formatWithCommas(done)} of ${plural(total, unit)}`,
          `${formatWithCommas(invalid)} failed`,
          ...(unknown > 0 ? [`${formatWithCommas(unknown)} unknown`] : []),
          ...(leftMs < Infinity ? [`about ${roughDuration(leftMs)} left`] : []),
          ...(workerStatus === undefined ? [] : [workerStatus]),
        ].join(' · ');
      });
    },
  };
}
