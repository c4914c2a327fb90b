/** Progress output for an exploration: a line updated in place on a terminal, otherwise a line every few seconds. */
import type { ExplorationResult } from '../../../campaign/explore.ts';
import { computeThroughput } from '../../../campaign/report/report.ts';
import type { WaitListener } from '../../../campaign/waiting.ts';
import { statusLine, type StatusOptions, type StatusOutput } from '../../../../platform/text/status-line.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';

export interface ExploreProgress extends WaitListener {
  /**
   * Updates the progress line. `explorationResult` is undefined until the first seed finishes; `extraText` is appended to the line.
   */
  update(explorationResult: ExplorationResult | undefined, extraText?: string): void;
  /** Erases the progress line. Call this before printing anything else. */
  clear(): void;
}

const LOG_EVERY_MS = 5000;

export interface ProgressOptions extends Pick<StatusOptions, 'overwritesLine' | 'now'> {
  /** Wall-clock ms that the campaign ran before it was resumed. */
  readonly earlierElapsedMs?: number;
}

export function createExploreProgress(
  terminal: StatusOutput,
  { earlierElapsedMs = 0, ...options }: ProgressOptions = {},
): ExploreProgress {
  const status = statusLine(terminal, { ...options, logEveryMs: LOG_EVERY_MS });
  return {
    update: (explored, extraText) =>
      status.show((elapsed) => {
        if (explored === undefined)
          return `0 seeds · ${extraText ?? `waiting for the first result (${Math.round(elapsed / 1000)} s)`}`;
        const progressSummary = progressText(explored, earlierElapsedMs + elapsed);
        return extraText === undefined ? progressSummary : `${progressSummary} · ${extraText}`;
      }),
    onWait: (activity) => (activity === undefined ? status.clear() : status.show(() => activity)),
    clear: status.clear,
  };
}

/** `elapsed` is in wall-clock ms. */
function progressText({ tally, coverage }: ExplorationResult, elapsed: number): string {
  const { seedsPerSecond, virtualPerWall } = computeThroughput(tally, elapsed);
  const { seeds, invalid, unknown, crashed, hung, known = 0 } = tally;
  const parts = [
    plural(seeds, 'seed'),
    seedsPerSecond > 0 && seedsPerSecond < 1
      ? `${(60 * seedsPerSecond).toFixed(1)}/min`
      : `${seedsPerSecond.toFixed(seedsPerSecond < 10 ? 1 : 0)}/s`,
    `${virtualPerWall < 10 ? virtualPerWall.toFixed(1) : formatWithCommas(Math.round(virtualPerWall))} virtual s/s`,
    plural(invalid, 'violation'),
    ...(known > 0 ? [`${formatWithCommas(known)} known`] : []),
    `${formatWithCommas(unknown)} unknown`,
    ...(crashed > 0 ? [`${formatWithCommas(crashed)} crashed`] : []),
    ...(hung > 0 ? [`${formatWithCommas(hung)} hung`] : []),
    // Omit the count if no mark was reached, as on real processes, whose nodes do not report marks.
    ...(coverage.reachedCount > 0 ? [`marks ${coverage.reachedCount}/${coverage.size}`] : []),
  ];
  return parts.join(' · ');
}
