/** Schema of the `explore` fields that choose a configuration for each seed. */
import { z } from 'zod';

/** The fields that a variant must not change, because they identify the exploration or decide which code is loaded. */
const FIXED_FIELDS = ['name', 'host', 'seed', 'system', 'system.name', 'explore', 'explore.variants'];

const jsonSchema = z.json({ error: 'any value' });
const nameSchema = z.string().regex(/^[A-Za-z][\w.-]*$/, { error: 'a name that starts with a letter' });

function pathMappingSchema<T extends z.ZodType>(value: T) {
  return z
    .record(z.string(), value, { error: 'a mapping of paths such as system.options.reads to values' })
    .check(({ value: settings, issues }) => {
      for (const path of Object.keys(settings).filter((one) => FIXED_FIELDS.includes(one)))
        issues.push({
          code: 'custom',
          input: path,
          path: [path],
          message: `a path other than ${FIXED_FIELDS.join(', ')}`,
        });
    });
}

const isNotEmpty = (items: object): boolean => Object.keys(items).length > 0;

export const swarmFields = {
  variants: z
    .record(
      nameSchema,
      z
        .record(nameSchema, pathMappingSchema(jsonSchema), { error: 'a mapping of choices' })
        .refine(isNotEmpty, { error: 'at least one choice' }),
      { error: 'a mapping of dimensions to choices' },
    )
    .optional()
    .describe(
      'Dimensions, each with named choices. A seed takes one choice of each dimension. A choice maps paths to values, like `--set`.',
    ),
  subsets: pathMappingSchema(
    z
      .union([z.array(jsonSchema), z.record(z.string(), jsonSchema)], { error: 'a list or a mapping' })
      .refine(isNotEmpty, { error: 'at least one item' }),
  )
    .optional()
    .describe('Paths with lists or mappings. A seed sets each path to a non-empty subset of its items.'),
  nemesis: z
    .array(z.record(z.string(), jsonSchema, { error: 'a fault' }), { error: 'a list of faults' })
    .optional()
    .describe('Faults written as in `nemesis`, such as actions. A seed adds each with probability 1/2.'),
};

export type SwarmFields = {
  readonly [Field in keyof typeof swarmFields]?: z.output<(typeof swarmFields)[Field]>;
};
