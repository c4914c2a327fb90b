/** The recorded fault schedule of a run, which is stored in `schedule.json` and executed by a replay. */
import { effectSchema } from './faults/index.ts';
import { z } from 'zod';
import { MANUAL_LANES } from './manual.ts';
import { errorText } from './holds.ts';
import { momentSchema } from './moments/schema.ts';

/** One fault: its lane (`hand` if manual), its start and end in ms since the start of the run, and its effect. */
const recordedFaultSchema = z
  .strictObject({
    lane: z.union([z.int().nonnegative(), z.enum(MANUAL_LANES)]),
    at: z.number().nonnegative(),
    until: z.number().nonnegative(),
    /** If present, the fault waits for this moment, starting at the time `at`, and then lasts for `until - at` ms. */
    on: momentSchema.optional(),
    effect: effectSchema,
    /** In a run with rounds: its round, counted from 1, and when that began. */
    round: z.strictObject({ nth: z.int().positive(), at: z.number().nonnegative() }).optional(),
  })
  .readonly();
export type RecordedFault = z.infer<typeof recordedFaultSchema>;
export type LaneName = RecordedFault['lane'];

/** A fault at a given time, as a plan lists them. */
export type ScheduledFault = Omit<RecordedFault, 'lane' | 'round'>;

/** Assigns each fault its own lane, so that faults can overlap. */
export function assignLanes(schedule: readonly ScheduledFault[]): readonly RecordedFault[] {
  return schedule.map((fault, lane) => ({ lane, ...fault }));
}

const scheduleSchema = z.array(recordedFaultSchema).readonly();

/**
 * Parses the contents of a `schedule.json`. If they are invalid, `problem` gives the location and reason in one line.
 */
export function parseSchedule(
  text: string,
): { readonly schedule: readonly RecordedFault[] } | { readonly problem: string } {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    return { problem: `no JSON: ${errorText(error)}` };
  }
  const parsed = scheduleSchema.safeParse(json);
  if (parsed.success) return { schedule: parsed.data };
  const { path, message } = parsed.error.issues[0]!;
  return { problem: `${path.length > 0 ? `at ${path.join('.')}: ` : ''}${message}` };
}
