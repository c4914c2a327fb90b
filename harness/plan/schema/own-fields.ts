/** Schema of `workload.functions`, for a workload that is defined in the plan. */
import { z } from 'zod';
import type { Json } from '../../../systems/contract.ts';
import type { ValueSource } from '../../../workloads/own.ts';
import {
  MAX_WEIGHT,
  boundedIntegerSchema,
  strictObjectSchema,
  nonEmptyStringSchema,
} from '../fields/fields.ts';

const VALUES_ERROR_TEXT = 'a list of values, an integer range { min, max }, or a string with the counter {n}';
const integerSchema = z.int({ error: 'an integer' });

const valuesSchema: z.ZodType<ValueSource, ValueSource> = z.union(
  [
    z.array(z.json() as z.ZodType<Json, Json>).min(1),
    strictObjectSchema({ min: integerSchema, max: integerSchema }).refine(({ min, max }) => min <= max),
    nonEmptyStringSchema(VALUES_ERROR_TEXT).refine((pattern) => pattern.includes('{n}')),
  ],
  { error: VALUES_ERROR_TEXT },
);

export const customFunctionsSchema = z.record(
  z.string(),
  strictObjectSchema({
    weight: boundedIntegerSchema(0, MAX_WEIGHT).prefault(1).describe('Relative frequency of the operation.'),
    word: nonEmptyStringSchema('a word')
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
