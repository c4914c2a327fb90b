/** Shows the progress and the result of shrinking holds, for `exec` and `go-test`. */
import { holdLines } from '../../../tracer/index.ts';
import type { HoldExplanation } from '../../run/command/explain-holds.ts';
import { statusLine } from '../../../platform/text/status-line.ts';
import { plural } from '../../../platform/text/text.ts';
import { stderr } from '../output.ts';

/** For how long holds are shrunk after the last seed, in ms. */
export const SHRINK_BUDGET_MS = 60_000;
const LOG_EVERY_MS = 10_000;

export function withShrinkStatus<Result>(
  name: string,
  shrink: (onProgress: (holds: number, runs: number) => void) => Promise<Result>,
): Promise<Result> {
  const status = statusLine(stderr, { logEveryMs: LOG_EVERY_MS });
  return shrink((holds, runs) =>
    status.show(() => `shrinking ${name} · ${plural(holds, 'hold')} left · ${plural(runs, 'run')}`),
  ).finally(status.clear);
}

export function shrunkHoldLines({ held, isMinimal }: HoldExplanation): readonly string[] {
  return held.length === 0 ? ['The failure needs no holds.'] : holdLines(held, isMinimal);
}
