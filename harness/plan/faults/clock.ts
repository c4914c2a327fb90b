import { z } from 'zod';
import { CLOCK_DEFAULTS, skewText } from '../../../nemesis/faults/clock.ts';
import { CLOCK_MODES } from '../../../nemesis/entry.ts';
import { faults, type EntryOf } from '../../../nemesis/faults/index.ts';
import { percent } from '../../../nemesis/faults/packet.ts';
import { chance, logUniform, pick, roundToThreeDigits } from './draw.ts';
import {
  MAX_OFFSET,
  duration,
  strictObjectSchema,
  signedDurationSchema,
  fractionSchema,
} from '../fields/fields.ts';
import { GROUP_NAME } from '../../hosts/topology.ts';
import { ownProperty, inBackticks, type Diagnostic } from '../fields/diagnostic.ts';
import { collapseSpan, formatDuration, formatShare, normalizeSpan } from '../fields/units.ts';
import { formatMilliseconds } from '../../../platform/text/text.ts';
import { parseDurationAmount, parseShareAmount, checkAmountRange, isZero } from './amounts.ts';
import { MANUAL_TIMING, choicesForTargets } from './manual.ts';
import { drawTarget, formatRoundedDuration as drawnDuration, type DrawnFields } from './drawing.ts';
import type { ValidationContext, FaultDefinition } from './definition.ts';
import {
  rejectFieldOfOtherMode,
  amountOrRange,
  faultField,
  targetSchema,
  timingFields,
  commonScheduleFields,
  TARGET_HELP,
} from './fields.ts';
import { describeSpan, describeTarget } from './words.ts';

const { defaults } = faults.clock;
/** The range of `drift` keeps a clock advancing, at no more than twice the real speed. */
const driftSchema = fractionSchema({ min: -0.5, max: 1, expected: 'a drift such as 2% or -0.5%' });
/** The largest jump in ms if the plan has not asked for clock faults. Systems that rely on clocks tolerate this much. */
const MILD_JUMP_MS = 200;
const RATE_ERROR_TEXT = 'a positive number: clock ms per real ms';

const planEntrySchema = strictObjectSchema({
  fault: faultField('clock'),
  target: targetSchema.prefault(defaults.target).describe(TARGET_HELP),
  mode: z
    .enum(CLOCK_MODES)
    .prefault(defaults.mode)
    .describe(
      '`bump` shifts the clock by `offset`, `drift` changes its speed, and `strobe` jumps back and forth by `offset`.',
    ),
  offset: amountOrRange(signedDurationSchema(MAX_OFFSET))
    .optional()
    .describe(
      `Clock offset, such as 500ms, -2s or { min: -1s, max: 1s }, chosen per node. Defaults to ${formatDuration(CLOCK_DEFAULTS.offset.min)}.`,
    ),
  drift: amountOrRange(driftSchema)
    .optional()
    .describe(
      `Change in clock speed, such as 2%, -0.5% or { min: -1%, max: 1% }, chosen per node. Defaults to ${formatShare(CLOCK_DEFAULTS.drift.min)}.`,
    ),
  period: duration({ positive: true })
    .optional()
    .describe(`Time between the jumps of a strobe. Defaults to ${formatDuration(CLOCK_DEFAULTS.period)}.`),
  ...timingFields('clock'),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('clock'),
  skews: z
    .record(
      z.string().regex(GROUP_NAME),
      strictObjectSchema({
        offset: signedDurationSchema(MAX_OFFSET)
          .prefault('0s')
          .describe('Clock offset. Negative values set the clock back.'),
        rate: z
          .number({ error: RATE_ERROR_TEXT })
          .gt(0, { error: RATE_ERROR_TEXT })
          .prefault(1)
          .describe('Clock speed, where 1 is real time.'),
      }),
      { error: 'a mapping of nodes to skews such as { n1: { offset: -2s } }' },
    )
    .describe('The skew of each affected node.'),
  period: duration().prefault('0s').describe('Time between the jumps of a strobe, or 0 for no strobe.'),
});

export const clock: FaultDefinition<
  'clock',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry(written, timing) {
    const { fault, target, mode } = written;
    const { offset, drift, period } = { ...CLOCK_DEFAULTS, ...written };
    const common = { fault, target, timing };
    switch (mode) {
      case 'bump':
        return { ...common, mode, offset: normalizeSpan(offset) };
      case 'drift':
        return { ...common, mode, drift: normalizeSpan(drift) };
      case 'strobe':
        return { ...common, mode, offset: normalizeSpan(offset), period };
    }
  },
  toPlanFields(entry) {
    const { fault, target, mode } = entry;
    if (entry.mode === 'drift') return { fault, target, mode, drift: collapseSpan(entry.drift) };
    const period = entry.mode === 'strobe' && { period: entry.period };
    return { fault, target, mode, offset: collapseSpan(entry.offset), ...period };
  },
  validate: (entry, validationContext) => [
    ...checkFieldsOfOtherModes(entry, validationContext),
    ...checkAmountRange(entry, validationContext, 'offset', {
      parse: parseDurationAmount,
      nothing: 'an offset of 0 has no effect',
    }),
    ...checkAmountRange(entry, validationContext, 'drift', {
      parse: parseShareAmount,
      nothing: 'a drift of 0 has no effect',
    }),
  ],

  scheduleSchema: scheduleEntrySchema,
  validateScheduled: checkSkews,
  toEffect({ fault, skews, period }) {
    const skewTexts = Object.entries(skews).map(([node, skew]) => `${node} ${skewText(skew)}`);
    const description = `${period > 0 ? 'back and forth ' : ''}${skewTexts.join(' ')}`;
    return { fault, about: description, nodes: Object.keys(skews), skews, period };
  },
  toScheduleFields: ({ fault, nodes, skews, period }) => ({
    fault,
    skews: Object.fromEntries(Object.entries(skews).filter(([node]) => nodes.includes(node))),
    period,
  }),

  describe: (entry) => `clock of ${describeTarget(entry.target)} ${describeSkew(entry)}`,
  evidence: () => '',

  exploration: {
    draw(drawing): DrawnFields {
      const { random } = drawing;
      if (drawing.space.program?.isMild === true) {
        const jump = drawnDuration(logUniform(MILD_JUMP_MS / 10, MILD_JUMP_MS, random));
        return { target: 'one', mode: 'bump', offset: chance(50, random) ? `-${jump}` : jump };
      }
      const target = drawTarget(drawing);
      // Cover all modes in both directions, with offsets from tens of ms to seconds.
      const mode = pick(CLOCK_MODES, random);
      const sign = chance(50, random) ? '-' : '';
      if (mode === 'drift')
        return { target, mode, drift: `${sign}${roundToThreeDigits(logUniform(0.5, 20, random))}%` };
      const offset = `${sign}${drawnDuration(logUniform(20, 5000, random))}`;
      const period = mode === 'strobe' && { period: drawnDuration(logUniform(20, 500, random)) };
      return { target, mode, offset, ...period };
    },
  },
  manualFaults: (offer) =>
    [
      { label: 'clock: a second ahead', offset: { min: 1000, max: 1000 } },
      { label: 'clock: a second behind', offset: { min: -1000, max: -1000 } },
    ].map(({ label, offset }) => ({
      label,
      choices: choicesForTargets(offer, (target) => ({
        fault: 'clock',
        mode: 'bump',
        offset,
        target,
        timing: MANUAL_TIMING,
      })),
    })),
};

function describeSkew(entry: EntryOf<'clock'>): string {
  switch (entry.mode) {
    case 'bump':
      return `off by ${describeSpan(entry.offset, formatMilliseconds)}`;
    case 'drift':
      return `drifts by ${describeSpan(entry.drift, percent)}`;
    case 'strobe':
      return `jumps by ${describeSpan(entry.offset, formatMilliseconds)} every ${formatMilliseconds(entry.period)}`;
  }
}

/** The modes that accept each field. */
const MODES_BY_FIELD: { readonly [field: string]: readonly string[] } = {
  offset: ['bump', 'strobe'],
  drift: ['drift'],
  period: ['strobe'],
};

function checkFieldsOfOtherModes(entry: object, validationContext: ValidationContext): readonly Diagnostic[] {
  const mode = String(ownProperty(entry, 'mode') ?? defaults.mode);
  if (!CLOCK_MODES.some((knownMode) => knownMode === mode)) return [];
  return Object.entries(MODES_BY_FIELD).flatMap(([field, modes]) =>
    modes.includes(mode)
      ? []
      : rejectFieldOfOtherMode(entry, validationContext, field, {
          what: `mode ${inBackticks(mode)}`,
          only: `mode ${modes.join(' or ')}`,
        }),
  );
}

function checkSkews(entry: object, { path }: ValidationContext): readonly Diagnostic[] {
  const skews = ownProperty(entry, 'skews');
  if (typeof skews !== 'object' || skews === null || Array.isArray(skews)) return [];
  const isNone = (skew: unknown): boolean =>
    typeof skew === 'object' &&
    isZero(ownProperty(skew, 'offset') ?? 0, parseDurationAmount) &&
    (ownProperty(skew, 'rate') ?? 1) === 1;
  if (!Object.values(skews).every(isNone)) return [];
  const message = 'a clock fault that skews no clock has no effect';
  const expected = 'a node with an offset other than 0 or a rate other than 1';
  return [{ path: [...path, 'skews'], at: 'value', message, expected }];
}
