import type { z } from 'zod';
import { faults } from '../../nemesis/faults.ts';
import { fields } from '../fields/fields.ts';
import type { FaultDefinition } from './definition.ts';
import { faultField, scheduledNodesSchema, targetSchema, timingFields, when, TARGET_HELP } from './fields.ts';
import { drawNodeFault, nodeFaultEffect } from './node-fault.ts';
import { targetWords } from './words.ts';

const planEntrySchema = fields({
  fault: faultField('shutdown'),
  target: targetSchema.prefault(faults.shutdown.defaults.target).describe(TARGET_HELP),
  ...timingFields('shutdown', {}),
});

const scheduleEntrySchema = fields({ ...when('shutdown', false), nodes: scheduledNodesSchema });

export const shutdown: FaultDefinition<
  'shutdown',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  ...nodeFaultEffect,
  written: planEntrySchema,
  toWritten: ({ timing: _, ...entry }) => entry,

  scheduled: scheduleEntrySchema,

  describe: ({ target }) => `shut down ${targetWords(target)}`,
  evidence: ({ killed }) =>
    Array.isArray(killed) ? ` (${killed.join(' ')} ignored the signal and had to be killed)` : '',

  exploration: { isAtOnce: true, mayBeInstant: true, draw: drawNodeFault },
  byHand: () => [],
};
