/** The plan's `rounds`, and the fields of a load that a round shares with `workload`. */
import { z } from 'zod';
import {
  boundedIntegerSchema,
  duration,
  MAX_ROUNDS,
  MAX_WEIGHT,
  rate,
  strictObjectSchema,
} from '../fields/fields.ts';

export const burstSchema = strictObjectSchema({
  rate: rate.describe('Total rate during a burst.'),
  after: duration().prefault('0s').describe('Start of the first burst.'),
  every: duration({ positive: true }).describe('Time from one start to the next.'),
  for: duration({ positive: true }).describe('Duration of each burst.'),
});

export const weightsSchema = z.record(z.string(), boundedIntegerSchema(0, MAX_WEIGHT), {
  error: 'a mapping of operations to weights',
});

export const scenariosSchema = z.array(z.string(), { error: 'a list of names' }).readonly();

export const roundsSchema = z
  .array(
    strictObjectSchema({
      time: duration({ positive: true }).describe('Duration of its load and its faults.'),
      rate: rate.optional().describe('Defaults to `workload.rate`.'),
      ops: weightsSchema.optional().describe('Other weights for the operations of `workload.ops`.'),
      burst: burstSchema.optional().describe('As in `workload`.'),
      scenarios: scenariosSchema.optional().describe('A label, as for the plan.'),
    }),
    { error: 'a list such as [{ time: 2s }]' },
  )
  .max(MAX_ROUNDS, { error: `at most ${MAX_ROUNDS} rounds` })
  .describe(
    "[Rounds](exploring.md#rounds) on the same cluster, before the plan's own `time`. An entry of `nemesis` joins one with `round`. `explore` sets this for programs.",
  );
