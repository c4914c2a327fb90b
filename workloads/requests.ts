/**
 * Races the requests that a plan lists against each other. Its trials depend on the replies and on pauses, so it generates no load: the
 * runner performs them (`harness/run/plan/races/`).
 */
import { REQUEST } from '../checkers/races/trials.ts';
import type { WorkloadTraits } from './types.ts';

export const requests: WorkloadTraits = {
  name: 'requests',
  about: 'race the HTTP requests in `workload.requests`; the outcome must be that of some order',
  functions: { [REQUEST]: 1 },
  defaultKeys: 1,
  defaultLoad: { rate: Infinity, opTimeout: 20_000 },
  needs: [],
  checks: ['races'],
};
