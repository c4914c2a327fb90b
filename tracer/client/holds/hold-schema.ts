/** The schema of a stored `Hold`. Kept apart from the type, so that the tracer starts without loading zod. */
import { z } from 'zod';
import type { Hold } from './hold.ts';

/** Bounds what a list that was edited by hand can cost. */
const MAX_PASS = 1_000_000;
const MAX_DURATION = 1000;

export const holdSchema = z.strictObject({
  node: z.string().optional().describe('The node whose thread is held.'),
  binary: z.string().describe('A hash of the executable or library, or the name of a late event.'),
  layout: z.string().optional().describe('Identifies the same code in a build from another folder.'),
  at: z
    .union([z.int().nonnegative(), z.enum(['start', 'exit', 'file', 'send', 'split', 'wakeup'])])
    .describe(
      'The address of the instruction in that file, the `start` of a thread, the `exit` of the process, a spurious `wakeup`, or a kind of late event.',
    ),
  from: z.number().nonnegative().describe('The virtual time from which passes are counted, in ms.'),
  pass: z.int().min(1).max(MAX_PASS).describe('The pass at which the thread is held.'),
  for: z.number().positive().max(MAX_DURATION).describe('How long the thread is held, in ms.'),
}) satisfies z.ZodType<Hold>;
