import type { z } from 'zod';
import { describeLostWrites, parseLosses } from '../../../checkers/run/data-losses.ts';
import { faults } from '../../../nemesis/faults/index.ts';
import { strictObjectSchema } from '../fields/fields.ts';
import { MANUAL_TIMING, choicesForTargets } from './manual.ts';
import type { FaultEvidence, FaultDefinition } from './definition.ts';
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
  fault: faultField('crash'),
  target: targetSchema.prefault(faults.crash.defaults.target).describe(TARGET_HELP),
  ...timingFields('crash', {}),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('crash', false),
  nodes: scheduledNodesSchema,
});

/** Describes the kind of crash and the data that was lost, on hosts that record this. */
export function crashEvidence(evidence: FaultEvidence): string {
  const losses = parseLosses(evidence);
  if (losses.length === 0) return '';
  if (losses.every(({ loses }) => loses === 'nothing')) return ' (process kill: unsynced data was kept)';
  return ` (power loss: undid ${losses.map((loss) => `${describeLostWrites(loss)} on ${loss.node}`).join('; ')})`;
}

export const crash: FaultDefinition<
  'crash',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  ...nodeFaultEffect,
  entrySchema: planEntrySchema,
  toPlanFields: ({ timing: _, ...entry }) => entry,

  scheduleSchema: scheduleEntrySchema,

  describe: ({ target }) => `crash ${describeTarget(target)}`,
  evidence: crashEvidence,

  exploration: {
    takesEffectAtOnce: true,
    mayBeInstant: true,
    draw: drawNodeFault,
  },
  manualFaults: (offer) => [
    {
      label: 'crash: kill, restart when healed',
      choices: choicesForTargets(offer, (target) => ({ fault: 'crash', target, timing: MANUAL_TIMING })),
    },
  ],
};
