/** Schema of the `sim` section: simulated network and disk behavior while no fault is active. */
import { z } from 'zod';
import type { Span } from '../../../nemesis/entry.ts';
import { HEALTHY_SETTINGS } from '../../hosts/javascript/sim/settings.ts';
import { duration, strictObjectSchema, fractionSchema } from '../fields/fields.ts';
import { formatDuration, formatShare } from '../fields/units.ts';

/** A probability for background faults. Capped at 90%, so that some messages always arrive. */
export const backgroundProbability = fractionSchema({
  min: 0,
  max: 0.9,
  expected: 'a probability such as 5% or 0.05',
});

/** A `{ min, max }` range of durations. */
export function durationRangeSchema() {
  return strictObjectSchema({ min: duration(), max: duration() }).refine((span) => span.min <= span.max, {
    error: 'a min that is at most max',
    path: ['min'],
  });
}

const durationRangeWithDefault = ({ min, max }: Span) =>
  durationRangeSchema().prefault({ min: formatDuration(min), max: formatDuration(max) });
const probabilityWithDefault = (chance: number) => backgroundProbability.prefault(formatShare(chance));

export const simSchema = strictObjectSchema({
  latency: durationRangeWithDefault(HEALTHY_SETTINGS.latency).describe(
    'Message latency. Most values are near the minimum.',
  ),
  loss: probabilityWithDefault(HEALTHY_SETTINGS.loss).describe('Probability that a message is lost.'),
  duplicate: probabilityWithDefault(HEALTHY_SETTINGS.duplicate).describe(
    'Probability that a message is duplicated.',
  ),
  reorder: probabilityWithDefault(HEALTHY_SETTINGS.reorder).describe(
    'Probability that a message is overtaken by later ones.',
  ),
  reorderDelay: durationRangeSchema()
    .optional()
    .describe(
      'How long a message is held back if `reorder` or a `packet` fault reorders it. Defaults to at most four times `latency.max`, and in a search to between 10ms and 100ms.',
    ),
  fsync: durationRangeWithDefault(HEALTHY_SETTINGS.fsync).describe(
    'Fsync latency. Most values are near the minimum.',
  ),
  slowFileCalls: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe(
      "Whether some asynchronous calls of `node:fs` take up to 100ms, in half of a node's starts. Defaults to false, and in a search to true.",
    ),
})
  .prefault({})
  .describe(
    'Network and disk behavior on the `sim` host while no fault is active. Other hosts ignore this section.',
  );
