/** The plan's `calm` and `calmPeriods`. */
import { z } from 'zod';
import { duration, strictObjectSchema } from '../fields/fields.ts';

export const calmSchema = z
  .enum(['idle', 'loaded', 'none'])
  .describe(
    'Ends the run with a period without faults, in which the nodes of a program must catch up and keep their leader. Needs a `status` with `commit`. `explore` chooses one on `lockstep`.',
  );

export const calmPeriodsSchema = z
  .array(
    strictObjectSchema({
      at: duration().describe('The time since the start of the workload.'),
      kind: z.enum(['idle', 'loaded']).describe('Whether the workload pauses or continues.'),
    }),
    { error: 'a list such as [{ at: 4s, kind: idle }]' },
  )
  .refine((periods) => periods.every(({ at }, index) => at >= (periods[index - 1]?.at ?? 0)), {
    error: 'periods in order of time',
  })
  .describe(
    'Calm periods during the run. Each suspends the faults until the nodes of a program have shown progress.',
  );
