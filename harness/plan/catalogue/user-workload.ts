/** Validates the `workload` export of a custom module and applies defaults. */
import { models, validateMembers, type Model } from 'porcupine-ts';
import { z } from 'zod';
import type { Input, Output } from '../../../checkers/linearizable/recorded-operations.ts';
import { wrapUserModel } from '../../../checkers/user-model/user-model.ts';
import type { Generator, Random, Workload, WorkloadOptions } from '../../../workloads/types.ts';
import { Weights } from '../../../workloads/weights.ts';
import { guardedWorkload } from './guarded-workload.ts';

/** The `workload` export of a custom module. Omitted properties get defaults. */
export interface UserWorkload extends Partial<Omit<Workload, 'name' | 'generator' | 'model'>> {
  /** The relative weight of each operation. */
  readonly functions: Workload['functions'];
  /** The model to check against: the name of a built-in model, or a model object. */
  readonly model?: string | Model<unknown, Input, Output>;
  generator(options: UserOptions, random: Random): Generator;
}

export interface UserOptions extends WorkloadOptions {
  /** Returns a random operation name, according to the plan's weights. */
  drawFunction(): string;
}

const functionSchema = z.custom<unknown>((value) => typeof value === 'function', {
  error: 'expected a function',
});
const workloadShape = z
  .object(
    {
      functions: z
        .record(z.string(), z.number({ error: 'expected a weight' }).min(0, { error: 'expected a weight' }), {
          error: 'expected a mapping of operations to weights',
        })
        .refine((functions) => Object.keys(functions).length > 0, {
          error: 'expected at least one operation',
        }),
      generator: functionSchema,
      check: functionSchema.optional(),
      model: z
        .union(
          [
            z.enum(Object.keys(models)),
            z.object({ name: z.string(), init: functionSchema, step: functionSchema }),
          ],
          {
            error: 'expected the name of a model (`faultline list models`), or { name, init, step }',
          },
        )
        .optional(),
      object: z.string({ error: 'expected an object type, such as counter or set' }).optional(),
      checks: z.array(z.string(), { error: 'expected a list of checks' }).optional(),
    },
    { error: 'expected an object' },
  )
  .refine(({ model, checks, check }) => (model ?? checks ?? check) !== undefined, {
    path: ['model'],
    error: 'expected a model, a `check` function, or `checks` that do not need a model',
  });

/** Returns the workload with defaults applied, or a one-line error message. */
export function validateUserWorkload(name: string, exported: unknown): Workload | { readonly wrong: string } {
  const read = workloadShape.safeParse(exported);
  if (read.success) {
    const { model } = exported as UserWorkload;
    try {
      if (typeof model === 'object') validateMembers(model);
    } catch (error) {
      return { wrong: `workload.model: ${(error as TypeError).message}` };
    }
    return guardedWorkload(withWorkloadDefaults(name, exported as UserWorkload));
  }
  const problems = read.error.issues.map(
    ({ path, message }) => `${['workload', ...path].join('.')}: ${message}`,
  );
  return { wrong: problems.join('; ') };
}

function withWorkloadDefaults(name: string, givenWorkload: UserWorkload): Workload {
  const {
    model,
    checks = model === undefined ? [] : (['linearizable'] as const),
    generator: _,
    ...rest
  } = givenWorkload;
  const resolvedModel = typeof model === 'string' ? models[model]!.make() : model && wrapUserModel(model);
  return {
    about: 'custom workload',
    defaultKeys: 3,
    needs: Object.keys(givenWorkload.functions).map((f) => givenWorkload.words?.[f] ?? f),
    toClient: ({ f, ...invocation }) => ({ ...invocation, f: givenWorkload.words?.[f] ?? f }),
    fromClient: (_, completion) => completion,
    ...rest,
    checks: [...new Set([...checks, ...(givenWorkload.check ? (['workload'] as const) : [])])],
    ...(givenWorkload.check && { check: givenWorkload.check.bind(givenWorkload) }),
    name,
    ...(resolvedModel && { model: resolvedModel }),
    generator(options, random) {
      const weights = new Weights(options.ops, Object.keys(givenWorkload.functions));
      return givenWorkload.generator({ ...options, drawFunction: () => weights.draw(random) }, random);
    },
  };
}
