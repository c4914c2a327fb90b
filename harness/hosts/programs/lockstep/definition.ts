/** Host `lockstep`: unchanged programs run one thread at a time, in virtual time, in an order that the seed decides. */
import { request } from '../../../../tracer/index.ts';
import type { HostDefinition } from '../../definition.ts';
import { netns } from '../netns/definition.ts';

export const lockstep: HostDefinition = {
  runs: 'programs',
  runsImages: true,
  runsScripts: true,
  faults: [...netns.faults, 'hold'],
  cutModes: netns.cutModes,
  tellsPortsApart: true,
  isVirtual: true,
  isDeterministic: true,
  available: async (needs) => (await import('./support.ts')).lockstepAvailability(needs),
  diagnose: async () => (await import('./support.ts')).diagnose(),
  start: {
    kind: 'sandbox',
    spawn: async (argv, run, env) => (await import('./launch.ts')).startDriver(argv, run, env),
    endRun: async () => request('endRun'),
    async backend({ nodes, identities, visiblePaths, faults }) {
      const { LockstepBackend } = await import('./backend.ts');
      return new LockstepBackend({ nodes, identities, neededPaths: visiblePaths, faults });
    },
  },
};
