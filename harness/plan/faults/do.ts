import type { z } from 'zod';
import { faults } from '../../../nemesis/faults/index.ts';
import { strictObjectSchema, nonEmptyStringSchema } from '../fields/fields.ts';
import { ownProperty, unknownNameDiagnostic, type Diagnostic } from '../fields/diagnostic.ts';
import type { ValidationContext, FaultDefinition } from './definition.ts';
import {
  faultField,
  scheduledNodesSchema,
  targetSchema,
  timingFields,
  commonScheduleFields,
  TARGET_HELP,
} from './fields.ts';
import { describeTarget } from './words.ts';

const planEntrySchema = strictObjectSchema({
  fault: faultField('do'),
  run: nonEmptyStringSchema('the name of an action').describe(
    "The action to run: one from the system's README or from `system.actions`.",
  ),
  target: targetSchema.prefault(faults.do.defaults.target).describe(TARGET_HELP),
  ...timingFields('do', {}),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('do', false),
  nodes: scheduledNodesSchema,
  run: nonEmptyStringSchema('the name of an action').describe('The action to run.'),
});

export const doFault: FaultDefinition<
  'do',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: ({ fault, run, target }, timing) => ({ fault, run, target, timing }),
  toPlanFields: ({ timing: _, ...entry }) => entry,
  validate: checkAction,

  scheduleSchema: scheduleEntrySchema,
  validateScheduled: checkAction,
  toEffect: ({ fault, nodes, run }) => ({ fault, about: `${run} on ${nodes.join(' ')}`, nodes, run }),
  toScheduleFields: ({ fault, nodes, run }) => ({ fault, nodes: [...nodes], run }),

  describe: ({ run, target }) => `${run} on ${describeTarget(target)}`,
  evidence: () => '',

  exploration: { isNeverDrawn: true, draw: () => ({}) },
  manualFaults: () => [],
};

function checkAction(entry: object, { path, actions }: ValidationContext): Diagnostic[] {
  const run = ownProperty(entry, 'run');
  if (typeof run !== 'string' || actions.includes(run)) return [];
  if (actions.length === 0)
    return [{ path: [...path, 'run'], at: 'value', message: 'this system has no actions' }];
  return [unknownNameDiagnostic([...path, 'run'], 'action', run, actions)];
}
