/** Host `netns`: each node is an external program in its own network namespace. */
import type { HostDefinition } from '../../definition.ts';

export const netns: HostDefinition = {
  runs: 'programs',
  runsImages: true,
  runsScripts: true,
  faults: [
    'partition',
    'pause',
    'crash',
    'power-loss',
    'shutdown',
    'upgrade',
    'delay',
    'packet',
    'move',
    'dns',
    'clock',
    'disk',
    'flip',
    'do',
    'procedure',
    'rejoin',
    'quiet',
    'stall',
  ],
  cutModes: ['stall', 'reset', 'forget'],
  tellsPortsApart: true,
  isVirtual: false,
  isDeterministic: false,
  available: async (needs = { hasImages: false }) => (await import('./support.ts')).netnsAvailability(needs),
  diagnose: async () => (await import('./diagnose.ts')).diagnose(),
  coversFor: async (projects) => (await import('./overlay.ts')).coversFor(projects),
  start: {
    kind: 'sandbox',
    launch: async (argv, { covers = [], folder }) => ({
      argv: (await import('./overlay.ts')).coveredSandboxCommand(argv, covers, folder),
    }),
    async backend({ nodes, identities, visiblePaths, faults }) {
      const { Namespaces } = await import('./namespaces.ts');
      const isShaped = faults.some(({ fault }) => fault === 'delay' || fault === 'packet');
      return new Namespaces({ nodes, identities, neededPaths: visiblePaths, faults, isShaped });
    },
  },
};
