import { defineNodeFault } from './node-fault.ts';

export const pause = defineNodeFault('pause', {
  verb: 'pause',
  mayBeInstant: false,
  menuLabel: 'pause: stop processes',
});
