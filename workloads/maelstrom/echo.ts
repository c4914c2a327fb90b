/** Maelstrom's `echo` workload: a node replies with the payload that it received. */
import type { Workload } from '../types.ts';
import { translateFunctions } from './wording.ts';

/** The number of distinct payloads. */
const DISTINCT_PAYLOADS = 128;

export const echo: Workload = {
  name: 'echo',
  about: 'Maelstrom: a node echoes each request',
  functions: { echo: 1 },
  defaultKeys: 1,
  checks: ['echo', 'answers'],
  ...translateFunctions({ echo: 'echo' }),
  generator: (_, random) => ({
    takesTurns: true,
    next: () => ({ f: 'echo', value: `Please echo ${random.int(DISTINCT_PAYLOADS)}` }),
    final: () => [{ f: 'echo', value: 'Please echo the end' }],
  }),
};
