import { z } from 'zod';
import { DATA_LOSS_KINDS } from '../../../nemesis/entry.ts';
import { faults } from '../../../nemesis/faults/index.ts';
import { MAX_SEED } from '../../../nemesis/faults/power-loss.ts';
import { strictObjectSchema } from '../fields/fields.ts';
import { crashEvidence } from './crash.ts';
import { chance, pick } from './draw.ts';
import { drawTarget } from './drawing.ts';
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

const { defaults } = faults['power-loss'];
const SEED_ERROR_TEXT = `an integer from 0 to ${MAX_SEED}`;

const lossesSchema = z
  .enum(DATA_LOSS_KINDS)
  .prefault(defaults.loses)
  .describe(
    'What is lost: all unsynced data (`unsynced`), all but its first pages (`torn`), that and the latest creations, removals and renames (`names`), or random unsynced pages (`pages`). `any` combines `pages` and `names`. `folders` is like `names`, but a name is durable only after a sync of its folder.',
  );

const silentSchema = z
  .boolean()
  .optional()
  .describe(
    'Leaves the connections to other nodes half-open, as a real power loss does. By default they are closed at once.',
  );

const planEntrySchema = strictObjectSchema({
  fault: faultField('power-loss'),
  target: targetSchema.prefault(defaults.target).describe(TARGET_HELP),
  loses: lossesSchema,
  silent: silentSchema,
  ...timingFields('power-loss', {}),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('power-loss', false),
  nodes: scheduledNodesSchema,
  loses: lossesSchema,
  silent: silentSchema,
  seed: z
    .int({ error: SEED_ERROR_TEXT })
    .min(0, { error: SEED_ERROR_TEXT })
    .max(MAX_SEED, { error: SEED_ERROR_TEXT })
    .prefault(0)
    .describe('Chooses the pages and names that survive.'),
});

export const powerLoss: FaultDefinition<
  'power-loss',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: ({ fault, target, loses, silent }, timing) => ({
    fault,
    target,
    loses,
    ...(silent && { silent }),
    timing,
  }),
  toPlanFields: ({ timing: _, ...entry }) => entry,
  validate: () => [],

  scheduleSchema: scheduleEntrySchema,
  toEffect: ({ fault, nodes, loses, seed, silent }) => ({
    fault,
    about: nodes.join(' '),
    nodes,
    loses,
    seed,
    ...(silent && { silent }),
  }),
  toScheduleFields: ({ fault, nodes, loses, seed, silent }) => ({
    fault,
    nodes: [...nodes],
    loses,
    seed,
    ...(silent && { silent }),
  }),

  describe: ({ target, loses, silent }) =>
    `cut the power of ${describeTarget(target)} (loses: ${loses}${silent ? ', silent' : ''})`,
  evidence: crashEvidence,

  exploration: {
    takesEffectAtOnce: true,
    mayBeInstant: true,
    // The modes `pages` and `folders` are not generated, because file systems and programs differ in what they assume.
    draw: (drawing) => ({
      target: drawTarget(drawing),
      loses: pick(['unsynced', 'unsynced', 'torn', 'names'], drawing.random),
      ...(drawing.dimensions.nodes > 1 && chance(50, drawing.random) && { silent: true }),
    }),
  },
  manualFaults: () => [],
};
