import { z } from 'zod';
import { isHarnessMoment } from '../../../nemesis/moments/moment.ts';
import { ownProperty, type Diagnostic } from '../fields/diagnostic.ts';
import { strictObjectSchema } from '../fields/fields.ts';
import type { FaultDefinition, ValidationContext } from './definition.ts';
import { faultField, scheduledNodesSchema, timingFields, commonScheduleFields } from './fields.ts';
import { rawOperationOf } from './moment-fields.ts';
import { nodeFaultEffect } from './node-fault.ts';

const planEntrySchema = strictObjectSchema({
  fault: faultField('hold'),
  target: z.literal('trigger').prefault('trigger').describe('The node that reached the moment of `on`.'),
  ...timingFields('hold'),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('hold'),
  nodes: scheduledNodesSchema,
});

function checkHoldEntry(entry: object, { path }: ValidationContext): readonly Diagnostic[] {
  const on = ownProperty(entry, 'on');
  if (typeof on !== 'object' || isHarnessMoment({ operation: rawOperationOf(on) })) {
    const message =
      '`hold` delays the thread that enters a function, changes a file or uses a connection, so it needs such a moment';
    const field = on === undefined ? 'fault' : 'on';
    return [{ path: [...path, field], at: 'value', message, hint: 'for example, on: { enter: WAL.Save }' }];
  }
  if (ownProperty(entry, 'after') === undefined) return [];
  const message = '`hold` takes no `after`: the thread would have moved on';
  return [{ path: [...path, 'after'], at: 'name', message, hint: 'choose a later occurrence with `nth`' }];
}

export const hold: FaultDefinition<
  'hold',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  ...nodeFaultEffect,
  entrySchema: planEntrySchema,
  toPlanFields: ({ fault }) => ({ fault, target: 'trigger' }),
  validate: checkHoldEntry,

  scheduleSchema: scheduleEntrySchema,
  validateScheduled: checkHoldEntry,

  describe: () => 'hold a thread',
  evidence: () => '',

  exploration: { takesEffectAtOnce: true, isNeverDrawn: true, draw: () => ({}) },
  manualFaults: () => [],
};
