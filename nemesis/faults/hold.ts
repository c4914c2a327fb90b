/**
 * Delays the one thread that has reached the fault's moment, such as the entry of a function. The node's other threads
 * keep running.
 *
 * Observed if a thread was waiting at the moment when the fault started.
 */
import { z } from 'zod';
import type { Target, Timing } from '../entry.ts';
import { effectFields, type Fault } from '../fault.ts';

export interface HoldEntry {
  readonly fault: 'hold';
  /** Always `trigger`. */
  readonly target: Target;
  readonly timing: Timing;
}

const { about, nodes } = effectFields;
const effectSchema = z.strictObject({ fault: z.literal('hold'), about, nodes }).readonly();

export const hold: Fault<HoldEntry, z.infer<typeof effectSchema>> = {
  name: 'hold',
  about: 'delay the thread that reaches a moment, such as the entry of a function',
  parameters: [],
  defaults: { target: 'trigger', every: 1000, for: 20 },
  needs: ['holdAt'],
  prolongsWait: true,
  effect: effectSchema,
  recordedParameters: () => ({}),

  async resolveEffect(_, { trigger }) {
    if (trigger === undefined) return { skipped: 'no thread waits at a moment' };
    return { effect: { fault: 'hold', about: trigger, nodes: [trigger] } };
  },

  start: async ({ nodes }, { heldNode }) => ({
    targets: nodes,
    stop: async () => heldNode?.release(),
    observe: () => ({ observed: heldNode !== undefined, evidence: {} }),
  }),
};
