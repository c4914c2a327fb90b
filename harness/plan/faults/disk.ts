import { z } from 'zod';
import { isObject, getOwnProperty } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import { DEFAULT_SYNC_DELAY_MS } from '../../../nemesis/faults/disk.ts';
import { DISK_FAULT_KINDS } from '../../../nemesis/entry.ts';
import { faults } from '../../../nemesis/faults/index.ts';
import { logUniform, pick } from './draw.ts';
import { duration, strictObjectSchema } from '../fields/fields.ts';
import { ownProperty, inBackticks, type Diagnostic } from '../fields/diagnostic.ts';
import { formatDuration } from '../fields/units.ts';
import { formatWithCommas, formatMilliseconds } from '../../../platform/text/text.ts';
import { MANUAL_TIMING, choicesForTargets } from './manual.ts';
import { drawTarget, formatRoundedDuration as drawnDuration } from './drawing.ts';
import type { ValidationContext, FaultDefinition } from './definition.ts';
import {
  rejectFieldOfOtherMode,
  faultField,
  scheduledNodesSchema,
  targetSchema,
  timingFields,
  commonScheduleFields,
  TARGET_HELP,
} from './fields.ts';
import { describeTarget } from './words.ts';

const { defaults } = faults.disk;
const KINDS =
  '`slow` delays every sync, `fail` makes every sync fail, `broken` every change too, and `full` leaves no free space.';
/** The writes of a JavaScript system cannot fail, so `broken` is the same as `fail` there. */
const MODULE_FAULT_KINDS = ['slow', 'fail', 'full'] as const;
const DELAY_HELP = `Latency added to each sync on a slow disk. Defaults to ${formatDuration(DEFAULT_SYNC_DELAY_MS)}.`;

const planEntrySchema = strictObjectSchema({
  fault: faultField('disk'),
  target: targetSchema.prefault(defaults.target).describe(TARGET_HELP),
  trouble: z.enum(DISK_FAULT_KINDS).prefault(defaults.trouble).describe(KINDS),
  delay: duration({ positive: true }).optional().describe(DELAY_HELP),
  ...timingFields('disk'),
});

const scheduleEntrySchema = strictObjectSchema({
  ...commonScheduleFields('disk'),
  nodes: scheduledNodesSchema,
  trouble: z.enum(DISK_FAULT_KINDS).describe(KINDS),
  delay: duration({ positive: true }).optional().describe(DELAY_HELP),
});

export const disk: FaultDefinition<
  'disk',
  z.output<typeof planEntrySchema>,
  z.output<typeof scheduleEntrySchema>
> = {
  entrySchema: planEntrySchema,
  toEntry: ({ fault, target, trouble, delay = DEFAULT_SYNC_DELAY_MS }, timing) =>
    trouble === 'slow' ? { fault, target, trouble, delay, timing } : { fault, target, trouble, timing },
  toPlanFields: ({ timing: _, ...entry }) => entry,
  validate: checkDelay,

  scheduleSchema: scheduleEntrySchema,
  validateScheduled: checkDelay,
  toEffect({ fault, nodes, trouble, delay = DEFAULT_SYNC_DELAY_MS }) {
    const isSlow = trouble === 'slow';
    const description = `${trouble}${isSlow ? ` +${formatDuration(delay)}` : ''} ${nodes.join(' ')}`;
    return {
      fault,
      about: description,
      nodes,
      trouble: isSlow ? { kind: trouble, delay } : { kind: trouble },
    };
  },
  toScheduleFields: ({ fault, nodes, trouble }) => ({
    fault,
    nodes: [...nodes],
    trouble: trouble.kind,
    ...(trouble.kind === 'slow' && { delay: trouble.delay }),
  }),

  describe(entry) {
    const faultText = { slow: 'slow', fail: 'fails', full: 'is full', broken: 'is broken' }[entry.trouble];
    const delaySuffix = entry.trouble === 'slow' ? ` by ${formatMilliseconds(entry.delay)}` : '';
    return `disk of ${describeTarget(entry.target)} ${faultText}${delaySuffix}`;
  },
  evidence({ disks }) {
    if (!isObject(disks)) return '';
    const sum = (name: string): string => formatWithCommas(sumDiskCounter(disks, name));
    return ` (of ${sum('syncs')} syncs ${sum('slowed')} slowed, ${sum('failed')} failed)`;
  },

  exploration: {
    draw(drawing) {
      const { space, dimensions, random } = drawing;
      if (space.program?.isMild === true)
        return {
          target: drawTarget(drawing),
          trouble: 'slow',
          delay: drawnDuration(logUniform(5, 1500, random)),
        };
      const faultKind = pick(space.program === undefined ? MODULE_FAULT_KINDS : DISK_FAULT_KINDS, random);
      const delay = drawnDuration(logUniform(1, Math.min(300, dimensions.time / 20), random));
      return { target: drawTarget(drawing), trouble: faultKind, ...(faultKind === 'slow' && { delay }) };
    },
  },
  manualFaults: (offer) => [
    {
      label: 'disk: 100 ms slower',
      choices: choicesForTargets(offer, (target) => ({
        fault: 'disk',
        trouble: 'slow',
        delay: 100,
        target,
        timing: MANUAL_TIMING,
      })),
    },
    {
      label: 'disk: fails',
      choices: choicesForTargets(offer, (target) => ({
        fault: 'disk',
        trouble: 'fail',
        target,
        timing: MANUAL_TIMING,
      })),
    },
  ],
};

function sumDiskCounter(disks: { readonly [node: string]: Json }, name: string): number {
  return Object.values(disks).reduce<number>((sum, counters) => {
    const value = getOwnProperty(counters, name);
    return sum + (typeof value === 'number' ? value : 0);
  }, 0);
}

function checkDelay(entry: object, validationContext: ValidationContext): Diagnostic[] {
  const faultKind = ownProperty(entry, 'trouble') ?? defaults.trouble;
  if (faultKind !== 'fail' && faultKind !== 'full' && faultKind !== 'broken') return [];
  return rejectFieldOfOtherMode(entry, validationContext, 'delay', {
    what: `trouble ${inBackticks(faultKind)}`,
    only: 'trouble slow',
  });
}
