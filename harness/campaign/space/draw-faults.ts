/**
 * Generates the faults of one variation. First picks a subset of the fault families: combinations matter, and with
 * every fault at once the system rarely works at all. Then generates lanes (nemesis entries), each with a family from
 * that subset and its own parameters, frequency and duration.
 *
 * Entries go through the plan parser, so they are valid in a plan. Parameters not generated keep their defaults.
 */
import { MIN_NODES_BY_TARGET, type Timing } from '../../../nemesis/entry.ts';
import type { FaultName, NemesisEntry } from '../../../nemesis/faults/index.ts';
import { shapes } from '../../../nemesis/grudge.ts';
import { randomStream, type Random } from '../../../nemesis/random.ts';
import {
  formatRoundedDuration,
  longestDelay,
  type FaultDrawContext,
  type DrawnFields,
  type FaultSpace,
  type RunDimensions,
} from '../../plan/faults/drawing.ts';
import { faultDefinitions } from '../../plan/faults/index.ts';
import { nemesisEntry } from '../../plan/index.ts';
import { chance, logUniform, pick, logUniformInteger } from '../../plan/faults/draw.ts';

/** Generates up to `lanes` nemesis entries from `seed`. */
export function drawFaults(
  seed: number,
  lanes: number,
  space: FaultSpace,
  dimensions: RunDimensions,
  families = drawFamilies(space, randomStream(seed, 'explore', 'families')),
): NemesisEntry[] {
  const first = drawCatchUpFaults(seed, lanes, space, dimensions);
  // A single further lane at most, because more would rarely let the others make progress without the node.
  const others = first.length > 0 ? Math.min(1, lanes - 2) : lanes;
  const rest = Array.from({ length: others }, (_, lane) =>
    drawLane(families, space, dimensions, randomStream(seed, 'explore', 'lane', lane)),
  );
  return [...first, ...rest.flat()];
}

function drawFamilies({ families }: FaultSpace, random: Random): readonly FaultName[] {
  const drawnFamilies = families.filter(() => chance(50, random));
  return drawnFamilies.length > 0 ? drawnFamilies : [pick(families, random)];
}

/** Returns whether faults of a family stop nodes and start them again. */
export function isRestart(family: FaultName): boolean {
  return faultDefinitions[family].exploration.mayBeInstant === true;
}

/** Generates the fields of an entry other than its timing. */
export function drawParameters(fault: FaultName, drawing: FaultDrawContext): DrawnFields {
  for (;;) {
    const parameters = faultDefinitions[fault].exploration.draw(drawing);
    if (drawing.space.program?.hasRoles !== false || !needsRoles(parameters)) return parameters;
  }
}

/**
 * Sometimes returns entries that cut off one node for half of the run, and meanwhile restart its peers. The node must
 * then catch up from peers that have lost what they kept for it in memory, which usually takes a full state transfer.
 * Independent lanes rarely overlap in this way. The node itself mostly keeps running, with its clients and caches.
 */
export function drawCatchUpFaults(
  seed: number,
  lanes: number,
  { families, program }: FaultSpace,
  { nodes, time }: RunDimensions,
): NemesisEntry[] {
  const random = randomStream(seed, 'explore', 'catch-up');
  // A shutdown can take so long that the node would no longer be cut off when its peers return.
  const restarts = families.filter((family) => isRestart(family) && family !== 'shutdown');
  const isAllowed =
    program !== undefined &&
    lanes >= 2 &&
    nodes >= 3 &&
    families.includes('partition') &&
    restarts.length > 0;
  if (!isAllowed || !chance(30, random)) return [];
  const percent = (min: number, max: number): string =>
    formatRoundedDuration((time * (min + random.int(max - min + 1))) / 100);
  const singleOccurrence = { every: formatRoundedDuration(2 * time) };
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  const absent = pick(names, random);
  const restart = { fault: pick(restarts, random), after: percent(45, 55), for: '0s', ...singleOccurrence };
  const targets = chance(30, random) ? ['all'] : names.filter((name) => name !== absent);
  return [
    {
      fault: 'partition',
      shape: 'one',
      target: absent,
      after: percent(5, 10),
      for: percent(55, 65),
      ...singleOccurrence,
    },
    ...targets.map((target) => ({ ...restart, target })),
  ].map((fields) => nemesisEntry(fields));
}

/**
 * Returns one entry, or none if there are too few nodes for every family. `on` is the mark that triggers the fault.
 * Without `on`, one of the space's triggers may be chosen at random.
 */
export function drawLane(
  families: readonly FaultName[],
  space: FaultSpace,
  dimensions: RunDimensions,
  random: Random,
  on?: string,
): readonly NemesisEntry[] {
  const eligibleFamilies = families.filter((family) => hasEnoughNodes(family, dimensions));
  if (eligibleFamilies.length === 0) return [];
  const fault = pick(eligibleFamilies, random);
  const trigger =
    on ?? (space.triggers.length > 0 && chance(40, random) ? pick(space.triggers, random) : undefined);
  const { mayBeAlways, mayBeInstant, takesEffectAtOnce } = faultDefinitions[fault].exploration;
  const isAlwaysActive = mayBeAlways === true && trigger === undefined && chance(25, random);
  // Stopping a node right after a reply reveals whether the node replied before the data was durable.
  const isAfterReply =
    space.program !== undefined && trigger === undefined && mayBeInstant === true && chance(20, random);
  const triggered = trigger !== undefined || isAfterReply;
  // A fault that only affects traffic must last long enough to affect a message.
  const minDuration = takesEffectAtOnce ? 1 : longestDelay(dimensions) * 4;
  const timing = isAlwaysActive
    ? { always: isAlwaysActive }
    : trigger !== undefined
      ? drawMarkTiming(trigger, minDuration, dimensions, random)
      : space.program === undefined
        ? periodicTiming(minDuration, dimensions, random)
        : sparseTiming(dimensions, random, isAfterReply);
  let parameters = drawParameters(fault, {
    space,
    dimensions,
    isTriggered: triggered,
    isAlwaysActive,
    random,
  });
  // Sometimes target all nodes: recovery differs when no running node is left to copy data from.
  if (space.program !== undefined && mayBeInstant === true && !triggered && chance(15, random))
    parameters = { ...parameters, target: 'all' };
  // An instant restart loses unsynced data before the other nodes notice.
  const isInstant = mayBeInstant === true && chance(25, random);
  return [nemesisEntry({ fault, ...parameters, ...timing, ...(isInstant && { for: '0s' }) })];
}

/** Returns whether the scene has enough nodes for the entry's shape and target, and enough time for it to start. */
export function fitsRun({ timing, ...entry }: NemesisEntry, dimensions: RunDimensions): boolean {
  const { nodes, time } = dimensions;
  if (!hasEnoughNodes(entry.fault, dimensions)) return false;
  if (entry.fault === 'partition' && shapes[entry.shape].minNodes > nodes) return false;
  const target = 'target' in entry ? entry.target : undefined;
  if (typeof target === 'string' && (MIN_NODES_BY_TARGET[target] ?? 1) > nodes) return false;
  if (typeof target === 'object' && 'node' in target && Number(target.node.slice(1)) > nodes) return false;
  return timing.kind !== 'clock' || latestStart(timing) < time;
}

function hasEnoughNodes(fault: FaultName, { nodes }: RunDimensions): boolean {
  return nodes >= (faultDefinitions[fault].exploration.minNodes ?? 1);
}

function latestStart({ after, every }: Extract<Timing, { kind: 'clock' }>): number {
  return after ?? every.max;
}

/**
 * Generates periodic timing, from frequent short faults to rare long ones of at least `minDuration` ms. The first fault
 * always starts within the run.
 */
function periodicTiming(minDuration: number, { time }: RunDimensions, random: Random): DrawnFields {
  const rarest = time / 3;
  const interval = logUniformInteger(
    Math.min(rarest, Math.max(20, time / 40, 2 * minDuration)),
    rarest,
    random,
  );
  // Add jitter, so that lanes do not stay synchronized.
  const shortest = Math.max(2, Math.floor(interval * 0.7));
  const maxInterval = Math.max(3, Math.ceil(interval * 1.3));
  return {
    every: { min: formatRoundedDuration(shortest), max: formatRoundedDuration(maxInterval) },
    for: formatRoundedDuration(
      logUniformInteger(Math.max(minDuration, shortest / 50), shortest * 0.8, random),
    ),
    ...(chance(50, random) && { after: formatRoundedDuration(Math.floor(logUniform(0, time / 2, random))) }),
  };
}

/**
 * Generates timing for a program, which needs seconds to notice a fault and to recover: one to three faults in a run,
 * each short, medium or long.
 */
function sparseTiming({ time }: RunDimensions, random: Random, isAfterReply: boolean): DrawnFields {
  const length = Math.ceil(time * pick([0.02, 0.15, 0.4], random) * logUniform(0.7, 1.3, random));
  const pause = chance(60, random) ? time : logUniformInteger(time / 4, time / 2, random);
  return {
    ...(isAfterReply
      ? { on: { after: 'reply', nth: logUniformInteger(1, 10, random) } }
      : { after: formatRoundedDuration((time * (5 + random.int(65))) / 100) }),
    for: formatRoundedDuration(length),
    every: formatRoundedDuration(length + pause),
  };
}

function needsRoles({ target, shape }: DrawnFields): boolean {
  return target === 'leader' || target === 'followers' || shape === 'isolate-leader';
}

function drawMarkTiming(
  mark: string,
  minDuration: number,
  { time }: RunDimensions,
  random: Random,
): DrawnFields {
  return {
    on: mark,
    for: formatRoundedDuration(
      logUniformInteger(Math.max(5, minDuration), Math.max(10, time / 10, 2 * minDuration), random),
    ),
    every: formatRoundedDuration(logUniformInteger(50, Math.max(100, time / 5), random)),
  };
}
