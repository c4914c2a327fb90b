/** Repeatedly requests the system's time, which must never be earlier than a previously returned time. */
import { SingleFunctionGenerator } from './one-function.ts';
import type { Workload } from './types.ts';

export const tick: Workload = {
  name: 'tick',
  about: 'request timestamps, which must never decrease',
  functions: { tick: 1 },
  defaultKeys: 1,
  needs: ['tick'],
  checks: ['ticks'],
  generator: ({ ops }) => new SingleFunctionGenerator('tick', ops),
  toClient: (invocation) => invocation,
  fromClient: (_, completion) => completion,
};
