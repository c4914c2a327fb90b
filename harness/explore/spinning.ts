/** Tells in advance which seeds the deterministic host cannot run, because finding that out costs seconds of CPU time. */
import { isProgram } from '../../systems/program.ts';
import { releaseOf } from '../hosts/program/release.ts';
import type { Plan } from '../plan/index.ts';
import { systemOf } from '../programs/system-of.ts';

/** Returns a function that gives the reason if the program of a plan is known to spin. It asks each release only once. */
export function spinPredictor(): (plan: Plan) => Promise<string | undefined> {
  const versions = new Map<string, Promise<string | undefined>>();
  return async ({ system: settings }) => {
    // The run itself reports a system or a release that cannot be loaded.
    const system = await systemOf(settings).catch(() => undefined);
    if (system === undefined || !isProgram(system) || system.program.whySpins === undefined) return undefined;
    const { name, bin, program, options } = settings;
    const key = JSON.stringify([name, bin, program]);
    const release = (): Promise<string | undefined> =>
      releaseOf(system.program.needs, { bin, program }).then(
        ({ version }) => version,
        () => undefined,
      );
    if (!versions.has(key)) versions.set(key, release());
    return system.program.whySpins(options, await versions.get(key));
  };
}
