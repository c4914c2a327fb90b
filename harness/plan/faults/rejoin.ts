import type { z } from 'zod';
import { faults } from '../../../nemesis/faults/index.ts';
import type { Diagnostic } from '../fields/diagnostic.ts';
import { strictObjectSchema } from '../fields/fields.ts';
import type { FaultDefinition, ValidationContext } from './definition.ts';
import {
  commonScheduleFields,
  faultField,
  scheduledNodesSchema,
  targetSchema,
  timingFields,
  TARGET_HELP,
} from './fields.ts';
import { describeTarget } from './words.ts';

const planEntrySchema = strictObjectSchema({
  fault: faultField('rejoin'),
  target: targetSchema
    .prefault(faults.rejoin.defaults.target)
    .describe(`${TARGET_HELP} Each start takes one of them.`),
  ...timingFields('rejoin', {}),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('rejoin', false),
  nodes: scheduledNodesSchema,
});

export const rejoin: FaultDefinition<
  'rejoin',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: ({ fault, target }, timing) => ({ fault, target, timing }),
  toPlanFields: ({ timing: _, ...entry }) => entry,
  validate: checkMembership,

  scheduleSchema: scheduleEntrySchema,
  validateScheduled(entry, context) {
    const { nodes } = entry as { readonly nodes?: unknown };
    if (!Array.isArray(nodes) || nodes.length <= 1) return checkMembership(entry, context);
    return [{ path: [...context.path, 'nodes'], at: 'value', message: 'only one node can rejoin at a time' }];
  },
  toEffect: ({ fault, nodes }) => ({ fault, about: nodes.join(' '), nodes }),
  toScheduleFields: ({ fault, nodes }) => ({ fault, nodes: [...nodes] }),

  describe: ({ target }) => `remove ${describeTarget(target)} from the cluster, wipe it and add it again`,
  evidence: () => '',

  // It is not a family of its own, but joins the faults of some seeds if the plan has `system.membership`.
  exploration: { isNeverDrawn: true, draw: () => ({}) },
  manualFaults: () => [],
};

function checkMembership(_: object, { path, hasMembership }: ValidationContext): Diagnostic[] {
  if (hasMembership) return [];
  const message = 'this plan does not say how to remove and add a member';
  return [{ path: [...path, 'fault'], at: 'value', message, hint: 'add `system.membership`' }];
}
