/** Generates faults for the time in which the cluster forms and `prepare` runs. */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { randomStream, type Random } from '../../../../nemesis/random.ts';
import { chance, logUniform, pick } from '../../../plan/faults/draw.ts';
import { formatRoundedDuration, type FaultSpace, type RunDimensions } from '../../../plan/faults/drawing.ts';
import { nemesisEntry } from '../../../plan/index.ts';
import type { StartupFaults } from '../../../plan/schema/startup-field.ts';
import { drawParameters } from '../draw-faults.ts';
import { networkTriggers } from './moment-faults.ts';

/** The percentage of seeds with such faults. */
const STARTUP_SEED_PERCENT = 20;
/** When the faults of a phase end, in ms. A program may give up on peers that stay away for longer. */
const PHASE_END_MS = 5000;

export function drawStartup(
  seed: number,
  space: FaultSpace,
  dimensions: RunDimensions,
): StartupFaults | undefined {
  const random = randomStream(seed, 'explore', 'startup');
  if (
    space.program?.dense?.hasStartup !== true ||
    dimensions.nodes === 1 ||
    !chance(STARTUP_SEED_PERCENT, random)
  )
    return undefined;
  // No node leads yet.
  const leaderless = { ...space, program: { ...space.program, hasRoles: false } };
  const forming = [...drawInterruption(leaderless, dimensions, random), ...drawReset(space, random)];
  // `prepare` rarely retries, so it gets no resets.
  const preparing = drawInterruption({ ...space, modes: ['stall'] }, dimensions, random);
  if (forming.length === 0) return undefined;
  return { forming, ...(preparing.length > 0 && chance(60, random) && { preparing }) };
}

function drawInterruption(space: FaultSpace, dimensions: RunDimensions, random: Random): NemesisEntry[] {
  const eligibleFamilies = (['partition', 'partition', 'pause'] as const).filter((family) =>
    space.families.includes(family),
  );
  if (eligibleFamilies.length === 0) return [];
  const fault = pick(eligibleFamilies, random);
  const length = logUniform(200, 2500, random);
  return [
    nemesisEntry({
      fault,
      ...drawParameters(fault, { space, dimensions, isTriggered: false, isAlwaysActive: false, random }),
      after: formatRoundedDuration(logUniform(fault === 'pause' ? 10 : 0, 500, random)),
      for: formatRoundedDuration(length),
      every: formatRoundedDuration(length * logUniform(1.1, 2, random)),
      until: formatRoundedDuration(PHASE_END_MS),
    }),
  ];
}

/** Sometimes resets the first connections between nodes. */
function drawReset({ families, modes, program }: FaultSpace, random: Random): NemesisEntry[] {
  const isPossible =
    program?.dense?.stopsThreads === true && families.includes('partition') && modes.includes('reset');
  if (!isPossible || !chance(50, random)) return [];
  const timing = {
    for: formatRoundedDuration(logUniform(5, 200, random)),
    every: '300ms',
    until: formatRoundedDuration(PHASE_END_MS),
  };
  const { fields } = pick(networkTriggers(random), random);
  return [nemesisEntry({ fault: 'partition', shape: 'one', mode: 'reset', ...fields, ...timing })];
}
