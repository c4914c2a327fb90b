import { z } from 'zod';
import { isObject, getOwnProperty } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import { faults } from '../../../nemesis/faults/index.ts';
import { minorityOf } from '../../../nemesis/grudge.ts';
import { strictObjectSchema } from '../fields/fields.ts';
import { plural } from '../../../platform/text/text.ts';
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

const POSITION_ERROR_TEXT = 'a number from 0 (inclusive) to 1 (exclusive)';
/** A node with corrupt data may be lost permanently, so the cluster must tolerate losing one. */
const MIN_NODES = 3;

const planEntrySchema = strictObjectSchema({
  fault: faultField('flip'),
  target: targetSchema
    .prefault(faults.flip.defaults.target)
    .describe(`${TARGET_HELP} At most a minority of nodes is affected in one run.`),
  ...timingFields('flip', {}),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('flip', false),
  nodes: scheduledNodesSchema,
  where: z
    .number({ error: POSITION_ERROR_TEXT })
    .min(0, { error: POSITION_ERROR_TEXT })
    .lt(1, { error: POSITION_ERROR_TEXT })
    .describe("Position of the bit, as a fraction of the node's stored data."),
});

export const flip: FaultDefinition<
  'flip',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: ({ fault, target }, timing) => ({ fault, target, timing }),
  toPlanFields: ({ timing: _, ...entry }) => entry,
  validate(_, { path, nodes }) {
    if (nodes === undefined || minorityOf(nodes) > 0) return [];
    const message = `a flipped bit can disable a node permanently, and a cluster of ${plural(nodes, 'node')} cannot lose one`;
    const expected = `a system of at least ${MIN_NODES} nodes`;
    return [{ path: [...path, 'fault'], at: 'value', message, expected }];
  },

  scheduleSchema: scheduleEntrySchema,
  toEffect: ({ fault, nodes, where }) => ({ fault, about: nodes.join(' '), nodes, where }),
  toScheduleFields: ({ fault, nodes, where }) => ({ fault, nodes: [...nodes], where }),

  describe: ({ target }) => `flip a bit on the disk of ${describeTarget(target)}`,
  evidence({ places, after }) {
    if (!isObject(places)) return '';
    const flipTexts = Object.entries(places).map(([node, place]) =>
      place === null
        ? `${node}: nothing stored`
        : `${node} ${stringOrEmpty(getOwnProperty(place, 'file'))}:${Number(getOwnProperty(place, 'offset'))}, now ${stringOrEmpty(getOwnProperty(after, node))}`,
    );
    return ` (${flipTexts.join('; ')})`;
  },

  exploration: { isOptIn: true, minNodes: MIN_NODES, draw: () => ({}) },
  // Not offered as a manual fault, because a flip cannot be undone.
  manualFaults: () => [],
};

function stringOrEmpty(value: Json | undefined): string {
  return typeof value === 'string' ? value : '';
}
