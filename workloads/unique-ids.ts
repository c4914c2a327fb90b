/** Repeatedly requests IDs from any available node. All returned IDs must be distinct. */
import { SingleFunctionGenerator } from './one-function.ts';
import type { Workload } from './types.ts';

export const uniqueIds: Workload = {
  name: 'unique-ids',
  about: 'generate IDs, which must be unique',
  functions: { generate: 1 },
  defaultKeys: 1,
  needs: ['generate'],
  checks: ['unique-ids'],
  generator: ({ ops }) => new SingleFunctionGenerator('generate', ops),
  toClient: (invocation) => invocation,
  fromClient: (_, completion) => completion,
};
