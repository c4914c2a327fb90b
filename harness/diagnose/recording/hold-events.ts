/** The holds of a run, as events for `why`. */
import { holdText, type HeldThread } from '../../../tracer/index.ts';
import type { WhyEvent } from '../../store/why.ts';

export function holdEvents(
  heldThreads: readonly HeldThread[],
  from: number,
  to: number,
): readonly WhyEvent[] {
  return heldThreads
    .filter(({ time }) => time >= from && time <= to)
    .map((one) => ({ at: one.time, kind: 'hold', text: holdText(one) }));
}
