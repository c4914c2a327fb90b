/**
 * Generates the faults of one seed of a program, from a few long faults to one every second. A seed combines up to four
 * parts: periodic faults, slow or lossy links throughout, an action, and faults at moments.
 */
import type { FaultName, NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { randomStream, type Random } from '../../../../nemesis/random.ts';
import { chance, logUniform, pick, roundToThreeDigits } from '../../../plan/faults/draw.ts';
import {
  formatRoundedDuration,
  type DrawnFields,
  type FaultSpace,
  type RunDimensions,
} from '../../../plan/faults/drawing.ts';
import { nemesisEntry } from '../../../plan/index.ts';
import { drawCatchUpFaults, drawFaults, drawParameters, isRestart } from '../draw-faults.ts';
import { faultEndTime } from './calm.ts';
import { drawFileOperationFaults, drawTriggeredFault } from './moment-faults.ts';

/** The mean time between the starts of faults in ms. A seed without one has a few faults at random times. */
const FAULT_INTERVALS_MS = [undefined, 3000, 2000, 1500, 1000, 1000, 700] as const;
/** The percentage of seeds that may use a family. All that restart nodes share one draw, so many seeds have none. */
const FAMILY_PERCENTAGES: { readonly [family in FaultName]?: number } = {
  partition: 85,
  pause: 50,
  delay: 20,
  packet: 10,
  disk: 20,
  clock: 12,
};
const DEFAULT_FAMILY_PERCENT = 40;
const RESTART_SHARE = 60;
/** The percentage of periodic crashes and power losses that wait for a file operation. */
const FILE_TRIGGER_PERCENT = 60;
/** Families that have no effect on the one node of a cluster, other than on its clients. */
const INTER_NODE_FAULTS: readonly FaultName[] = ['partition', 'delay', 'packet'];
/** Targets that leave no majority, so that nothing happens during the fault. */
const MAJORITY_TARGETS: readonly unknown[] = ['majority', 'all', 'followers', 'random'];

export function drawDenseFaults(
  seed: number,
  lanes: number,
  space: FaultSpace,
  dimensions: RunDimensions,
): NemesisEntry[] {
  if (lanes === 0) return [];
  const random = (...part: readonly (string | number)[]): Random =>
    randomStream(seed, 'explore', 'dense', ...part);
  const families = drawFamilies(space, dimensions, random('families'));
  // While a node is cut off for long, frequent faults would keep the others from making progress.
  const pace =
    drawCatchUpFaults(seed, lanes, space, dimensions).length > 0
      ? undefined
      : pick(FAULT_INTERVALS_MS, random('pace'));
  // Most seeds also begin calmly, since a system may need longer than the calm period at the end to recover.
  const start = chance(20, random('start')) ? 0 : dimensions.time / 12;
  const periodic =
    pace === undefined
      ? drawFaults(seed, lanes, space, { ...dimensions, time: faultEndTime(dimensions.time) }, families)
      : Array.from({ length: lanes }, (_, lane) =>
          drawPeriodic(
            pick(families, random('family', lane)),
            { start, interval: lanes * pace * (space.scale ?? 1) },
            space,
            dimensions,
            random(lane),
          ),
        );
  const actions = drawAction(space, dimensions, random('action'));
  return [
    ...periodic,
    ...(pace === undefined ? [] : drawLongNodeOutage(families, dimensions, random('absence'))),
    ...drawSlowLinks(space, dimensions, random('links')),
    ...actions,
    ...drawRejoin(space, dimensions, random('rejoin')),
    ...[50, 15].flatMap((percent, nth) => {
      const source = random('moment', nth);
      return chance(percent, source)
        ? drawTriggeredFault(families, actions.length > 0, space, dimensions, source)
        : [];
    }),
  ];
}

/** Returns the families of one seed. A family that is listed twice is drawn twice as often. */
function drawFamilies(
  { families }: FaultSpace,
  { nodes }: RunDimensions,
  random: Random,
): readonly FaultName[] {
  const local = families.filter((family) => !INTER_NODE_FAULTS.includes(family));
  const eligibleFamilies = nodes === 1 && local.length > 0 ? local : families;
  const restarts = eligibleFamilies.filter(isRestart);
  const drawnFamilies = [
    ...eligibleFamilies.filter(
      (family) => !isRestart(family) && chance(FAMILY_PERCENTAGES[family] ?? DEFAULT_FAMILY_PERCENT, random),
    ),
    ...(restarts.length > 0 && (nodes === 1 || chance(RESTART_SHARE, random))
      ? [pick(restarts, random), pick(restarts, random)]
      : []),
  ];
  if (drawnFamilies.length === 0) return [eligibleFamilies[0]!];
  return drawnFamilies.includes('partition') ? [...drawnFamilies, 'partition'] : drawnFamilies;
}

function drawPeriodic(
  fault: FaultName,
  { start, interval: mean }: { readonly start: number; readonly interval: number },
  space: FaultSpace,
  dimensions: RunDimensions,
  random: Random,
): NemesisEntry {
  const window = faultEndTime(dimensions.time) - start;
  const interval = Math.min(window, mean * logUniform(0.7, 1.5, random));
  if (canInterruptFileOperations(fault, space) && chance(FILE_TRIGGER_PERCENT, random))
    return drawFileOperationFaults(fault, interval, space, dimensions, random);
  // Short faults break connections and lose messages. Long ones outlast election timeouts.
  const longest = interval * pick([0.1, 0.65, 0.65, 0.65], random);
  const draw = (): DrawnFields =>
    drawParameters(fault, { space, dimensions, isTriggered: false, isAlwaysActive: false, random });
  let parameters = draw();
  for (let tries = 0; tries < 2 && MAJORITY_TARGETS.includes(parameters['target']); tries++)
    parameters = draw();
  if (fault === 'partition' && dimensions.nodes > 1 && space.program?.hasRoles === true && chance(30, random))
    parameters = { shape: 'isolate-leader', mode: pick(space.modes, random) };
  return nemesisEntry({
    fault,
    ...parameters,
    after: formatRoundedDuration(start + (interval * random.int(60)) / 100),
    every: { min: formatRoundedDuration(0.7 * interval), max: formatRoundedDuration(1.3 * interval) },
    for:
      isRestart(fault) && chance(30, random)
        ? '0s'
        : { min: formatRoundedDuration(longest / 5), max: formatRoundedDuration(longest) },
  });
}

/** A host that can cut the power sees file operations. A shutdown would let the node finish them. */
function canInterruptFileOperations(fault: FaultName, { families }: FaultSpace): boolean {
  return (fault === 'crash' || fault === 'power-loss') && families.includes('power-loss');
}

/** Sometimes takes one node away for long, so that it needs a snapshot while the other faults continue. */
function drawLongNodeOutage(
  families: readonly FaultName[],
  { nodes, time }: RunDimensions,
  random: Random,
): NemesisEntry[] {
  const eligibleFamilies = families.filter((family) => family === 'partition' || isRestart(family));
  if (nodes < 3 || eligibleFamilies.length === 0 || !chance(20, random)) return [];
  const fault = pick(eligibleFamilies, random);
  const share = (min: number, max: number): string =>
    formatRoundedDuration(faultEndTime(time) * logUniform(min, max, random));
  const timing = { after: share(0.1, 0.2), for: share(0.35, 0.6), every: formatRoundedDuration(2 * time) };
  return [nemesisEntry({ fault, ...(fault === 'partition' && { shape: 'one' }), target: 'one', ...timing })];
}

/** Sometimes returns constant jitter, and constant loss, duplication, reordering and late datagrams, between the nodes. */
function drawSlowLinks(
  { families, program }: FaultSpace,
  { nodes, opTimeout = 1000 }: RunDimensions,
  random: Random,
): NemesisEntry[] {
  if (nodes === 1) return [];
  // An operation needs several messages in a row within its timeout.
  const maxDelay = Math.min(160, opTimeout / 6);
  const share = (limit: number): string => `${roundToThreeDigits(logUniform(limit / 10, limit, random))}%`;
  const delay = {
    delay: formatRoundedDuration(logUniform(maxDelay / 100, maxDelay / 8, random)),
    jitter: formatRoundedDuration(logUniform(maxDelay / 16, maxDelay, random)),
  };
  const packet = { loss: share(10), duplicate: share(15), reorder: share(30) };
  const late = (): DrawnFields =>
    program?.dense?.hasDatagrams === true && chance(60, random) ? { late: share(5) } : {};
  return [
    ...(families.includes('delay') && chance(55, random) ? [{ fault: 'delay', ...delay }] : []),
    ...(families.includes('packet') && chance(30, random) ? [{ fault: 'packet', ...packet, ...late() }] : []),
  ].map((fields) => nemesisEntry({ ...fields, links: 'nodes', always: true }));
}

function drawAction({ program }: FaultSpace, { time }: RunDimensions, random: Random): NemesisEntry[] {
  const actions = program?.dense?.actions ?? [];
  if (actions.length === 0 || !chance(50, random)) return [];
  const interval = faultEndTime(time) * logUniform(0.15, 0.6, random);
  const target = program?.hasRoles === true && chance(40, random) ? 'leader' : 'one';
  return [
    nemesisEntry({ fault: 'do', run: pick(actions, random), target, every: formatRoundedDuration(interval) }),
  ];
}

/** Sometimes replaces members one after another. A cluster of fewer than three cannot be expected to spare one. */
function drawRejoin({ program }: FaultSpace, { nodes, time }: RunDimensions, random: Random): NemesisEntry[] {
  if (program?.dense?.hasMembership !== true || nodes < 3 || !chance(50, random)) return [];
  const share = (min: number, max: number): string =>
    formatRoundedDuration(faultEndTime(time) * logUniform(min, max, random));
  const target = program.hasRoles && chance(40, random) ? 'leader' : 'one';
  return [
    nemesisEntry({
      fault: 'rejoin',
      target,
      after: share(0.05, 0.4),
      for: share(0.01, 0.2),
      every: share(0.3, 1),
    }),
  ];
}
