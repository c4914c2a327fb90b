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
 * Returns the fault from which the system must recover without help. The effects of earlier faults are often repaired by chance:
 * the next write brings a node up to date, and the next restart or reset replaces a half-open connection.
 *
 * A seed with power losses ends with a silent one. Otherwise, before an idle period, one node misses the last writes if the
 * cluster can spare it. Only a type of fault that the seed has already is used.
 */
export function drawLastFault(
  entries: readonly NemesisEntry[],
  { modes, program }: FaultSpace,
  { nodes, time, isIdle }: RunDimensions & { readonly isIdle: boolean },
  random: Random,
): NemesisEntry[] {
  const length = (time - faultEndTime(time)) / 4;
  const timing = {
    after: formatRoundedDuration(time - length),
    for: formatRoundedDuration(2 * length),
    every: formatRoundedDuration(time),
  };
  const types = entries.map(({ fault }) => fault);
  if (nodes > 1 && types.includes('power-loss')) {
    const target = program?.hasRoles === true ? pick(['leader', 'one'], random) : 'one';
    return [nemesisEntry({ fault: 'power-loss', target, silent: true, ...timing })];
  }
  const absences = types.filter((fault) => ['partition', 'crash', 'shutdown'].includes(fault));
  if (!isIdle || nodes < 3 || absences.length === 0) return [];
  const fault = pick(absences, random);
  const shape = fault === 'partition' && { shape: 'one', mode: pick(modes, random) };
  return [nemesisEntry({ fault, ...shape, target: 'one', ...timing })];
}
