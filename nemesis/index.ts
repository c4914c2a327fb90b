/** Fault injection: the catalogue of faults, and the nemesis that runs them. */
import { faults as faultsByName } from './faults/index.ts';
import { shapes as shapesByName } from './grudge.ts';
import { targets as targetsByName } from './targets.ts';

export type { BrokenLink } from './broken-links.ts';
export { CalmGate } from './calm-gate.ts';
export { isManualLane, type ManualFaults } from './manual.ts';
export { assignLanes, parseSchedule, type RecordedFault, type ScheduledFault } from './recorded.ts';
export { runNemesis, runSchedule } from './nemesis.ts';

/** Every fault, with its parameters, its defaults and what it needs of a host. */
export const faults = Object.values(faultsByName);

/** All partition shapes, with their requirements. */
export const shapes = Object.entries(shapesByName).map(([name, shape]) => ({ name, ...shape }));

/** All named targets. */
export const targets = Object.entries(targetsByName).map(([name, description]) => ({
  name,
  about: description,
}));
