import type { z } from 'zod';
import { QUIET_EFFECT } from '../../../nemesis/faults/quiet.ts';
import { strictObjectSchema } from '../fields/fields.ts';
import { ownProperty } from '../fields/diagnostic.ts';
import type { FaultDefinition } from './definition.ts';
import { faultField, timingFields, commonScheduleFields } from './fields.ts';

const planEntrySchema = strictObjectSchema({ fault: faultField('quiet'), ...timingFields('quiet') });
const scheduleEntrySchema = strictObjectSchema(commonScheduleFields('quiet'));

export const quiet: FaultDefinition<
  'quiet',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: ({ fault }, timing) => ({ fault, timing }),
  toPlanFields: ({ fault }) => ({ fault }),
  validate: (entry, { path }) =>
    ownProperty(entry, 'always') === true
      ? [
          {
            path: [...path, 'always'],
            at: 'name',
            message: 'a run with a permanent `quiet` fault has no operations',
          },
        ]
      : [],

  scheduleSchema: scheduleEntrySchema,
  toEffect: () => QUIET_EFFECT,
  toScheduleFields: ({ fault }) => ({ fault }),

  describe: () => 'invoke no operations',
  evidence: () => '',

  exploration: { takesEffectAtOnce: true, isOptIn: true, draw: () => ({}) },
  manualFaults: () => [],
};
