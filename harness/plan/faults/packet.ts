import { z } from 'zod';
import { LINK_SETS } from '../../../nemesis/entry.ts';
import { faults } from '../../../nemesis/faults/index.ts';
import { linkSetText, portField, portText } from '../../../nemesis/link-sets.ts';
import { probabilitiesOf, probabilitiesText } from '../../../nemesis/faults/packet.ts';
import { chance, logUniform, roundToThreeDigits } from './draw.ts';
import { strictObjectSchema, fractionSchema } from '../fields/fields.ts';
import { linksField, groupBidirectionalLinks } from '../fields/links.ts';
import { ownProperty, type Diagnostic, type Path } from '../fields/diagnostic.ts';
import { formatShare } from '../fields/units.ts';
import { formatWithCommas, plural } from '../../../platform/text/text.ts';
import { parseShareAmount, isZero } from './amounts.ts';
import { MANUAL_TIMING, choicesForLinks } from './manual.ts';
import { drawLinks } from './drawing.ts';
import type { FaultDefinition, ValidationContext } from './definition.ts';
import { faultField, portSchema, timingFields, commonScheduleFields } from './fields.ts';

const { defaults } = faults.packet;
const PROBABILITY_FIELDS = ['loss', 'duplicate', 'reorder'] as const;

const probabilitySchema = fractionSchema({ min: 0, max: 1, expected: 'a probability such as 5% or 0.05' });
const lateSchema = probabilitySchema
  .optional()
  .describe('For a program: probability that a UDP datagram arrives 1 to 10 s late. Defaults to 0.');
const planEntrySchema = strictObjectSchema({
  fault: faultField('packet'),
  links: z.enum(LINK_SETS).prefault(defaults.links).describe('The links to affect.'),
  loss: probabilitySchema
    .optional()
    .describe(
      `Probability that a message is lost. Defaults to 0, or to ${formatShare(defaults.loss)} if no other probability is set.`,
    ),
  duplicate: probabilitySchema
    .optional()
    .describe(
      'Probability that a message is duplicated. Client requests are never duplicated. Defaults to 0.',
    ),
  reorder: probabilitySchema
    .optional()
    .describe('Probability that a message is overtaken by later ones. Defaults to 0.'),
  late: lateSchema,
  port: portSchema,
  ...timingFields('packet'),
});

const scheduledProbabilitySchema = fractionSchema({
  min: 0,
  max: 1,
  expected: 'a probability such as 5%',
}).prefault('0%');
const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('packet'),
  links: linksField.describe('The links to affect.'),
  port: portSchema,
  loss: scheduledProbabilitySchema.describe('Probability that a message is lost.'),
  duplicate: scheduledProbabilitySchema.describe('Probability that a message is duplicated.'),
  reorder: scheduledProbabilitySchema.describe('Probability that a message is overtaken by later ones.'),
  late: lateSchema,
});

export const packet: FaultDefinition<
  'packet',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry({ fault, links, loss, duplicate = 0, reorder = 0, late = 0, port }, timing) {
    const isLossMeant = duplicate === 0 && reorder === 0 && late === 0;
    const chances = probabilitiesOf({
      loss: loss ?? (isLossMeant ? defaults.loss : 0),
      duplicate,
      reorder,
      late,
    });
    return { fault, links, ...portField({ port }), timing, ...chances };
  },
  toPlanFields: ({ timing: _, ...entry }) => entry,
  validate: (entry, context) =>
    ownProperty(entry, 'loss') !== undefined && hasNoEffect(entry)
      ? [noEffectDiagnostic([...context.path, 'loss'])]
      : checkLate(entry, context),

  scheduleSchema: scheduleEntrySchema,
  validateScheduled: (entry, context) =>
    hasNoEffect(entry) ? [noEffectDiagnostic([...context.path, 'fault'])] : checkLate(entry, context),
  toEffect(written) {
    const links = groupBidirectionalLinks(written.links).flat();
    const chances = probabilitiesOf(written);
    return {
      fault: 'packet',
      about: `${plural(links.length, 'link')}${portText(written)}: ${probabilitiesText(chances)}`,
      links,
      ...portField(written),
      ...chances,
    };
  },
  toScheduleFields: (effect) => ({
    fault: 'packet',
    links: effect.links,
    ...portField(effect),
    ...probabilitiesOf(effect),
  }),

  describe: (entry) =>
    `packets of ${linkSetText(entry.links)}${portText(entry)} (${probabilitiesText(probabilitiesOf(entry))})`,
  evidence: ({ mangled }) =>
    typeof mangled === 'number' ? ` (${formatWithCommas(mangled)} messages hit)` : '',

  exploration: {
    draw(drawing) {
      const { random } = drawing;
      // Set at least one of the three probabilities, or the fault's default probability would apply.
      const kinds = PROBABILITY_FIELDS.filter(() => chance(50, random));
      const drawnKinds = kinds.length > 0 ? kinds : (['loss'] as const);
      return {
        links: drawLinks(drawing),
        ...Object.fromEntries(
          drawnKinds.map((kind) => [kind, `${roundToThreeDigits(logUniform(1, 30, random))}%`]),
        ),
      };
    },
  },
  manualFaults: () => [
    {
      label: 'packets: lose one in twenty',
      choices: choicesForLinks((links) => ({
        fault: 'packet',
        links,
        timing: MANUAL_TIMING,
        loss: 0.05,
        duplicate: 0,
        reorder: 0,
      })),
    },
  ],
};

function hasNoEffect(entry: object): boolean {
  return [...PROBABILITY_FIELDS, 'late'].every((field) =>
    isZero(ownProperty(entry, field) ?? 0, parseShareAmount),
  );
}

function checkLate(entry: object, { path, runsPrograms }: ValidationContext): Diagnostic[] {
  if (runsPrograms || ownProperty(entry, 'late') === undefined) return [];
  return [
    {
      path: [...path, 'late'],
      at: 'name',
      message: '`late` applies only to programs with real sockets',
      hint: 'use `reorder`',
    },
  ];
}

function noEffectDiagnostic(path: Path): Diagnostic {
  const message = 'a packet fault with all probabilities at 0 has no effect';
  return { path, at: 'value', message, expected: 'loss, duplicate or reorder above 0' };
}
