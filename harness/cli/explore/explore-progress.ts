/** Progress output for an exploration: a line updated in place on a terminal, otherwise a line every few seconds. */
import type { Explored } from '../../explore/explore.ts';
import { speedOf } from '../../explore/report.ts';
import { typeable } from '../../words/own-name.ts';
import { count, plural } from '../../words/text.ts';
import type { Output } from '../output.ts';

export interface ExploreProgress {
  /**
   * Updates the progress line. `explored` is undefined until the first seed finishes; `more` is appended to the line.
   */
  tell(explored: Explored | undefined, more?: string): void;
  /** Erases the progress line. Call this before printing anything else. */
  clear(): void;
}

const ON_TERMINAL_MS = 100;
const ELSEWHERE_MS = 5000;

export interface ProgressOptions {
  /** Whether to update a single line in place. */
  readonly live?: boolean;
  /** Wall-clock ms that the campaign ran before it was resumed. */
  readonly earlier?: number;
  readonly now?: () => number;
}

export function exploreProgress(
  output: Pick<Output, 'isTerminal' | 'line' | 'status'>,
  {
    live = output.isTerminal && !process.env['CI'],
    earlier = 0,
    now = () => performance.now(),
  }: ProgressOptions = {},
): ExploreProgress {
  const start = now();
  let last = start;
  let shown = false;
  return {
    tell(explored, more) {
      if (now() - last < (live ? ON_TERMINAL_MS : ELSEWHERE_MS)) return;
      last = now();
      const known = explored === undefined ? '0 seeds' : progressText(explored, earlier + last - start);
      const text = more === undefined ? known : `${known} · ${more}`;
      if (!live) return output.line(text);
      shown = true;
      output.status(typeable(text));
    },
    clear() {
      if (shown) output.status('');
      shown = false;
    },
  };
}

/** `elapsed` is in wall-clock ms. */
function progressText({ tally, coverage }: Explored, elapsed: number): string {
  const { seedsPerSecond, virtualPerWall } = speedOf(tally, elapsed);
  const { seeds, invalid, unknown, crashed, hung, known = 0 } = tally;
  const parts = [
    plural(seeds, 'seed'),
    seedsPerSecond > 0 && seedsPerSecond < 1
      ? `${(60 * seedsPerSecond).toFixed(1)}/min`
      : `${seedsPerSecond.toFixed(seedsPerSecond < 10 ? 1 : 0)}/s`,
    `${count(Math.round(virtualPerWall))} virtual s/s`,
    plural(invalid, 'violation'),
    ...(known > 0 ? [`${count(known)} known`] : []),
    `${count(unknown)} unknown`,
    ...(crashed > 0 ? [`${count(crashed)} crashed`] : []),
    ...(hung > 0 ? [`${count(hung)} hung`] : []),
    // Omit the count if no mark was reached, as on real processes, whose nodes do not report marks.
    ...(coverage.reached > 0 ? [`marks ${coverage.reached}/${coverage.size}`] : []),
  ];
  return parts.join(' · ');
}
