import type { z } from 'zod';
import { faults } from '../../nemesis/faults.ts';
import { fields } from '../fields/fields.ts';
import type { FaultDefinition } from './definition.ts';
import { faultField, nodes, target, timingFields, when, TARGET_HELP } from './fields.ts';
import { drawNodeFault, nodeFaultEffect } from './node-fault.ts';
import { targetWords } from './words.ts';

const written = fields({
  fault: faultField('shutdown'),
  target: target.prefault(faults.shutdown.defaults.target).describe(TARGET_HELP),
  ...timingFields('shutdown', {}),
});

const scheduled = fields({ ...when('shutdown', false), nodes });

export const shutdown: FaultDefinition<'shutdown', z.output<typeof written>, z.output<typeof scheduled>> = {
  ...nodeFaultEffect,
  written,
  toWritten: ({ timing: _, ...entry }) => entry,

  scheduled,

  describe: ({ target }) => `shut down ${targetWords(target)}`,
  evidence: ({ killed }) =>
    Array.isArray(killed) ? ` (${killed.join(' ')} ignored the signal and had to be killed)` : '',

  exploration: { isAtOnce: true, mayBeInstant: true, draw: drawNodeFault },
  byHand: () => [],
};
