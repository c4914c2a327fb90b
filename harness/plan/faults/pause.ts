import type { z } from 'zod';
import { faults } from '../../../nemesis/faults/index.ts';
import { strictObjectSchema } from '../fields/fields.ts';
import { MANUAL_TIMING, choicesForTargets } from './manual.ts';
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
  fault: faultField('pause'),
  target: targetSchema.prefault(faults.pause.defaults.target).describe(TARGET_HELP),
  ...timingFields('pause'),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('pause'),
  nodes: scheduledNodesSchema,
});

export const pause: FaultDefinition<
  'pause',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  ...nodeFaultEffect,
  entrySchema: planEntrySchema,
  toPlanFields: ({ timing: _, ...entry }) => entry,

  scheduleSchema: scheduleEntrySchema,

  describe: ({ target }) => `pause ${describeTarget(target)}`,
  evidence: () => '',

  exploration: {
    takesEffectAtOnce: true,
    draw: drawNodeFault,
  },
  manualFaults: (offer) => [
    {
      label: 'pause: stop processes',
      choices: choicesForTargets(offer, (target) => ({ fault: 'pause', target, timing: MANUAL_TIMING })),
    },
  ],
};
