/** Tells in advance which seeds the deterministic host cannot run, because finding that out costs seconds of CPU time. */
import { realpathSync } from 'node:fs';
import { basename } from 'node:path';
import { isProgram } from '../../../systems/program.ts';
import { resolveRelease, type Release } from '../../hosts/programs/nodes/release.ts';
import type { Plan } from '../../plan/index.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';

/** Returns a function that gives the reason if the program of a plan is known to spin. It asks each release only once. */
export function createBusyLoopPredictor(): (plan: Plan) => Promise<string | undefined> {
  const releases = new Map<string, Promise<Release | undefined>>();
  return async ({ system: settings }) => {
    // The run itself reports a system or a release that cannot be loaded.
    const system = await loadPlanSystem(settings).catch(() => undefined);
    if (system === undefined || !isProgram(system) || system.program.whySpins === undefined) return undefined;
    const { name, bin, program, options } = settings;
    const key = JSON.stringify([name, bin, program]);
    const release = (): Promise<Release | undefined> =>
      resolveRelease(system.program.needs, { bin, program }).catch(() => undefined);
    if (!releases.has(key)) releases.set(key, release());
    const { version, programs: [first] = [] } = (await releases.get(key)) ?? {};
    // Valkey also installs a link named `redis-server`.
    return system.program.whySpins(options, version, first && basename(realpathSync(first.path)));
  };
}
