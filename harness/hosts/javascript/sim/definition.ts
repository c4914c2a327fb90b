/** Host `sim`: all nodes of a JavaScript system or of a Node.js program run in one thread, in virtual time. */
import type { HostDefinition } from '../../definition.ts';

export const sim: HostDefinition = {
  runs: 'modules',
  faults: [
    'partition',
    'pause',
    'crash',
    'delay',
    'packet',
    'move',
    'dns',
    'clock',
    'disk',
    'flip',
    'do',
    'quiet',
    'stall',
    'procedure',
  ],
  cutModes: ['stall', 'reset', 'discard', 'forget'],
  tellsPortsApart: true,
  isVirtual: true,
  isDeterministic: true,
  start: { kind: 'simulation' },
};
