/** Finds the place at which to stop a simulation. A thread that has followed its own steps can no longer wait for a debugger. */
import { locateTargets } from '../../run/plan/source/locate.ts';
import type { RecordedSimulation } from '../../run/plan/source/replay.ts';
import type { SourceTarget } from '../../run/plan/source/targets.ts';

export default function locateInThread({
  targets,
  ...run
}: Omit<RecordedSimulation, 'signal'> & { readonly targets: readonly SourceTarget[] }): ReturnType<
  typeof locateTargets
> {
  return locateTargets({ ...run, signal: new AbortController().signal }, targets);
}
