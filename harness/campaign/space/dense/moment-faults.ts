/** Generates faults at the moments that every replicated program has, so that no run is needed to find them. */
import type { FaultName, NemesisEntry } from '../../../../nemesis/faults/index.ts';
import type { Random } from '../../../../nemesis/random.ts';
import { chance, logUniform, pick, logUniformInteger } from '../../../plan/faults/draw.ts';
import {
  formatRoundedDuration,
  type DrawnFields,
  type FaultSpace,
  type RunDimensions,
} from '../../../plan/faults/drawing.ts';
import { nemesisEntry } from '../../../plan/index.ts';
import { drawParameters, isRestart } from '../draw-faults.ts';

/** Every durable program syncs, whereas some never rename or remove a file. */
const INTERRUPTED_OPERATIONS = [
  'sync',
  'sync',
  'sync',
  'sync',
  'write',
  'create',
  'rename',
  'remove',
] as const;

interface FaultTrigger {
  /** The fields `on` and `after`. */
  readonly fields: DrawnFields;
  /** Whether a reset of the node's connections suits the moment best. */
  readonly isNetwork?: true;
}

/** Returns a fault that interrupts the node that reaches a moment, or none if no family or moment fits. */
export function drawTriggeredFault(
  families: readonly FaultName[],
  hasAction: boolean,
  space: FaultSpace,
  dimensions: RunDimensions,
  random: Random,
): NemesisEntry[] {
  const { hasRoles = false, dense } = space.program ?? {};
  const eligibleFamilies = families.filter(
    (family) => isRestart(family) || family === 'pause' || (family === 'partition' && dimensions.nodes > 1),
  );
  if (eligibleFamilies.length === 0) return [];
  const drawnFamily = pick(eligibleFamilies, random);
  const triggers: readonly FaultTrigger[] = [
    ...(hasRoles && dimensions.nodes > 1 ? statusTriggers(random) : []),
    ...(dense?.stopsThreads === true && dimensions.nodes > 1 ? networkTriggers(random) : []),
    ...(hasAction || dense?.hasOwnActions === true ? actionTriggers(random) : []),
    // Stopping a node right after a reply reveals whether the node replied before the data was durable.
    ...(isRestart(drawnFamily)
      ? [{ fields: { on: { after: 'reply', nth: logUniformInteger(1, 20, random) } } }]
      : []),
  ];
  if (triggers.length === 0) return [];
  const { fields, isNetwork } = pick(triggers, random);
  const isReset =
    isNetwork && space.families.includes('partition') && space.modes.includes('reset') && chance(60, random);
  const fault = isReset ? 'partition' : drawnFamily;
  const parameters = isReset
    ? { shape: 'one', mode: 'reset' }
    : drawTriggeredParameters(fault, space, dimensions, random);
  const longest = isReset ? 300 : Math.min(3000 * (space.scale ?? 1), dimensions.time / 4);
  return [
    nemesisEntry({
      fault,
      ...parameters,
      ...fields,
      for:
        isRestart(fault) && chance(40, random)
          ? '0s'
          : formatRoundedDuration(logUniform(longest / 15, longest, random)),
      every: formatRoundedDuration(logUniform(dimensions.time / 30, dimensions.time / 4, random)),
    }),
  ];
}

/**
 * Returns a restart that recurs at a node's file operations, at most once in `interval` ms. A node is idle at nearly all
 * times, so a restart at a random time rarely interrupts a change of its files.
 */
export function drawFileOperationFaults(
  fault: FaultName,
  interval: number,
  space: FaultSpace,
  dimensions: RunDimensions,
  random: Random,
): NemesisEntry {
  const before = pick(INTERRUPTED_OPERATIONS, random);
  const isFrequent = before === 'sync' || before === 'write';
  return nemesisEntry({
    fault,
    ...drawTriggeredParameters(fault, space, dimensions, random),
    on: { before, nth: logUniformInteger(1, isFrequent ? 20 : 2, random) },
    for: chance(30, random) ? '0s' : formatRoundedDuration(interval * logUniform(0.1, 0.65, random)),
    every: formatRoundedDuration(interval),
  });
}

/** Returns parameters with which a fault hits the node that has reached a moment or a mark. */
function drawTriggeredParameters(
  fault: FaultName,
  space: FaultSpace,
  dimensions: RunDimensions,
  random: Random,
): DrawnFields {
  if (fault !== 'partition')
    return {
      ...drawParameters(fault, { space, dimensions, isTriggered: true, isAlwaysActive: false, random }),
      target: 'trigger',
    };
  const direction = pick(['both', 'both', 'in', 'out'], random);
  return { shape: 'one', target: 'trigger', direction, mode: pick(space.modes, random) };
}

function statusTriggers(random: Random): FaultTrigger[] {
  // Without a delay, a new leader has replicated nothing yet. With one, its first entries have reached some nodes.
  const delay = chance(50, random) && { after: formatRoundedDuration(logUniform(5, 300, random)) };
  return ['role-change', 'role-change', 'term-change'].map((after) => ({
    fields: { on: { after }, ...delay },
  }));
}

export function networkTriggers(random: Random): FaultTrigger[] {
  const nth = logUniformInteger(1, 4, random);
  const moments: readonly DrawnFields[string][] = [
    { after: 'connect', nth },
    { after: 'accept', nth },
    { during: 'transfer', bytes: 2 ** (8 + random.int(7)) },
  ];
  return moments.map((on) => ({ fields: { on }, isNetwork: true }));
}

function actionTriggers(random: Random): FaultTrigger[] {
  const fields = { on: { during: 'action' }, after: formatRoundedDuration(logUniform(0.5, 100, random)) };
  return [{ fields }, { fields }, { fields }];
}
