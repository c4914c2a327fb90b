/** Draws a dependency cycle between transactions. Each edge is labeled with the reason that one precedes the next. */
import type { Anomaly } from '../../../checkers/transactions/explain.ts';

/**
 * Returns the drawing, one string per line:
 *
 *     ┌▶ T1
 *     │   │ read x without 2 of
 *     │  T2
 *     └───┘ read y without 1 of
 */
export function cycleDrawing({ circle = [] }: Pick<Anomaly, 'circle'>): readonly string[] {
  return circle.flatMap(({ transaction, before }, at) => {
    const isLast = at === circle.length - 1;
    return [`${at === 0 ? '┌▶' : '│ '} T${transaction + 1}`, `${isLast ? '└───┘' : '│   │'} ${before}`];
  });
}
