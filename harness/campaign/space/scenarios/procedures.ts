/**
 * A fault that spans a whole run of a procedure. A procedure usually checks its preconditions once, so the dangerous fault is one that
 * is already there, unnoticed, while clients go on writing. `scene.ts` defines the terms.
 */
import type { FaultName } from '../../../../nemesis/faults/index.ts';
import { pick } from '../../../plan/faults/draw.ts';
import { allowed, between, once, oneFault, takeAway, type Draft, type Fields, type Scene } from './scene.ts';

export const ACROSS_PROCEDURE = 'across-procedure';

/** A careful procedure waits for the fault to end, so that must happen within this many paces of its start. */
const BOUND_PACES = { min: 2, max: 8 } as const;
/** The share of a short run in which generated faults are active. */
const FAULT_SHARE = 0.75;

export function faultsAcrossProcedure(scene: Pick<Scene, 'space' | 'nodes'>): readonly FaultName[] {
  const isPossible = scene.nodes > 1 && scene.space.procedureTimes !== undefined;
  return isPossible ? allowed(scene, 'partition', 'pause', 'crash') : [];
}

/** The seed gets longer, but not so long that the procedure would run more often than the plan says. */
export function timeAcrossProcedure(time: number, scene: Scene): number {
  const { first, second } = scene.space.procedureTimes!;
  const wanted = (first + scene.pace * between(BOUND_PACES.min, BOUND_PACES.max, scene)) / FAULT_SHARE;
  return second < time ? time : Math.max(time, Math.min(wanted, 0.99 * second));
}

/** `aim` replaces the drawn type and target. */
export function acrossProcedure(scene: Scene, aim?: Fields): Draft {
  const { space, pace, window, random } = scene;
  const { first } = space.procedureTimes!;
  // A lead that is short next to the system's timeouts lets writes pile up before anything notices.
  const lead = Math.min(first, pace) * between(0.2, 0.8, scene);
  const length = lead + Math.min(window - first, pace * BOUND_PACES.max);
  if (length <= lead) return {};
  const fields = aim ?? takeAway(pick(faultsAcrossProcedure(scene), random), 'one', scene);
  return oneFault({ ...fields, ...once(scene, first - lead, length) });
}
