import type { z } from 'zod';
import { faults } from '../../../nemesis/faults/index.ts';
import { strictObjectSchema } from '../fields/fields.ts';
import type { FaultDefinition } from './definition.ts';
import {
  faultField,
  scheduledNodesSchema,
  targetSchema,
  timingFields,
  commonScheduleFields,
  TARGET_HELP,
} from './fields.ts';
import { drawNodeFault, nodeFaultEffect } from './node-fault.ts';
import { describeTarget } from './words.ts';

const planEntrySchema = strictObjectSchema({
  fault: faultField('shutdown'),
  target: targetSchema.prefault(faults.shutdown.defaults.target).describe(TARGET_HELP),
  ...timingFields('shutdown', {}),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('shutdown', false),
  nodes: scheduledNodesSchema,
});

export const shutdown: FaultDefinition<
  'shutdown',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  ...nodeFaultEffect,
  entrySchema: planEntrySchema,
  toPlanFields: ({ timing: _, ...entry }) => entry,

  scheduleSchema: scheduleEntrySchema,

  describe: ({ target }) => `shut down ${describeTarget(target)}`,
  evidence: ({ killed }) =>
    Array.isArray(killed) ? ` (${killed.join(' ')} ignored the signal and had to be killed)` : '',

  exploration: { takesEffectAtOnce: true, mayBeInstant: true, draw: drawNodeFault },
  manualFaults: () => [],
};
