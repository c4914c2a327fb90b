/** Every seed with dense faults ends with a period without faults, in which the system can show that it makes progress. */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { roundToThreeDigits } from '../../../plan/faults/draw.ts';

const CALM_PERIOD = { share: 0.25, most: 6000 } as const;

/** Returns the time at which the generated faults of a run end, in ms. */
export function faultEndTime(time: number): number {
  return roundToThreeDigits(time - Math.min(CALM_PERIOD.share * time, CALM_PERIOD.most));
}

/** Makes an entry end where the calm period begins, unless it would then never start. */
export function endBeforeCalmPeriod(entry: NemesisEntry, time: number): NemesisEntry {
  const [{ timing }, until] = [entry, faultEndTime(time)];
  if (timing.kind === 'clock' && (timing.after ?? timing.every.max) >= until) return entry;
  return { ...entry, timing: { ...timing, until } };
}
