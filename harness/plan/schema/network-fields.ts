/** Schema of the `network` section: the behavior of the network between Maelstrom nodes while no fault is active. */
import { z } from 'zod';
import { PERFECT_NETWORK, LATENCY_DISTRIBUTIONS } from '../../hosts/stdio/settings.ts';
import { duration, strictObjectSchema } from '../fields/fields.ts';
import { backgroundProbability } from './sim-fields.ts';
import { formatDuration, formatShare } from '../fields/units.ts';

const probabilityWithDefault = (chance: number) => backgroundProbability.prefault(formatShare(chance));

export const networkSchema = strictObjectSchema({
  latency: duration()
    .prefault(formatDuration(PERFECT_NETWORK.latency))
    .describe('Mean latency of messages between nodes.'),
  spread: z
    .enum(LATENCY_DISTRIBUTIONS)
    .prefault(PERFECT_NETWORK.spread)
    .describe(
      'Latency distribution. `uniform` ranges from 0 to twice the mean; `exponential` has a long tail.',
    ),
  loss: probabilityWithDefault(PERFECT_NETWORK.loss).describe('Probability that a message is lost.'),
  duplicate: probabilityWithDefault(PERFECT_NETWORK.duplicate).describe(
    'Probability that a message is duplicated.',
  ),
  reorder: probabilityWithDefault(PERFECT_NETWORK.reorder).describe(
    'Probability that a message is overtaken by later ones.',
  ),
  lockstep: z
    .boolean()
    .optional()
    .describe('Run in virtual time, one thread at a time, so that a seed repeats exactly.'),
})
  .optional()
  .describe('The network between Maelstrom nodes while no fault is active.');
