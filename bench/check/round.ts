/** The JSON lines in which `ours.ts` reports its measurements. */
import { z } from 'zod';

const loadedEventSchema = z.object({ event: z.literal('loaded'), operations: z.number(), ms: z.number() });

const checkedEventSchema = z.object({
  event: z.literal('checked'),
  /** `cold` is the first check in a fresh process. `warm-up` rounds are not counted. */
  phase: z.enum(['cold', 'warm-up', 'warm', 'explained']),
  verdict: z.enum(['valid', 'invalid', 'unknown']),
  /** Wall time, and CPU time of all threads, which machine load affects less. */
  ms: z.number(),
  cpuMs: z.number(),
  /** Process memory before the check (with the history, without garbage), and the peak during the check. */
  baseBytes: z.number(),
  peakBytes: z.number(),
  /** Algorithms that decided the partitions, if reported. */
  algorithms: z.array(z.string()).optional(),
  /** Number of operations in the counterexample. */
  counterexample: z.number().optional(),
  /** Memory that an online check retains after the verdict, excluding the history. */
  heldBytes: z.number().optional(),
  /** Reason for an unknown verdict. */
  reason: z.string().optional(),
});

const unavailableEventSchema = z.object({ event: z.literal('unavailable'), needs: z.string() });

export const eventSchema = z.discriminatedUnion('event', [
  loadedEventSchema,
  checkedEventSchema,
  unavailableEventSchema,
]);

export type LoadedEvent = z.infer<typeof loadedEventSchema>;
export type Round = z.infer<typeof checkedEventSchema>;
export type ContestantEvent = z.infer<typeof eventSchema>;
