/** Draws the periods without faults, in which a system can show that it makes progress. Every seed with dense faults ends with one. */
import type { NemesisEntry } from '../../../nemesis/faults/index.ts';
import { randomStream, type Random } from '../../../nemesis/random.ts';
import { clamp, pick, roundToThreeDigits } from '../../plan/faults/draw.ts';
import type { FaultSpace, RunDimensions } from '../../plan/faults/drawing.ts';
import type { CalmKind, Plan } from '../../plan/plan.ts';
import { entry, once, type Fields } from './scenarios/scene.ts';

/** The end of the workload has no faults, so that operations can succeed: a share of its time, within limits in ms. */
const CALM_PERIOD = { share: 0.125, least: 2000, most: 4000, shareOfShortRun: 0.25 } as const;
const LAST_KINDS = ['idle', 'idle', 'loaded'] as const;
/** A fault is long if it lasts at least this share of the faults' time. */
const LONG_FAULT_SHARE = 1 / 3;

interface CalmScene extends RunDimensions {
  readonly nemesis: readonly NemesisEntry[];
  readonly calmShares: readonly number[];
}

interface CalmParts extends Pick<Plan, 'calm' | 'calmPeriods'> {
  /** The faults from which the system must recover in these periods. */
  readonly precedingFaults?: readonly NemesisEntry[];
}

/** Returns the time at which the generated faults of a run end, in ms. */
export function faultEndTime(time: number): number {
  const { share, least, most, shareOfShortRun } = CALM_PERIOD;
  return roundToThreeDigits(time - Math.min(shareOfShortRun * time, clamp(share * time, least, most)));
}

/** Makes an entry end where the calm period begins, unless it would then never start. */
export function endBeforeCalmPeriod(fault: NemesisEntry, time: number): NemesisEntry {
  const { timing } = fault;
  const until = faultEndTime(time);
  if (timing.kind === 'clock' && (timing.after ?? timing.every.max) >= until) return fault;
  return { ...fault, timing: { ...timing, until } };
}

/** A calm period heals all faults. One that began during a long fault would keep the node from falling far behind. */
export function outsideLongFaults({ calmShares, nemesis, time }: CalmScene): readonly number[] {
  const longFaults = nemesis.flatMap(({ timing }) =>
    timing.kind === 'clock' &&
    timing.after !== undefined &&
    timing.for.min >= LONG_FAULT_SHARE * faultEndTime(time)
      ? { from: timing.after, to: timing.after + timing.for.max }
      : [],
  );
  return calmShares.filter(
    (share) => !longFaults.some(({ from, to }) => from <= share * time && share * time < to),
  );
}

/** The kinds of a seed's periods alternate, unless the plan chooses one. Only a type of fault that the seed has already is added. */
export function drawCalmPeriods(base: Plan, space: FaultSpace, scene: CalmScene, seed: number): CalmParts {
  const { time, calmShares } = scene;
  const random = randomStream(seed, 'explore', 'calm');
  const calm =
    space.hasRoles && space.dense?.hasCalmPeriods ? (base.calm ?? pick(LAST_KINDS, random)) : undefined;
  const last = drawLastFault(space, scene, calm === 'idle', random);
  if (calm === undefined) return { precedingFaults: last };
  if (calm === 'none' || base.calmPeriods !== undefined || calmShares.length === 0)
    return { calm, precedingFaults: last };
  const other: CalmKind = base.calm === undefined ? (calm === 'idle' ? 'loaded' : 'idle') : calm;
  const calmPeriods = calmShares.map((share, nth) => ({
    at: roundToThreeDigits(share * time),
    kind: (calmShares.length - nth) % 2 === 1 ? other : calm,
  }));
  const absences = calmPeriods
    .filter(({ kind }) => kind === 'idle')
    .flatMap(({ at }) => drawAbsence(space, scene, at, random))
    .map((fault) => endBeforeCalmPeriod(fault, time));
  return { calm, calmPeriods, precedingFaults: [...absences, ...last] };
}

/**
 * Returns the fault from which the system must recover without help. The effects of earlier faults are often repaired by chance:
 * the next write brings a node up to date, and the next restart or reset replaces a half-open connection.
 * A seed with power losses therefore ends with a silent one.
 */
function drawLastFault(space: FaultSpace, scene: CalmScene, isIdle: boolean, random: Random): NemesisEntry[] {
  const { nemesis, time } = scene;
  if (!nemesis.some(({ fault }) => fault === 'power-loss'))
    return isIdle ? drawAbsence(space, scene, time, random) : [];
  const target = space.hasRoles ? pick(['leader', 'one'], random) : 'one';
  return [entry({ fault: 'power-loss', target, silent: true, ...timingAround(time, scene) })];
}

/** Makes one node miss the last writes before `end`, if the cluster can spare it. */
function drawAbsence({ modes }: FaultSpace, scene: CalmScene, end: number, random: Random): NemesisEntry[] {
  const { nemesis, nodes } = scene;
  const absences = nemesis
    .map(({ fault }) => fault)
    .filter((fault) => ['partition', 'crash', 'shutdown'].includes(fault));
  if (nodes < 3 || absences.length === 0) return [];
  const fault = pick(absences, random);
  const shape = fault === 'partition' && { shape: 'one', mode: pick(modes, random) };
  return [entry({ fault, ...shape, target: 'one', ...timingAround(end, scene) })];
}

/** Returns the timing of one fault that starts shortly before `end` and is still active then. */
function timingAround(end: number, scene: CalmScene): Fields {
  const length = Math.min(end, (scene.time - faultEndTime(scene.time)) / 3);
  return once(scene, end - length, 2 * length);
}
