/**
 * Draws the rounds that precede the plan of a program's seed. Each is drawn like a seed, from the same scenarios, but on a time scale of
 * its own. Short rounds buy many faults, and long ones outlast the system's timeouts.
 */
import { SETTLE_MS } from '../../../checkers/run/fault-excuses.ts';
import { mayChangeMembers } from '../../../checkers/run/membership.ts';
import { FAULT_TRAITS } from '../../../history/fault-traits.ts';
import type { NemesisEntry } from '../../../nemesis/faults/index.ts';
import { randomStream, subSeed, type Random } from '../../../nemesis/random.ts';
import { isSimulator } from '../../hosts/registry.ts';
import { chance, clamp, logUniform, roundToThreeDigits } from '../../plan/faults/draw.ts';
import { MAX_ENTRIES, MAX_ROUNDS } from '../../plan/fields/fields.ts';
import type { Plan } from '../../plan/index.ts';
import type { Burst } from '../../plan/plan.ts';
import { inRound, roundAlone, withOnlyRounds, type Round } from '../../plan/rounds.ts';
import type { Candidate } from '../strategy.ts';
import { faultEndTime } from './calm.ts';
import { withinLimits } from './fault-limits.ts';
import { isProcedureEntry } from './kept-faults.ts';
import { usualPace, withNamedPowerLosses } from './scenarios/draw.ts';
import { fitsRun, type Scenario } from './scenarios/scene.ts';
import { failover } from './scenarios/timed.ts';
import type { SearchSpace } from './space.ts';
import { drawUsualVariation } from './variation.ts';

/** The least pace of a round, in ms. The largest is that of the system. */
const SHORTEST_PACE_MS = 20;
/** The check that ends a round costs as much as several short faults, so a round has time for several. */
const SHORTEST_ROUND_MS = 300;
/** So many rounds have the system's own pace, for which the scenarios are made. They take about a quarter of the time. */
const FULL_PACE_PERCENT = 5;
/** The length of a round, in its paces. */
const PACES = { min: 4, max: 10 } as const;
/** The load goes on for up to this many ms after the faults of a round, because a node may answer wrongly just as it returns. */
const TAIL_MS = 200;
/**
 * The operations of the shortest round. Without any, its faults would hit an idle system. They cost more than the faults do, so a
 * round that is four times as long gets only twice as many.
 */
const OPERATIONS = { min: 6, max: 18 } as const;
const MAX_BURST_OPERATIONS = 100;
/** With a fault after a reply, all syncs of a run are slow. So only this share of the other seeds gets one. */
const REPLY_MOMENT_PERCENT = 40;
/** A fixed time leaves this many ms to the last round, if as many remain for the others. */
const LAST_ROUND_MS = 5000;
/** A leader that is cut off still has its clients, so the round tests more than with one that is paused. */
const FAILOVER = failover('partition', 'pause', 'crash');

interface DrawnRound {
  readonly round: Round;
  readonly entries: readonly NemesisEntry[];
}

const recursWithin = ({ timing }: NemesisEntry, time: number): boolean =>
  timing.kind === 'clock'
    ? (timing.after ?? timing.every.max) + timing.every.min < time
    : timing.kind === 'always' || timing.every.min < time;

/** A procedure that the plan runs only once may be a one-way change, such as a switchover. */
export function allowsRounds({
  base,
  isProgram,
  faults,
  keptFaults = [],
  extraFaults = [],
}: SearchSpace): boolean {
  return (
    isProgram &&
    !isSimulator(base.host) &&
    faults?.dense !== undefined &&
    (base.rounds ?? base.calmPeriods ?? base.workload.operations) === undefined &&
    [...keptFaults, ...extraFaults].every(
      (entry) => !isProcedureEntry(entry) || recursWithin(entry, base.time),
    )
  );
}

/** Returns the space of the last round, if all rounds together have a fixed `length`. */
export function withRoomForRounds(space: SearchSpace, length: number): SearchSpace {
  const { configure, keptFaults = [] } = space;
  const keepsTime = length <= 2 * LAST_ROUND_MS || keptFaults.some(({ timing }) => timing.kind === 'clock');
  return {
    ...space,
    time: [keepsTime ? length : LAST_ROUND_MS],
    ...(configure && { configure: (source) => withRoomForRounds(configure(source), length) }),
  };
}

export type RoundFilter = (round: Candidate) => boolean;

/** Returns the candidate with rounds that take `time` ms in all, or unchanged if none fits. */
export function withRounds(candidate: Candidate, time: number, isWanted?: RoundFilter): Candidate {
  const { space, plan } = candidate;
  const drawn = drawRounds(candidate, time, isWanted);
  const whole = {
    ...plan,
    rounds: drawn.map(({ round }) => round),
    nemesis: withNamedPowerLosses(
      [
        ...plan.nemesis,
        ...drawn.flatMap(({ entries }, index) => entries.map((entry) => inRound(entry, index + 1))),
      ],
      space.faults!,
    ),
  };
  const isValid = (one: Plan): boolean => space.whyInvalid?.(one) === undefined;
  const numbers = drawn.map((_, index) => index + 1);
  const kept = isValid(whole) ? numbers : numbers.filter((nth) => isValid(roundAlone(whole, nth)));
  return kept.length === 0 ? candidate : { ...candidate, plan: withOnlyRounds(whole, kept) };
}

/** Returns one round of a candidate as a candidate of its own. Without `nth`, that is the last. */
export function roundOf({ space, variation, plan: whole, originSeed }: Candidate, nth?: number): Candidate {
  const plan = roundAlone(whole, nth);
  if (nth === undefined || nth > (whole.rounds?.length ?? 0))
    return { space, variation, plan, ...(originSeed !== undefined && { originSeed }) };

  const { lasting: _, calmShares: __, ...usual } = variation;
  const { rate, ops, burst } = plan.workload;
  const own = [...(space.keptFaults ?? []), ...(space.extraFaults ?? [])].map((entry) =>
    JSON.stringify(entry),
  );
  const nemesis = plan.nemesis.filter((entry) => !own.includes(JSON.stringify(entry)));
  return {
    space,
    plan,
    variation: { ...usual, rate, ops, burst, nemesis, time: plan.time, scenarios: plan.scenarios ?? [] },
  };
}

/** The lengths of faults follow the time of a failover, which rounds with several faults rarely show undisturbed. */
function lacksFailoverTime({ space: { faults }, plan }: Candidate): boolean {
  return (
    faults!.hasRoles &&
    faults!.election === undefined &&
    faults!.hasFixedLeader !== true &&
    plan.system.nodes > 1
  );
}

function drawRounds(candidate: Candidate, time: number, isWanted?: RoundFilter): readonly DrawnRound[] {
  const { plan } = candidate;
  const waitsForReply = ({ timing }: NemesisEntry): boolean =>
    timing.kind === 'moment' && timing.moment.operation === 'reply';
  const hasSlowSyncs =
    plan.nemesis.some(waitsForReply) ||
    chance(REPLY_MOMENT_PERCENT, randomStream(plan.seed, 'explore', 'rounds'));
  const drawn: DrawnRound[] = [];
  // A stored plan rounds its times, and a round's random choices depend on its time.
  let left = Math.floor(time);
  let room = MAX_ENTRIES - plan.nemesis.length;
  // The last draws fill the remaining time with rounds that are short enough.
  for (let nth = 0; nth < MAX_ROUNDS && left >= SHORTEST_ROUND_MS; nth++) {
    const aim = nth === 0 && lacksFailoverTime(candidate) ? FAILOVER : undefined;
    const { round, entries: all } = drawRound(candidate, subSeed(plan.seed, `round ${nth}`), left, aim);
    const entries = all.filter((entry) => hasSlowSyncs || !waitsForReply(entry));
    if (entries.length === 0 || entries.length > room || round.time > left) continue;
    const alone = { ...plan, rounds: [round], nemesis: entries.map((entry) => inRound(entry, 1)) };
    if (isWanted?.(roundOf({ ...candidate, plan: alone }, 1)) === false) continue;
    drawn.push({ round, entries });
    left -= round.time;
    room -= entries.length;
  }
  return drawn;
}

function drawRound(
  { space, variation: own, plan }: Candidate,
  seed: number,
  longest: number,
  aim: Scenario | undefined,
): DrawnRound {
  const { faults, limits, keptFaults = [], extraFaults = [], chosenFields, base } = space;
  const { pace: usual = usualPace(faults!), election = usual } = faults!;
  const random = randomStream(seed, 'explore', 'scale');
  const kept = [...keptFaults, ...extraFaults].filter((entry) => recursWithin(entry, base.time));
  // A procedure takes its own time, which the faults must match.
  const hasProcedure = kept.some(isProcedureEntry);
  const scale =
    hasProcedure || aim !== undefined || chance(FULL_PACE_PERCENT, random)
      ? 1
      : drawShortScale(SHORTEST_PACE_MS / usual, random);
  const paces = aim === undefined ? logUniform(PACES.min, PACES.max, random) : PACES.max;
  const length = hasProcedure
    ? base.time
    : clamp(Math.ceil(scale * Math.max(usual, election) * paces), SHORTEST_ROUND_MS, longest);
  const variation = drawUsualVariation(
    {
      ...space,
      nodes: [own.nodes],
      opTimeout: [own.opTimeout],
      time: [length],
      isTimeFree: false,
      isTimeFixed: true,
      faults: {
        ...faults!,
        pace: scale * usual,
        election: scale * election,
        dense: {
          ...faults!.dense!,
          isEarlierRound: true,
          outlastsFailover: faultEndTime(length) > election,
          hasStartup: false,
          hasCalmPeriods: false,
        },
      },
    },
    seed,
    aim,
  );

  const faultsEnd = faultEndTime(length);
  const time = hasProcedure ? length : Math.min(length, Math.ceil(faultsEnd + TAIL_MS));
  const generated = variation.nemesis
    .filter((entry) => fitsRun(entry, { nodes: own.nodes, time: faultsEnd }))
    .map((entry) => withinLimits({ ...entry, timing: { ...entry.timing, until: faultsEnd } }, limits));
  const entries = [...kept.filter((entry) => fitsRun(entry, { nodes: own.nodes, time })), ...generated];
  const rate = chosenFields.includes('rate') ? variation.rate : drawRate(time, random);
  // The generator of the run makes only the functions of its own mix.
  const mix = aim === undefined ? variation.ops : base.workload.ops;
  const ops = Object.fromEntries(Object.keys(plan.workload.ops).map((f) => [f, mix[f] ?? 1]));
  const burst = scale === 1 && variation.burst && shortened(variation.burst);
  return {
    round: { time, rate, ops, ...(burst && { burst }), scenarios: variation.scenarios ?? [] },
    entries: entries.filter((entry) => !mayExcuse(entry, plan)),
  };
}

function drawRate(time: number, random: Random): number {
  const operations = logUniform(OPERATIONS.min, OPERATIONS.max, random) * Math.sqrt(time / SHORTEST_ROUND_MS);
  return roundToThreeDigits((1000 * operations) / time);
}

const shortened = (burst: Burst): Burst => ({
  ...burst,
  for: Math.min(burst.for, Math.round((1000 * MAX_BURST_OPERATIONS) / burst.rate)),
});

/** Draws a scale from `least` to 1. A round that is four times as long is drawn half as often, or the long ones would take nearly all the time. */
const drawShortScale = (least: number, random: Random): number =>
  (1 + (random.int(1000) / 1000) * (least ** -0.5 - 1)) ** -2;

/** What such a fault excuses would stay excused in all later rounds, so only the last may have it. */
function mayExcuse(entry: NemesisEntry, { system, settle = SETTLE_MS }: Plan): boolean {
  switch (entry.fault) {
    case 'disk':
      return entry.trouble !== 'slow';
    case 'clock':
      return entry.mode === 'drift' || Math.max(...Object.values(entry.offset).map(Math.abs)) > settle / 3;
    case 'do': {
      const changesMembers = (system.described ?? system.extension)?.changesMembers?.[entry.run] ?? null;
      return mayChangeMembers({ name: 'do', parameters: { run: entry.run, changesMembers } });
    }
    default:
      return !['nothing', 'new-member'].includes(FAULT_TRAITS[entry.fault].leaves);
  }
}
