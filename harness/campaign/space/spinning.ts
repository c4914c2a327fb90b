/** Tells in advance which seeds the deterministic host cannot run, because finding that out costs seconds of CPU time. */
import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { isProgram } from '../../../systems/program.ts';
import { resolveRelease } from '../../hosts/programs/nodes/release.ts';
import type { Plan } from '../../plan/index.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';

/** Returns the reason if the program of a plan is known to spin. */
export type BusyLoopPredictor = (plan: Plan) => string | undefined;

/** The predictor knows only the release of `plan`. */
export async function createBusyLoopPredictor({ system: settings }: Plan): Promise<BusyLoopPredictor> {
  // The run itself reports a system or a release that cannot be loaded.
  const system = await loadPlanSystem(settings).catch(() => undefined);
  if (system === undefined || !isProgram(system) || system.program.whySpins === undefined)
    return () => undefined;
  const { bin, program } = settings;
  const { version, programs: [first] = [] } =
    (await resolveRelease(system.program.needs, { bin, program }).catch(() => undefined)) ?? {};
  // Valkey also installs a link named `redis-server`.
  const executable = first && basename(realpathSync(first.path));
  return (other) =>
    releaseKey(other.system) === releaseKey(settings)
      ? system.program.whySpins!(other.system.options, version, executable)
      : undefined;
}

export const releaseKey = ({ name, bin, program }: Plan['system']): string =>
  JSON.stringify([name, bin, program]);
