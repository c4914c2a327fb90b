/** Schema of `workload.functions`, for a workload that is defined in the plan. */
import { z } from 'zod';
import type { Json } from '../../systems/contract.ts';
import type { ValueSource } from '../../workloads/own.ts';
import { MAX_WEIGHT, count, fields, text } from '../fields/fields.ts';

const VALUES_EXPECTATION =
  'a list of values, an integer range { min, max }, or a string with the counter {n}';
const integerSchema = z.int({ error: 'an integer' });

const valuesSchema: z.ZodType<ValueSource, ValueSource> = z.union(
  [
    z.array(z.json() as z.ZodType<Json, Json>).min(1),
    fields({ min: integerSchema, max: integerSchema }).refine(({ min, max }) => min <= max),
    text(VALUES_EXPECTATION).refine((pattern) => pattern.includes('{n}')),
  ],
  { error: VALUES_EXPECTATION },
);

export const ownFunctionsSchema = z.record(
  z.string(),
  fields({
    weight: count(0, MAX_WEIGHT).prefault(1).describe('Relative frequency of the operation.'),
    word: text('a word')
      .optional()
      .describe("Name of the operation in the system's client. Defaults to the name in the model."),
    value: valuesSchema
      .optional()
      .describe(
        'Arguments to generate: a list, a range or a string with the counter `{n}`. Defaults to increasing integers if the model allows them.',
      ),
  }),
  { error: 'a mapping of operations' },
);
