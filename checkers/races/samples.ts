/** What the repeats of one order have in common. */
import type { Json } from '../../history/op.ts';
import { addTo } from './collections.ts';
import { isScalar, visitReplies, type Field } from './fields.ts';
import type { OwnParts } from './own-part.ts';
import type { Trial } from './trials.ts';

/** Closer repeats may agree only because a value comes from a clock of whole seconds. In ms. */
export const CLOCK_TICK_MS = 1100;
/** A field is generated if fewer pairs of repeats agree on it. A choice among up to seven values is learnt value by value. */
const MAX_AGREEMENT = 1 / 8;
/** Pairs are formed among the first and the last so many repeats. */
const PAIRED_REPEATS = 12;

/** The values of each field of one trial. */
export type Values = ReadonlyMap<Field, readonly Json[]>;

export interface Sample {
  readonly trial: Trial;
  readonly text: string;
}

/** Returns one sample of each field for each repeat that has the field. The order of its values does not count. */
export function samplesByField(
  repeats: readonly Trial[],
  valuesOf: (trial: Trial) => Values,
): ReadonlyMap<Field, readonly Sample[]> {
  const samples = new Map<Field, Sample[]>();
  for (const trial of repeats)
    for (const [field, values] of valuesOf(trial))
      addTo(samples, field, { trial, text: values.map(String).sort().join('\n') });
  return samples;
}

export const varies = (samples: readonly Sample[]): boolean =>
  samples.some(({ text }) => text !== samples[0]!.text);

export function isGenerated(all: readonly Sample[]): boolean {
  const samples = all.toSpliced(PAIRED_REPEATS, all.length - 2 * PAIRED_REPEATS);
  const isApart = (a: Trial, b: Trial): boolean =>
    Math.min(b.start - a.start, b.end - a.end) > CLOCK_TICK_MS * 1e6;
  const pairs = samples.flatMap((a, at) => samples.slice(at + 1).map((b) => [a, b] as const));
  const distant = pairs.filter(([a, b]) => isApart(a.trial, b.trial));

  const asked = distant.length > 0 ? distant : pairs;
  return asked.filter(([a, b]) => a.text === b.text).length < MAX_AGREEMENT * asked.length;
}

/** Returns the scalars of each field. */
export function scalarsOf(
  parts: OwnParts,
  trial: Trial,
  convert: (field: Field, value: Json, step: number) => Json = (_, value) => value,
): Values {
  const values = new Map<Field, Json[]>();
  visitReplies(parts.scenario, parts.of(trial).contents, (field, value, step) => {
    if (isScalar(value)) addTo(values, field, convert(field, value, step));
  });
  return values;
}
