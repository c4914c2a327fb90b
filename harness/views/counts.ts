/** Relates the counts of a run's checks to its total of operations. */
import { detailsOf } from '../../checkers/details.ts';
import { formatWithCommas } from '../../platform/text/text.ts';
import type { RunVerdict } from '../store/verdict.ts';

/** `linearizable` leaves out the operations that have neither an effect nor a result, so its summary says how many those are. */
export function checksWithTotals({ checks, ops }: Pick<RunVerdict, 'checks' | 'ops'>): RunVerdict['checks'] {
  return checks.map((check) => {
    const others =
      check.verdict === 'valid' ? ops - (detailsOf([check], 'linearizable')?.operations ?? ops) : 0;
    return others > 0
      ? { ...check, summary: `${check.summary}; ${formatWithCommas(others)} more had no effect or result` }
      : check;
  });
}
