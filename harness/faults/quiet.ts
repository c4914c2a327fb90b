import type { z } from 'zod';
import { QUIET_EFFECT } from '../../nemesis/quiet.ts';
import { fields } from '../fields/fields.ts';
import { ownProperty } from '../fields/diagnostic.ts';
import type { FaultDefinition } from './definition.ts';
import { faultField, timingFields, when } from './fields.ts';

const planEntrySchema = fields({ fault: faultField('quiet'), ...timingFields('quiet') });
const scheduleEntrySchema = fields(when('quiet'));

export const quiet: FaultDefinition<
  'quiet',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  written: planEntrySchema,
  toEntry: ({ fault }, timing) => ({ fault, timing }),
  toWritten: ({ fault }) => ({ fault }),
  mistakes: (entry, { path }) =>
    ownProperty(entry, 'always') === true
      ? [
          {
            path: [...path, 'always'],
            at: 'name',
            message: 'a run with a permanent `quiet` fault has no operations',
          },
        ]
      : [],

  scheduled: scheduleEntrySchema,
  toEffect: () => QUIET_EFFECT,
  toScheduled: ({ fault }) => ({ fault }),

  describe: () => 'invoke no operations',
  evidence: () => '',

  exploration: { isAtOnce: true, onlyIfAsked: true, draw: () => ({}) },
  byHand: () => [],
};
