/** Plan field schemas that several faults share. */
import { z } from 'zod';
import { NAMED_TARGETS, type NamedTarget, type Target } from '../../../nemesis/entry.ts';
import { faults, type FaultName } from '../../../nemesis/faults/index.ts';
import {
  MAX_ROUNDS,
  NODE_ID,
  boundedIntegerSchema,
  duration,
  strictObjectSchema,
  oneOrMore,
  nonEmptyStringSchema,
} from '../fields/fields.ts';
import { GROUP_NAME } from '../../hosts/topology.ts';
import { ownProperty, type Diagnostic } from '../fields/diagnostic.ts';
import { formatDuration, type DurationLimits } from '../fields/units.ts';
import type { ValidationContext } from './definition.ts';
import { momentFields } from './moment-fields.ts';

/** Schema of a fixed amount or a `{ min, max }` range that is sampled each time. */
export function amountOrRange<Amount extends ReturnType<typeof duration>>(amount: Amount) {
  return z.union([
    amount,
    strictObjectSchema({ min: amount, max: amount }).describe('Sampled uniformly each time.'),
  ]);
}

function durationOrRange(limits: DurationLimits) {
  return amountOrRange(duration(limits));
}

/** Description of the `target` field. */
export const TARGET_HELP =
  'The nodes to affect: a named set that is chosen each time, a node such as n1, or one node with a given role, kind or process. `trigger` is the node that reached the mark or moment of `on`, and the default with a moment.';

export const targetSchema = z.codec(
  z.unknown().meta({
    anyOf: [
      { type: 'string', enum: [...NAMED_TARGETS] },
      { type: 'string', pattern: NODE_ID.source },
      { type: 'string', pattern: GROUP_NAME.source },
    ],
  }),
  z.custom<Target>(),
  {
    decode: (input, { issues }): Target => {
      const namedTarget = NAMED_TARGETS.find((name): name is NamedTarget => name === input);
      if (namedTarget !== undefined) return namedTarget;
      if (typeof input === 'string' && NODE_ID.test(input)) return { node: input };
      // Accept any name here. The second validation pass checks that the system has such a role, kind, process or node.
      if (typeof input === 'string' && GROUP_NAME.test(input)) return { role: input };
      issues.push({
        code: 'custom',
        input,
        message: 'a target',
        params: { words: [...NAMED_TARGETS, 'n1'] },
      });
      return z.NEVER;
    },
    encode: (value) => (typeof value === 'string' ? value : 'role' in value ? value.role : value.node),
  },
);

export function faultField<Name extends FaultName>(fault: Name) {
  return z.literal(fault).describe(faults[fault].about);
}

/**
 * Timing fields: periodic (`every`, `for`, `after`), triggered by a named event or a file operation of a node (`on`, `for`,
 * `every`), or `always`.
 */
export function timingFields(fault: FaultName, lasts: DurationLimits = { positive: true }) {
  const { every, for: length } = faults[fault].defaults;
  return {
    among: oneOrMore('a node, kind or process')
      .optional()
      .describe(
        'Limits the fault to these nodes, kinds or processes: targets are chosen from them, and only links between them are affected.',
      ),
    every: durationOrRange({ positive: true })
      .optional()
      .describe(
        `Time from one start to the next, or with \`on\`, the minimum gap between faults. Defaults to ${formatDuration(every)}.`,
      ),
    for: durationOrRange(lasts)
      .optional()
      .describe(
        `Duration of each fault. Must be shorter than \`every\`. Defaults to ${formatDuration(length)}.`,
      ),
    after: duration()
      .optional()
      .describe(
        'Time of the first start; defaults to `every`. With `on`, the delay after the mark or moment; defaults to 0.',
      ),
    until: duration({ positive: true })
      .optional()
      .describe('Time after which no fault of this entry is active. Defaults to the end of the run.'),
    round: boundedIntegerSchema(1, MAX_ROUNDS)
      .optional()
      .describe(
        "Limits the entry to this one of the plan's `rounds`, from whose start its times then count.",
      ),
    always: z
      .boolean({ error: 'true or false' })
      .optional()
      .describe('Keeps the fault active for the whole run.'),
    on: z
      .union([
        nonEmptyStringSchema("the name of a mark, or a moment such as { before: sync, file: '*.wal' }"),
        momentFields,
      ])
      .optional()
      .describe('Starts the fault when a node reaches this mark or moment, instead of on a timer.'),
  };
}

/** Common fields of a schedule entry: start time, duration and fault name. */
export function commonScheduleFields<Name extends FaultName>(fault: Name, positive = true) {
  return {
    at: duration().describe('Start time.'),
    on: momentFields
      .optional()
      .describe('Delays the start until a node reaches this moment, counted from `at`.'),
    for: duration({ positive }).describe('Duration.'),
    fault: faultField(fault),
  };
}

/** The field `port` of the faults that hit links. */
export const portSchema = boundedIntegerSchema(1, 65_535)
  .optional()
  .describe('Affects only the connections to this port, and the datagrams to and from it.');

/** The node names of a schedule entry. */
export const scheduledNodesSchema = z
  .array(z.string().regex(GROUP_NAME, { error: 'a node such as n1' }), { error: 'a list of nodes' })
  .min(1, { error: 'at least one node' })
  .describe('The nodes to affect, by name or by role.');

/** Reports `field` if it is present, for a field that only another mode accepts. */
export function rejectFieldOfOtherMode(
  entry: object,
  { path }: ValidationContext,
  field: string,
  { what, only }: { readonly what: string; readonly only: string },
): Diagnostic[] {
  if (ownProperty(entry, field) === undefined) return [];
  const message = `${what} takes no ${field}`;
  return [{ path: [...path, field], at: 'name', message, expected: `${field} only with ${only}` }];
}
