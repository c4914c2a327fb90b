import type { z } from 'zod';
import { describeUndone, lossesIn } from '../../checkers/run/data-losses.ts';
import { faults } from '../../nemesis/faults.ts';
import { fields } from '../fields/fields.ts';
import { MANUAL_TIMING, forTargets } from './manual.ts';
import type { FaultEvidence, FaultDefinition } from './definition.ts';
import { faultField, scheduledNodesSchema, targetSchema, timingFields, when, TARGET_HELP } from './fields.ts';
import { drawNodeFault, nodeFaultEffect } from './node-fault.ts';
import { targetWords } from './words.ts';

const planEntrySchema = fields({
  fault: faultField('crash'),
  target: targetSchema.prefault(faults.crash.defaults.target).describe(TARGET_HELP),
  ...timingFields('crash', {}),
});

const scheduleEntrySchema = fields({ ...when('crash', false), nodes: scheduledNodesSchema });

/** Describes the kind of crash and the data that was lost, on hosts that record this. */
export function crashEvidence(evidence: FaultEvidence): string {
  const losses = lossesIn(evidence);
  if (losses.length === 0) return '';
  if (losses.every(({ loses }) => loses === 'nothing')) return ' (process kill: unsynced data was kept)';
  return ` (power loss: undid ${losses.map((loss) => `${describeUndone(loss)} on ${loss.node}`).join('; ')})`;
}

export const crash: FaultDefinition<
  'crash',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  ...nodeFaultEffect,
  written: planEntrySchema,
  toWritten: ({ timing: _, ...entry }) => entry,

  scheduled: scheduleEntrySchema,

  describe: ({ target }) => `crash ${targetWords(target)}`,
  evidence: crashEvidence,

  exploration: {
    isAtOnce: true,
    mayBeInstant: true,
    draw: drawNodeFault,
  },
  byHand: (offer) => [
    {
      label: 'crash: kill, restart when healed',
      choices: forTargets(offer, (target) => ({ fault: 'crash', target, timing: MANUAL_TIMING })),
    },
  ],
};
