import { z } from 'zod';
import { LINK_SETS } from '../../../nemesis/entry.ts';
import { faults } from '../../../nemesis/faults/index.ts';
import { linkSetText, portField, portText } from '../../../nemesis/link-sets.ts';
import { chance, logUniform } from './draw.ts';
import { duration, strictObjectSchema } from '../fields/fields.ts';
import { linksField, groupBidirectionalLinks } from '../fields/links.ts';
import { ownProperty, type Diagnostic } from '../fields/diagnostic.ts';
import { formatDuration, roundToNanoseconds } from '../fields/units.ts';
import { formatMilliseconds, plural } from '../../../platform/text/text.ts';
import { parseDurationAmount, isZero } from './amounts.ts';
import { MANUAL_TIMING, choicesForLinks } from './manual.ts';
import { drawLinks, formatRoundedDuration as drawnDuration, longestDelay } from './drawing.ts';
import type { ValidationContext, FaultDefinition } from './definition.ts';
import { faultField, portSchema, timingFields, commonScheduleFields } from './fields.ts';

const { defaults } = faults.delay;
const JITTER_HELP = 'Maximum random delay added on top of `delay`, chosen per message.';

const planEntrySchema = strictObjectSchema({
  fault: faultField('delay'),
  links: z.enum(LINK_SETS).prefault(defaults.links).describe('The links to affect.'),
  delay: duration().prefault(formatDuration(defaults.delay)).describe('Delay added to every message.'),
  jitter: duration().prefault(formatDuration(defaults.jitter)).describe(JITTER_HELP),
  port: portSchema,
  ...timingFields('delay'),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('delay'),
  links: linksField.describe('The links to delay.'),
  port: portSchema,
  delay: duration().describe('Delay added to every message.'),
  jitter: duration().prefault('0s').describe(JITTER_HELP),
});

export const delay: FaultDefinition<
  'delay',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: ({ fault, links, delay, jitter, port }, timing) => ({
    fault,
    links,
    ...portField({ port }),
    delay,
    jitter,
    timing,
  }),
  toPlanFields: ({ timing: _, ...entry }) => entry,
  validate: checkAmounts,

  scheduleSchema: scheduleEntrySchema,
  validateScheduled: checkAmounts,
  toEffect({ fault, delay, jitter, ...written }) {
    const links = groupBidirectionalLinks(written.links).flat();
    const jitterSuffix = jitter > 0 ? ` to ${formatDuration(roundToNanoseconds(delay + jitter))}` : '';
    const description = `${plural(links.length, 'link')}${portText(written)} +${formatDuration(delay)}${jitterSuffix}`;
    return { fault, about: description, links, ...portField(written), delay, jitter };
  },
  toScheduleFields: ({ fault, links, delay, jitter, port }) => ({
    fault,
    links,
    ...portField({ port }),
    delay,
    jitter,
  }),

  describe({ links, delay, jitter, port }) {
    const jitterSuffix = jitter > 0 ? ` + 0…${formatMilliseconds(jitter)}` : '';
    return `delay ${linkSetText(links)}${portText({ port })} by ${formatMilliseconds(delay)}${jitterSuffix}`;
  },
  evidence: () => '',

  exploration: {
    mayBeAlways: true,
    draw(drawing) {
      const { dimensions, isAlwaysActive, random } = drawing;
      // A permanent delay must be short enough for the system to keep serving requests.
      const maxDelay = isAlwaysActive ? Math.min(20, longestDelay(dimensions)) : longestDelay(dimensions);
      return {
        links: drawLinks(drawing),
        delay: drawnDuration(logUniform(0.5, maxDelay, random)),
        jitter: chance(30, random) ? '0s' : drawnDuration(logUniform(0.5, maxDelay, random)),
      };
    },
  },
  manualFaults: () => [
    {
      label: 'delay: 50 ms on every message',
      choices: choicesForLinks((links) => ({
        fault: 'delay',
        links,
        delay: 50,
        jitter: 0,
        timing: MANUAL_TIMING,
      })),
    },
  ],
};

function checkAmounts(entry: object, { path }: ValidationContext): Diagnostic[] {
  const jitter = ownProperty(entry, 'jitter') ?? 0;
  if (!isZero(ownProperty(entry, 'delay'), parseDurationAmount) || !isZero(jitter, parseDurationAmount))
    return [];
  const message = 'a delay of 0 without jitter has no effect';
  return [{ path: [...path, 'delay'], at: 'value', message }];
}
