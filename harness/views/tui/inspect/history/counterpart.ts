/** Pairs the ops of a history that is read by rows. */
import type { Op } from '../../../../../history/op.ts';
import type { HistorySource } from './history-source.ts';

/** The maximum number of rows to search for the matching invocation or completion. */
export const MAX_SEARCHED_ROWS = 20_000;
const ROWS_PER_READ = 64;

/** Finds the completion of an invocation, or the invocation of a completion. */
export function findCounterpart(history: HistorySource, op: Op, at: number): Op | undefined {
  const step = op.type === 'invoke' ? 1 : -1;
  for (let distance = 0; distance < MAX_SEARCHED_ROWS; distance += ROWS_PER_READ) {
    const from = step > 0 ? at + 1 + distance : Math.max(0, at - distance - ROWS_PER_READ);
    const size = step > 0 ? ROWS_PER_READ : at - distance - from;
    if (size <= 0) return undefined;
    const rows = history.rows(from, size);
    const found = (step > 0 ? rows : [...rows].reverse()).find(
      (row) => row.kind === 'op' && row.op.process === op.process,
    );
    if (found?.kind === 'op')
      return found.op.type === 'invoke' ? (step < 0 ? found.op : undefined) : step > 0 ? found.op : undefined;
    if (rows.length < size) return undefined;
  }
  return undefined;
}
