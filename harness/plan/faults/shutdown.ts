import { defineNodeFault } from './node-fault.ts';

export const shutdown = defineNodeFault('shutdown', {
  verb: 'shut down',
  mayBeInstant: true,
  evidence: ({ killed }) =>
    Array.isArray(killed) ? ` (${killed.join(' ')} ignored the signal and had to be killed)` : '',
});
