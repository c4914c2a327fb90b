import { z } from 'zod';
import { callOf, procedureName } from '../../../nemesis/faults/procedure.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import { ownProperty, inBackticks, type Diagnostic } from '../fields/diagnostic.ts';
import { strictObjectSchema, nonEmptyStringSchema } from '../fields/fields.ts';
import type { FaultDefinition, ValidationContext } from './definition.ts';
import { faultField, timingFields, commonScheduleFields } from './fields.ts';
import { MANUAL_TIMING } from './manual.ts';

const callFields = {
  module: nonEmptyStringSchema('the path of a script or a module, such as ./failover.sh').describe(
    'The script or module, relative to the plan. `fault: ./failover.sh` is short for both fields.',
  ),
  args: z
    .array(z.union([z.string(), z.number().transform(String)], "a string, such as '{leader}' in quotes"))
    .readonly()
    .optional()
    .describe(
      'The arguments of a script. `{leader}`, `{follower}` or another role names a node that has it.',
    ),
  starts: nonEmptyStringSchema("a pattern, such as 'pg_ctl start*'")
    .optional()
    .describe("A script's command that starts the server of a node. `*` stands for any text."),
};

const planEntrySchema = strictObjectSchema({
  fault: faultField('procedure'),
  ...callFields,
  ...timingFields('procedure', {}),
});

const scheduleFields = commonScheduleFields('procedure', false);
const scheduleEntrySchema = strictObjectSchema({
  ...scheduleFields,
  for: scheduleFields.for.prefault('0s').describe('Always 0, because a procedure ends by itself.'),
  ...callFields,
  seed: z.int().optional().describe("The source of its `random`. By default it follows from the run's seed."),
});

export const procedure: FaultDefinition<
  'procedure',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: (fields, timing) => ({ fault: 'procedure', ...callOf(fields), timing }),
  toPlanFields: (entry) => ({ fault: 'procedure', ...callOf(entry) }),
  validate: checkFields,

  scheduleSchema: scheduleEntrySchema,
  validateScheduled: checkFields,
  toEffect: ({ fault, seed, ...fields }) => ({
    fault,
    about: procedureName(fields.module),
    ...callOf(fields),
    ...(seed !== undefined && { seed }),
  }),
  toScheduleFields: ({ about: _, ...fields }) => fields,

  describe: ({ module }) => `run the procedure ${procedureName(module)}`,
  evidence: () => '',

  exploration: { isNeverDrawn: true, draw: () => ({}) },
  manualFaults: ({ procedures = [] }) =>
    procedures.length === 0
      ? []
      : [
          {
            label: 'procedure',
            choices: procedures.map((call) => ({
              label: procedureName(call.module),
              entry: { fault: 'procedure', ...call, timing: MANUAL_TIMING },
            })),
          },
        ],
};

/** Expands `fault: ./failover.mjs` in a raw entry. */
export function expandProcedurePath(entry: unknown): unknown {
  const fault = ownProperty(entry, 'fault');
  if (typeof fault !== 'string' || !(isSystemPath(fault) || /\.([cm]?[jt]s|(ba)?sh|py)$/.test(fault)))
    return entry;
  return { ...(entry as object), fault: 'procedure', module: fault };
}

function checkFields(entry: object, { path }: ValidationContext): Diagnostic[] {
  return ['for', 'always', 'among'].flatMap((field): Diagnostic[] => {
    if ([undefined, false, 0, '0s', '0ms'].some((none) => none === ownProperty(entry, field))) return [];
    const message = `a procedure takes no ${inBackticks(field)}: it chooses its nodes, and ends by itself`;
    return [{ path: [...path, field], at: 'name', message, hint: 'remove this field' }];
  });
}
