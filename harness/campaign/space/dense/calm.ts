/** Every seed with dense faults ends with a period without faults, in which the system can show that it makes progress. */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import type { Random } from '../../../../nemesis/random.ts';
import { pick, roundToThreeDigits } from '../../../plan/faults/draw.ts';
import { formatRoundedDuration, type FaultSpace, type RunDimensions } from '../../../plan/faults/drawing.ts';
import { nemesisEntry } from '../../../plan/index.ts';

const CALM_PERIOD = { share: 0.25, most: 6000 } as const;

/** Returns the time at which the generated faults of a run end, in ms. */
export function faultEndTime(time: number): number {
  return roundToThreeDigits(time - Math.min(CALM_PERIOD.share * time, CALM_PERIOD.most));
}

/** Makes an entry end where the calm period begins, unless it would then never start. */
export function endBeforeCalmPeriod(entry: NemesisEntry, time: number): NemesisEntry {
  const { timing } = entry;
  const until = faultEndTime(time);
  if (timing.kind === 'clock' && (timing.after ?? timing.every.max) >= until) return entry;
  return { ...entry, timing: { ...timing, until } };
}

/**
 * Makes one node miss the last writes, so that it has something to catch up on in an idle period. Uses only a type of fault
 * that the seed has already, and only in a cluster that can spare a node.
 */
export function drawLastAbsence(
  entries: readonly NemesisEntry[],
  { modes }: FaultSpace,
  { nodes, time }: RunDimensions,
  random: Random,
): NemesisEntry[] {
  const types = entries
    .map(({ fault }) => fault)
    .filter((fault) => ['partition', 'crash', 'shutdown'].includes(fault));
  if (nodes < 3 || types.length === 0) return [];
  const fault = pick(types, random);
  const length = (time - faultEndTime(time)) / 4;
  return [
    nemesisEntry({
      fault,
      ...(fault === 'partition' && { shape: 'one', mode: pick(modes, random) }),
      target: 'one',
      after: formatRoundedDuration(time - length),
      for: formatRoundedDuration(2 * length),
      every: formatRoundedDuration(time),
    }),
  ];
}
