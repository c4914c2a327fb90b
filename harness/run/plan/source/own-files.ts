/** Finds the user's files of a simulated plan. */
import type { ProgramSystem } from '../../../../systems/program.ts';
import { entriesOf } from '../../../hosts/javascript/sim/programs/description.ts';
import { ownFilesOf } from '../../../hosts/javascript/user-system.ts';
import { systemFileOf } from '../../../hosts/system.ts';
import { planTopology, type Plan } from '../../../plan/index.ts';
import { loadPlanSystem } from '../../../plan/system/system-of.ts';

/** Returns a function that lists the files which the nodes have loaded so far, without their libraries. */
export async function watchOwnFiles(plan: Plan): Promise<() => readonly string[]> {
  const roots =
    plan.system.described === undefined
      ? [systemFileOf(plan.system.name)]
      : entriesOf(
          (await loadPlanSystem(plan.system)) as ProgramSystem,
          planTopology(plan),
          plan.system.described.folder,
        );
  return () => [...new Set(roots.flatMap(ownFilesOf))];
}
