/** Progress of `faultline go-test`: a line updated in place on a terminal, otherwise a line every few seconds. */
import type { Tally } from '../../go-test/run-seeds.ts';
import { count } from '../../words/text.ts';
import type { Output } from '../output.ts';
import { roughDuration } from './summary.ts';

const TERMINAL_INTERVAL_MS = 200;
const LOG_INTERVAL_MS = 10_000;

export interface Progress {
  /** Erases the line until its next update. Call this before printing anything else. */
  clear(): void;
  stop(): void;
}

export function showProgress(output: Output, tally: Tally, total: number): Progress {
  const isLive = output.isTerminal && !process.env['CI'];
  const started = performance.now();
  const text = (): string => {
    const { runs, skipped, failed } = tally;
    const remainingMs = ((performance.now() - started) / runs) * (total - runs - skipped);
    const estimate = runs === 0 ? '' : ` · about ${roughDuration(remainingMs)} left`;
    return `${count(runs + skipped)} of ${count(total)} runs · ${count(failed)} failed${estimate}`;
  };
  const timer = setInterval(
    () => (isLive ? output.status(text()) : output.line(text())),
    isLive ? TERMINAL_INTERVAL_MS : LOG_INTERVAL_MS,
  );
  const clear = (): void => (isLive ? output.status('') : undefined);
  return {
    clear,
    stop() {
      clearInterval(timer);
      clear();
    },
  };
}
