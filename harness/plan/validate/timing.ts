/** Validates the timing fields of a fault and applies their defaults. */
import type { Span, Timing } from '../../../nemesis/entry.ts';
import { faults } from '../../../nemesis/faults/index.ts';
import { lookup, ownProperty, inBackticks, type Diagnostic, type Path } from '../fields/diagnostic.ts';
import type { PlanFaultEntry } from '../faults/index.ts';
import { planFieldsToMoment, momentToPlanFields } from '../faults/moment-fields.ts';
import { DEFAULTS } from '../schema/schema.ts';
import { collapseSpan, formatDuration, parseDuration, normalizeSpan } from '../fields/units.ts';

type TimingFields = Pick<PlanFaultEntry, 'every' | 'for' | 'after' | 'always' | 'on' | 'until' | 'round'>;

/** Returns the timing of a validated entry, using the fault's defaults for omitted fields. */
export function timingOf(entry: PlanFaultEntry): Timing {
  return { ...recurrenceOf(entry), ...limitsOf(entry) };
}

function limitsOf({ until, round }: Pick<TimingFields, 'until' | 'round'>): Pick<Timing, 'until' | 'round'> {
  return { ...(until !== undefined && { until }), ...(round !== undefined && { round }) };
}

function recurrenceOf(entry: PlanFaultEntry): Timing {
  if (entry.always) return { kind: 'always' };
  const { every, for: lasts } = faults[entry.fault].defaults;
  const spans = { every: normalizeSpan(entry.every ?? every), for: normalizeSpan(entry.for ?? lasts) };
  if (entry.on !== undefined) {
    const rest = { ...spans, ...(entry.after !== undefined && { after: entry.after }) };
    return typeof entry.on === 'string'
      ? { kind: 'mark', mark: entry.on, ...rest }
      : { kind: 'moment', moment: planFieldsToMoment(entry.on), ...rest };
  }
  return { kind: 'clock', ...spans, after: entry.after };
}

/** The inverse of `timingOf`. */
export function toTimingFields(timing: Timing): TimingFields {
  return { ...recurrenceFields(timing), ...limitsOf(timing) };
}

function recurrenceFields(timing: Timing): TimingFields {
  if (timing.kind === 'always') return { always: true };
  const spans = { every: collapseSpan(timing.every), for: collapseSpan(timing.for) };
  const after = timing.after !== undefined && { after: timing.after };
  if (timing.kind === 'clock') return { ...spans, ...after };
  return { on: timing.kind === 'mark' ? timing.mark : momentToPlanFields(timing.moment), ...spans, ...after };
}

/**
 * Validates the timing of a raw `entry`. `fault` is its type, with typos corrected; `time` is the plan's raw duration.
 */
export function checkTiming(path: Path, fault: string, entry: object, time: unknown): Diagnostic[] {
  const mistakes: Diagnostic[] = [];
  const has = (field: string): boolean => ownProperty(entry, field) !== undefined;
  const addMistake = (field: string, at: Diagnostic['at'], message: string, hint?: string): void => {
    mistakes.push({ path: [...path, field], at, message, ...(hint !== undefined && { hint }) });
  };
  for (const field of ['every', 'for']) {
    const span = parseSpan(ownProperty(entry, field));
    if (span && span.min > span.max) {
      addMistake(
        field,
        'value',
        `min is longer than max: ${formatDuration(span.min)}, ${formatDuration(span.max)}`,
      );
    }
  }
  if (ownProperty(entry, 'always') === true) {
    for (const field of ['every', 'for', 'after', 'on'].filter(has)) {
      addMistake(
        field,
        'name',
        `${inBackticks(field)} and \`always: true\` are mutually exclusive`,
        'keep one of them',
      );
    }
    return mistakes;
  }
  if (has('on')) return mistakes;
  const defaults = lookup(faults, fault)?.defaults;
  const interval = has('every')
    ? parseSpan(ownProperty(entry, 'every'))
    : defaults && normalizeSpan(defaults.every);
  const lasts = has('for') ? parseSpan(ownProperty(entry, 'for')) : defaults && normalizeSpan(defaults.for);
  if (interval && lasts && interval.min > 0 && lasts.max >= interval.min) {
    const field = has('for') ? 'for' : 'every';
    const describeLength = (name: string, length: number): string =>
      `\`${name}\` is ${formatDuration(length)}${has(name) ? '' : ' by default'}`;
    const message = `the fault must end before it starts again, but ${describeLength('for', lasts.max)} and ${describeLength('every', interval.min)}`;
    const hint = `make \`for\` shorter than ${formatDuration(interval.min)}, or \`every\` longer than ${formatDuration(lasts.max)}`;
    addMistake(field, 'value', message, hint);
  }
  const first = firstStart(entry, fault);
  const until = parseDurationMs(ownProperty(entry, 'until'));
  if (first !== undefined && until !== undefined && first >= until) {
    const message = `this fault never happens: it would first start at ${formatDuration(first)}`;
    addMistake('until', 'value', message, `set \`until\` to more than ${formatDuration(first)}`);
  }
  const end = parseSpan(time ?? DEFAULTS.time)?.min;
  if (first !== undefined && end !== undefined && first >= end) {
    const field = has('after') || !has('every') ? 'after' : 'every';
    const message = `this fault never happens: it would first start at ${formatDuration(first)}, and the run ends at ${formatDuration(end)}`;
    addMistake(field, 'value', message, `set \`after\` to less than ${formatDuration(end)}`);
  }
  return mistakes;
}

/** Returns when a raw entry first starts, in ms, or undefined if it is not time-based or is invalid. */
export function firstStart(entry: unknown, fault = ownProperty(entry, 'fault')): number | undefined {
  if (ownProperty(entry, 'always') === true || ownProperty(entry, 'on') !== undefined) return undefined;
  const defaultInterval = lookup(faults, fault)?.defaults.every;
  const first = ownProperty(entry, 'after') ?? ownProperty(entry, 'every');
  return first === undefined ? defaultInterval && normalizeSpan(defaultInterval).min : parseSpan(first)?.min;
}

/** Parses a raw duration to ms, or returns undefined if it is invalid. */
export function parseDurationMs(value: unknown): number | undefined {
  return parseSpan(value)?.min;
}

/** Checks that an entry with `at` and an optional `for` fits within the plan's raw `time`. */
export function checkFitsInRun(path: Path, entry: unknown, time: unknown): Diagnostic[] {
  const at = parseSpan(ownProperty(entry, 'at'))?.min;
  const lasts = parseSpan(ownProperty(entry, 'for') ?? 0)?.min;
  const end = parseSpan(time ?? DEFAULTS.time)?.min;
  if (at === undefined || end === undefined) return [];
  const diagnosticsFor = (field: string, message: string): Diagnostic[] => [
    { path: [...path, field], at: 'value', message, hint: 'make `time` longer' },
  ];
  if (at >= end)
    return diagnosticsFor('at', `this entry starts after the run ends at ${formatDuration(end)}`);
  if (lasts === undefined || at + lasts <= end) return [];
  return diagnosticsFor('for', `this entry lasts beyond the end of the run at ${formatDuration(end)}`);
}

/** Parses a raw duration or range. Returns undefined for values that schema validation rejects anyway. */
function parseSpan(value: unknown): Span | undefined {
  const [min, max] = [ownProperty(value, 'min') ?? value, ownProperty(value, 'max') ?? value].map((end) =>
    parseDuration(end),
  );
  return min && max && 'value' in min && 'value' in max ? { min: min.value, max: max.value } : undefined;
}
