import type { z } from 'zod';
import { getOwnProperty } from '../../../history/json.ts';
import { faults } from '../../../nemesis/faults/index.ts';
import { strictObjectSchema, nonEmptyStringSchema } from '../fields/fields.ts';
import { ownProperty, type Diagnostic } from '../fields/diagnostic.ts';
import type { FaultDefinition } from './definition.ts';
import {
  faultField,
  scheduledNodesSchema,
  targetSchema,
  timingFields,
  commonScheduleFields,
  TARGET_HELP,
} from './fields.ts';
import { describeTarget } from './words.ts';

const releaseFolderSchema = nonEmptyStringSchema('a folder').describe(
  'Folder that holds the executables of the other release, as in `system.bin`. Relative to the plan.',
);

const planEntrySchema = strictObjectSchema({
  fault: faultField('upgrade'),
  to: releaseFolderSchema,
  target: targetSchema.prefault(faults.upgrade.defaults.target).describe(TARGET_HELP),
  ...timingFields('upgrade', {}),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('upgrade', false),
  nodes: scheduledNodesSchema,
  to: releaseFolderSchema,
});

export const upgrade: FaultDefinition<
  'upgrade',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: ({ fault, to, target }, timing) => ({ fault, to, target, timing }),
  toPlanFields: ({ timing: _, ...entry }) => entry,
  validate(entry, { path }): Diagnostic[] {
    if (ownProperty(entry, 'always') !== true) return [];
    return [
      {
        path: [...path, 'always'],
        at: 'name',
        message: 'an upgrade cannot last the whole run',
        hint: 'use `every`',
      },
    ];
  },

  scheduleSchema: scheduleEntrySchema,
  toEffect: ({ fault, nodes, to }) => ({ fault, about: nodes.join(' '), nodes, to }),
  toScheduleFields: ({ fault, nodes, to }) => ({ fault, nodes: [...nodes], to }),

  describe: ({ to, target }) => `upgrade ${describeTarget(target)} to ${to}, one at a time`,
  evidence({ versions }) {
    const [change] = Object.values(versions ?? {});
    return change === undefined
      ? ''
      : ` (from ${String(getOwnProperty(change, 'from'))} to ${String(getOwnProperty(change, 'to'))})`;
  },

  exploration: { isNeverDrawn: true, draw: () => ({}) },
  manualFaults: () => [],
};
