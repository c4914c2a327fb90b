import { z } from 'zod';
import { describeCut } from '../../../nemesis/cut.ts';
import { DIRECTIONS, CUT_MODES, PARTITION_SHAPES, type PartitionShape } from '../../../nemesis/entry.ts';
import { faults } from '../../../nemesis/faults/index.ts';
import { cutSuffix } from '../../../nemesis/faults/partition.ts';
import { shapes } from '../../../nemesis/grudge.ts';
import { portField, portText } from '../../../nemesis/link-sets.ts';
import { chance, pick } from './draw.ts';
import { strictObjectSchema } from '../fields/fields.ts';
import { linksField, groupBidirectionalLinks } from '../fields/links.ts';
import {
  lookup,
  formatAlternatives,
  ownProperty,
  inBackticks,
  type Diagnostic,
} from '../fields/diagnostic.ts';
import { formatWithCommas } from '../../../platform/text/text.ts';
import { MANUAL_TIMING, type ManualFaultChoice } from './manual.ts';
import type { ValidationContext, FaultDefinition } from './definition.ts';
import { faultField, portSchema, targetSchema, timingFields, commonScheduleFields } from './fields.ts';

const { defaults } = faults.partition;
const MODE_HELP =
  '`stall` holds data until the partition heals, `reset` resets connections, and `discard` drops messages. With `forget`, the connections that exist stay silent for ever.';

const planEntrySchema = strictObjectSchema({
  fault: faultField('partition'),
  shape: z
    .enum(PARTITION_SHAPES)
    .prefault(defaults.shape)
    .describe('How the network is split. Defaults to `one` if `target` is given, or for two nodes.'),
  direction: z
    .enum(DIRECTIONS)
    .prefault(defaults.direction)
    .describe('The direction to block, as seen from the isolated side.'),
  mode: z.enum(CUT_MODES).prefault(defaults.mode).describe(MODE_HELP),
  target: targetSchema
    .optional()
    .describe('The nodes to isolate, for the shapes `one`, `clients` and `partial`. Random by default.'),
  port: portSchema,
  ...timingFields('partition'),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('partition'),
  links: linksField.describe('The links to cut.'),
  port: portSchema,
  mode: z.enum(CUT_MODES).prefault(defaults.mode).describe(MODE_HELP),
});

/** `partial` shows something new only if it lasts, so a search draws it only for `require.outage`. */
const BRIEF_SHAPES = PARTITION_SHAPES.filter((shape) => shape !== 'partial');
/** Shapes that are generated twice as often, because they separate nodes that must agree. */
const PREFERRED_SHAPES: readonly PartitionShape[] = ['isolate-leader', 'majority-minority', 'one'];

export const partition: FaultDefinition<
  'partition',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: ({ fault, shape, direction, mode, target, port }, timing) => ({
    fault,
    shape,
    direction,
    mode,
    ...portField({ port }),
    ...(target !== undefined && { target }),
    timing,
  }),
  toPlanFields: ({ timing: _, ...entry }) => entry,
  validate: checkShape,

  scheduleSchema: scheduleEntrySchema,
  toEffect({ fault, links, mode, port }) {
    const cut = groupBidirectionalLinks(links).flat();
    const { isolated, about } = describeCut(cut);
    return {
      fault,
      isolated,
      about: about + cutSuffix({ mode, port }),
      links: cut,
      ...portField({ port }),
      mode,
    };
  },
  toScheduleFields: ({ fault, links, mode, port }) => ({ fault, links, ...portField({ port }), mode }),

  describe({ shape, direction, mode, port }) {
    const directionSuffix = direction === 'both' ? '' : `, direction ${direction}`;
    return `partition (${shape}${directionSuffix}${mode === 'stall' ? '' : `, by ${mode}`})${portText({ port })}`;
  },
  evidence({ offered, delivered }) {
    if (typeof offered !== 'number' || typeof delivered !== 'number') return '';
    return ` (${formatWithCommas(offered)} bytes offered, ${formatWithCommas(delivered)} delivered during the fault)`;
  },

  exploration: {
    takesEffectAtOnce: true,
    draw({ space, dimensions, isTriggered, random }) {
      // Usually isolate just the node that reached the mark, since that node is at the critical moment.
      const lone = isTriggered && shapes.one.minNodes <= dimensions.nodes && chance(60, random);
      const shape = lone
        ? 'one'
        : pick(
            [...BRIEF_SHAPES, ...PREFERRED_SHAPES].filter(
              (name) => shapes[name].minNodes <= dimensions.nodes,
            ),
            random,
          );
      const { sided, targeted } = shapes[shape];
      return {
        shape,
        mode: pick(space.modes, random),
        ...(sided && { direction: chance(60, random) ? 'both' : pick(DIRECTIONS, random) }),
        ...(targeted && { target: lone || (isTriggered && chance(50, random)) ? 'trigger' : 'one' }),
      };
    },
  },
  manualFaults({ nodes, leaderRole }) {
    const cut = { fault: 'partition', direction: 'both', mode: 'stall', timing: MANUAL_TIMING } as const;
    const singleNodeChoices = nodes.map((node): ManualFaultChoice => ({
      label: `${node} alone`,
      entry: { ...cut, shape: 'one', target: { node } },
    }));
    return [
      {
        label: 'partition: cut links',
        choices: [
          { label: `the ${leaderRole} alone`, entry: { ...cut, shape: 'isolate-leader' } },
          ...singleNodeChoices,
          { label: 'a minority from a majority', entry: { ...cut, shape: 'majority-minority' } },
          { label: 'random halves', entry: { ...cut, shape: 'random-halves' } },
          { label: 'a ring of majorities', entry: { ...cut, shape: 'majorities-ring' } },
          { label: 'halves with one node between', entry: { ...cut, shape: 'bridge' } },
          { label: 'clients from a node', entry: { ...cut, shape: 'clients' } },
        ],
      },
    ];
  },
};

function checkShape(entry: object, { path, nodes, shapes }: ValidationContext): readonly Diagnostic[] {
  const name = ownProperty(entry, 'shape');
  const shape = lookup(shapes, name);
  if (shape === undefined) return [];
  const mistakes: Diagnostic[] = [];
  const addMistake = (field: string, at: Diagnostic['at'], message: string, expected: string): void => {
    mistakes.push({ path: [...path, field], at, message, expected });
  };
  const fitting = (fits: (other: ValidationContext['shapes']['one']) => boolean): string =>
    formatAlternatives(Object.entries(shapes).flatMap(([other, spec]) => (fits(spec) ? [other] : [])));
  const quotedName = inBackticks(String(name));

  if (nodes !== undefined && nodes < shape.minNodes) {
    const fittingShapes = fitting(({ minNodes }) => minNodes <= nodes);
    const message = `shape ${quotedName} needs at least ${shape.minNodes} nodes; this system has ${nodes}`;
    // A stored plan spells out the default, and must load again.
    if (name !== defaults.shape) addMistake('shape', 'value', message, fittingShapes);
    else
      mistakes.push({
        path: [...path, 'shape'],
        at: 'value',
        message,
        hint: `the partition is skipped, so use ${fittingShapes}`,
        isWarning: true,
      });
  }
  const direction = ownProperty(entry, 'direction');
  if (!shape.sided && (direction === 'in' || direction === 'out')) {
    addMistake('direction', 'value', `shape ${quotedName} isolates no side, so it has no direction`, 'both');
  }
  if (!shape.targeted && ownProperty(entry, 'target') !== undefined) {
    const fittingShapes = fitting(({ targeted }) => targeted);
    addMistake(
      'target',
      'name',
      `shape ${quotedName} takes no target`,
      `target only with shape ${fittingShapes}`,
    );
  }
  return mistakes;
}
