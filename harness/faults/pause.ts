import type { z } from 'zod';
import { faults } from '../../nemesis/faults.ts';
import { fields } from '../fields/fields.ts';
import { MANUAL_TIMING, forTargets } from './manual.ts';
import type { FaultDefinition } from './definition.ts';
import { faultField, scheduledNodesSchema, targetSchema, timingFields, when, TARGET_HELP } from './fields.ts';
import { drawNodeFault, nodeFaultEffect } from './node-fault.ts';
import { targetWords } from './words.ts';

const planEntrySchema = fields({
  fault: faultField('pause'),
  target: targetSchema.prefault(faults.pause.defaults.target).describe(TARGET_HELP),
  ...timingFields('pause'),
});

const scheduleEntrySchema = fields({ ...when('pause'), nodes: scheduledNodesSchema });

export const pause: FaultDefinition<
  'pause',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  ...nodeFaultEffect,
  written: planEntrySchema,
  toWritten: ({ timing: _, ...entry }) => entry,

  scheduled: scheduleEntrySchema,

  describe: ({ target }) => `pause ${targetWords(target)}`,
  evidence: () => '',

  exploration: {
    isAtOnce: true,
    draw: drawNodeFault,
  },
  byHand: (offer) => [
    {
      label: 'pause: stop processes',
      choices: forTargets(offer, (target) => ({ fault: 'pause', target, timing: MANUAL_TIMING })),
    },
  ],
};
