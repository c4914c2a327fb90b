/**
 * Schema of `workload.operations`, an explicit list that replaces generated operations:
 *
 *     - { at: 120ms, client: 3, f: put, key: k1, value: "7" }
 *
 * A client that is busy at that time invokes the operation as soon as it is free, so each client keeps its order.
 */
import { z } from 'zod';
import type { Json } from '../../../systems/contract.ts';
import {
  MAX_CLIENTS,
  boundedIntegerSchema,
  duration,
  strictObjectSchema,
  nonEmptyStringSchema,
} from '../fields/fields.ts';

/** Key names of keyed workloads: `k1`, `k2`, …. */
export const KEY_PATTERN = /^k[1-9]\d{0,5}$/;

/** Without this name, the plan's declarations would import `Json` from the package's entry, which is a cycle. */
export interface ArgumentSchema extends z.ZodType<Json, Json> {
  readonly def: z.ZodType['def'];
}

const argumentSchema: ArgumentSchema = z.json({
  error: 'a JSON value',
});

export const operationSchema = strictObjectSchema({
  at: duration().describe('Invocation time, relative to the start of the workload.'),
  client: boundedIntegerSchema(0, MAX_CLIENTS - 1).describe('Index of the client, starting at 0.'),
  f: nonEmptyStringSchema('the name of an operation').describe("Name of one of the workload's operations."),
  key: z
    .string({ error: 'a key such as k1' })
    .regex(KEY_PATTERN, { error: 'a key such as k1' })
    .optional()
    .describe('Key to operate on, such as k1. Required if the workload has several keys.'),
  value: argumentSchema.optional().describe('Argument of the operation. For a cas, `[expected, new]`.'),
});
export type PlanOperation = z.output<typeof operationSchema>;
