/** Validates a user module's `system` export against the contract, since plain JavaScript has no type check. */
import { z } from 'zod';
import type { Invariant } from '../../systems/contract.ts';
import { thrownText } from '../user-error.ts';

const words = z.array(z.string({ error: 'expected a string' }), { error: 'expected a list of strings' });
const explained = z.record(z.string(), z.string({ error: 'expected a string' }), {
  error: 'expected a mapping of names to one-line descriptions',
});
const count = z.int({ error: 'expected a whole number' }).min(1, { error: 'expected 1 or more' });
const made = z.custom<unknown>((value) => typeof value === 'function', { error: 'expected a function' });
const about = { about: z.string({ error: 'expected a string' }) };
const number = z.number({ error: 'expected a number' });

const optionShape = z.discriminatedUnion(
  'kind',
  [
    z.object({ ...about, kind: z.literal('duration'), default: number, min: number, max: number }),
    z.object({ ...about, kind: z.literal('count'), default: number, min: number, max: number }),
    z.object({ ...about, kind: z.literal('flag'), default: z.boolean({ error: 'expected true or false' }) }),
    z.object({ ...about, kind: z.literal('choice'), default: z.string(), values: words }),
    z.object({ ...about, kind: z.literal('text'), default: z.string() }),
  ],
  { error: "expected an option of kind 'duration', 'count', 'flag', 'choice' or 'text'" },
);

const INVARIANT = 'expected a function that makes a new { name, about, observe } each time';
const invariantShape = z.unknown().superRefine((make, context) => {
  try {
    if (!makesInvariants(make)) context.addIssue(INVARIANT);
  } catch (error) {
    context.addIssue(`${INVARIANT}, but it threw: ${thrownText(error)}`);
  }
});

/** Checks that `make` returns a new invariant each time. State from another run would cause false violations. */
function makesInvariants(make: unknown): boolean {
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
      command: made.optional(),
      processes: z.record(z.string(), made).optional(),
      kinds: z
        .record(z.string(), z.object({ nodes: z.object({ default: count, min: count, max: count }) }))
        .optional(),
      ready: made.optional(),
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
    ...about,
    roles: words,
    leaderRole: z.string({ error: 'expected one of the roles' }),
    nodes: z
      .object({ default: count, min: count, max: count }, { error: 'expected { default, min, max }' })
      .refine(({ default: usual, min, max }) => min <= usual && usual <= max, {
        error: 'expected min ≤ default ≤ max',
      }),
    operations: words,
    bugs: explained,
    options: z.record(z.string(), optionShape, { error: 'expected a mapping of options' }),
    marks: explained.optional(),
    invariants: z.array(invariantShape, { error: 'expected a list of functions' }).optional(),
    createClient: made,
  },
  { error: 'expected an object' },
);

const nodesShape = traitsShape.extend({
  createNode: made,
  actions: z
    .record(z.string(), z.object({ ...about, run: made }), { error: 'expected a mapping of actions' })
    .optional(),
});
const programSystemShape = traitsShape.extend({ program: programShape });

/** Returns a one-line description of the problems, or undefined if the system is valid. */
export function wrongSystem(value: unknown): string | undefined {
  const isProgram = typeof value === 'object' && value !== null && 'program' in value;
  const read = (isProgram ? programSystemShape : nodesShape).safeParse(value);
  if (read.success) return undefined;
  const wrong = read.error.issues.map(({ path, message }) => `${['system', ...path].join('.')}: ${message}`);
  const more = wrong.length > MOST ? `, and ${wrong.length - MOST} more` : '';
  return `${wrong.slice(0, MOST).join('; ')}${more}`;
}

const MOST = 5;
