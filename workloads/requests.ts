/**
 * Races the requests that a plan lists against each other. Its trials depend on the replies and on pauses, so the runner performs them
 * itself (`harness/run/plan/races/`) and draws nothing from the generator.
 */
import { REQUEST } from '../checkers/races/trials.ts';
import type { Workload } from './types.ts';

export const requests: Workload = {
  name: 'requests',
  about: 'race the HTTP requests in `workload.requests`; the outcome must be that of some order',
  functions: { [REQUEST]: 1 },
  defaultKeys: 1,
  defaultLoad: { rate: Infinity, opTimeout: 20_000 },
  needs: [],
  checks: ['races'],
  generator: () => ({ next: () => ({ f: REQUEST }), final: () => [] }),
  toClient: (invocation) => invocation,
  fromClient: (_, completion) => completion,
};
