/** Host `netns`: each node is an external program in its own network namespace. */
import type { HostDefinition } from '../definition.ts';

export const netns: HostDefinition = {
  runs: 'programs',
  faults: [
    'partition',
    'pause',
    'crash',
    'power-loss',
    'shutdown',
    'upgrade',
    'delay',
    'packet',
    'clock',
    'disk',
    'flip',
    'do',
    'quiet',
    'stall',
  ],
  cutModes: ['stall', 'reset'],
  isVirtual: false,
  isDeterministic: false,
  available: async () => (await import('../sandbox/support.ts')).sandboxAvailability(),
  diagnose: async () => (await import('./diagnose.ts')).diagnose(),
  start: {
    driver: 'sandbox',
    launch: async (argv) => ({ argv: (await import('../sandbox/enter.ts')).intoSandbox(argv) }),
    async backend({ nodes, visiblePaths, faults }) {
      const { Namespaces } = await import('./namespaces.ts');
      const isShaped = faults.some(({ fault }) => fault === 'delay' || fault === 'packet');
      return new Namespaces({ nodes, needed: visiblePaths, isShaped });
    },
  },
};
