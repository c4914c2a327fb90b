/** The plan's `branches`. */
import { z } from 'zod';
import { boundedIntegerSchema, duration, strictObjectSchema } from '../fields/fields.ts';

export const branchesSchema = z
  .array(
    strictObjectSchema({
      at: duration().describe('The time since the start of the run, as in the history.'),
      seed: boundedIntegerSchema(0, 2 ** 32 - 1).describe(
        'The seed for everything that is drawn from then on.',
      ),
      faults: z
        .boolean({ error: 'true or false' })
        .optional()
        .describe('With false, no fault starts from then on. Active faults end as planned.'),
    }),
    { error: 'a list such as [{ at: 2.5s, seed: 7 }]' },
  )
  .refine((branches) => branches.every(({ at }, index) => at >= (branches[index - 1]?.at ?? 0)), {
    error: 'branches in order of time',
  })
  .describe(
    'Times from which schedules, messages, disks, operations and new faults are drawn anew. On `sim` and `lockstep`, the run stays exactly the same until then.',
  );
