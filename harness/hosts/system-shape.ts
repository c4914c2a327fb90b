/** Validates a user module's `system` export against the contract, since plain JavaScript has no type check. */
import { z } from 'zod';
import type { Invariant } from '../../systems/contract.ts';
import { thrownText } from '../../platform/node/user-error.ts';

const stringListSchema = z.array(z.string({ error: 'expected a string' }), {
  error: 'expected a list of strings',
});
const descriptionMapSchema = z.record(z.string(), z.string({ error: 'expected a string' }), {
  error: 'expected a mapping of names to one-line descriptions',
});
const positiveIntegerSchema = z
  .int({ error: 'expected a whole number' })
  .min(1, { error: 'expected 1 or more' });
const functionSchema = z.custom<unknown>((value) => typeof value === 'function', {
  error: 'expected a function',
});
const aboutField = { about: z.string({ error: 'expected a string' }) };
const numberSchema = z.number({ error: 'expected a number' });

const optionShape = z.discriminatedUnion(
  'kind',
  [
    z.object({
      ...aboutField,
      kind: z.literal('duration'),
      default: numberSchema,
      min: numberSchema,
      max: numberSchema,
    }),
    z.object({
      ...aboutField,
      kind: z.literal('count'),
      default: numberSchema,
      min: numberSchema,
      max: numberSchema,
    }),
    z.object({
      ...aboutField,
      kind: z.literal('flag'),
      default: z.boolean({ error: 'expected true or false' }),
    }),
    z.object({ ...aboutField, kind: z.literal('choice'), default: z.string(), values: stringListSchema }),
    z.object({ ...aboutField, kind: z.literal('text'), default: z.string() }),
  ],
  { error: "expected an option of kind 'duration', 'count', 'flag', 'choice' or 'text'" },
);

const INVARIANT_ERROR_TEXT = 'expected a function that makes a new { name, about, observe } each time';
const invariantShape = z.unknown().superRefine((make, context) => {
  try {
    if (!checkInvariantFactory(make)) context.addIssue(INVARIANT_ERROR_TEXT);
  } catch (error) {
    context.addIssue(`${INVARIANT_ERROR_TEXT}, but it threw: ${thrownText(error)}`);
  }
});

/** Checks that `make` returns a new invariant each time. State from another run would cause false violations. */
function checkInvariantFactory(make: unknown): boolean {
  if (typeof make !== 'function') return false;
  const [one, other] = [make(), make()] as Partial<Invariant>[];
  const { name, about, observe } = one ?? {};
  const isWhole = typeof name === 'string' && typeof about === 'string' && typeof observe === 'function';
  return isWhole && one !== other;
}

/** The parts of `Program` that can be validated before it starts. */
const programShape = z
  .object(
    {
      needs: z.array(z.object({ name: z.string(), package: z.string().optional() }), {
        error: 'expected a list of { name, package }',
      }),
      command: functionSchema.optional(),
      processes: z.record(z.string(), functionSchema).optional(),
      kinds: z
        .record(
          z.string(),
          z.object({
            nodes: z.object({
              default: positiveIntegerSchema,
              min: positiveIntegerSchema,
              max: positiveIntegerSchema,
            }),
          }),
        )
        .optional(),
      ready: functionSchema.optional(),
    },
    { error: 'expected { needs, command, ready, … }' },
  )
  .refine(({ command, processes, kinds }) => (command ?? processes ?? kinds) !== undefined, {
    error: 'expected `command`, `processes` or `kinds`',
  });

/** The parts of a system that can be validated before any node or client is created. */
const traitsShape = z.object(
  {
    name: z.string({ error: 'expected a string' }),
    ...aboutField,
    roles: stringListSchema,
    leaderRole: z.string({ error: 'expected one of the roles' }),
    nodes: z
      .object(
        { default: positiveIntegerSchema, min: positiveIntegerSchema, max: positiveIntegerSchema },
        { error: 'expected { default, min, max }' },
      )
      .refine(({ default: usual, min, max }) => min <= usual && usual <= max, {
        error: 'expected min ≤ default ≤ max',
      }),
    operations: stringListSchema,
    bugs: descriptionMapSchema,
    options: z.record(z.string(), optionShape, { error: 'expected a mapping of options' }),
    marks: descriptionMapSchema.optional(),
    invariants: z.array(invariantShape, { error: 'expected a list of functions' }).optional(),
    createClient: functionSchema,
    delivery: z
      .array(z.enum(['route', 'resend']), { error: 'expected a list of route and resend' })
      .optional(),
  },
  { error: 'expected an object' },
);

const nodesShape = traitsShape.extend({
  createNode: functionSchema,
  asynchronous: z.boolean({ error: 'expected true or false' }).optional(),
  shared: stringListSchema.optional(),
  actions: z
    .record(z.string(), z.object({ ...aboutField, run: functionSchema }), {
      error: 'expected a mapping of actions',
    })
    .optional(),
});
const programSystemShape = traitsShape.extend({ program: programShape });

/** Returns a one-line description of the problems, or undefined if the system is valid. */
export function systemProblemText(value: unknown): string | undefined {
  const isProgram = typeof value === 'object' && value !== null && 'program' in value;
  const read = (isProgram ? programSystemShape : nodesShape).safeParse(value);
  if (read.success) return undefined;
  const problems = read.error.issues.map(
    ({ path, message }) => `${['system', ...path].join('.')}: ${message}`,
  );
  const moreSuffix = problems.length > MAX_PROBLEMS ? `, and ${problems.length - MAX_PROBLEMS} more` : '';
  return `${problems.slice(0, MAX_PROBLEMS).join('; ')}${moreSuffix}`;
}

const MAX_PROBLEMS = 5;
