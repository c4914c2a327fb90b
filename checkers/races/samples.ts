/** What the repeats of one order have in common. */
import { isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { fieldRootOf, memberField, OwnParts } from './own-part.ts';
import type { Scenario, Trial } from './trials.ts';

/** Closer repeats may agree only because a value comes from a clock of whole seconds. In ms. */
export const CLOCK_TICK_MS = 1100;
/** A field is generated if fewer pairs of repeats agree on it. A choice among up to seven values is learnt value by value. */
const MAX_AGREEMENT = 1 / 8;
/** Pairs are formed among the first and the last so many repeats. */
const PAIRED_REPEATS = 12;
const MAX_MAP_DEPTH = 3;

/** The values of each field of one trial. */
export type Fields = ReadonlyMap<string, readonly Json[]>;

export interface Sample {
  readonly trial: Trial;
  readonly text: string;
}

type Visit = (field: string, value: Json, step: number) => void;

/** Visits every value of the replies, including the lists and objects. */
export function visitFields(scenario: Scenario, contents: readonly (Json | undefined)[], visit: Visit): void {
  const descend = (value: Json, field: string, step: number): void => {
    visit(field, value, step);
    if (isList(value)) for (const item of value) descend(item, field, step);
    else if (isObject(value))
      for (const [name, item] of Object.entries(value)) descend(item, memberField(field, name), step);
  };
  for (const [step, content] of contents.entries())
    if (content !== undefined) descend(content, fieldRootOf(scenario, step), step);
}

export function addTo<Key, Item>(map: Map<Key, Item[]>, key: Key, item: Item): void {
  if (map.get(key)?.push(item) === undefined) map.set(key, [item]);
}

/** Returns one sample of each field for each repeat that has the field. The order of its values does not count. */
export function samplesByField(
  repeats: readonly Trial[],
  fieldsOf: (trial: Trial) => Fields,
): ReadonlyMap<string, readonly Sample[]> {
  const samples = new Map<string, Sample[]>();
  for (const trial of repeats)
    for (const [field, values] of fieldsOf(trial))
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
  { scenario, parts }: { readonly scenario: Scenario; readonly parts: OwnParts },
  trial: Trial,
  convert: (field: string, value: Json, step: number) => Json = (_, value) => value,
): Fields {
  const fields = new Map<string, Json[]>();
  visitFields(scenario, parts.of(trial).contents, (field, value, step) => {
    if (!isList(value) && !isObject(value)) addTo(fields, field, convert(field, value, step));
  });
  return fields;
}

/** Finds the maps, from the outside in: the objects on whose keys the repeats of an order do not agree. Then finds the sums. */
export function learnOwnParts(scenario: Scenario, groups: readonly (readonly Trial[])[]): OwnParts {
  const maps = new Set<string>();
  for (let depth = 0; ; depth++) {
    const parts = new OwnParts(scenario, { maps: new Set(maps), sums: new Set() });
    const keysOf = (trial: Trial): Fields => {
      const keys = new Map<string, Json[]>();
      visitFields(scenario, parts.of(trial).contents, (field, value) => {
        if (isObject(value)) for (const key of Object.keys(value)) addTo(keys, field, key);
      });
      return keys;
    };
    // The items of a list that grows have the same keys, only more often.
    const distinctKeysOf = (trial: Trial): Fields =>
      new Map([...keysOf(trial)].map(([field, keys]) => [field, [...new Set(keys)]]));

    const found = groups
      .flatMap((repeats) => [...samplesByField(repeats, distinctKeysOf)])
      .filter(([field, samples]) => !field.endsWith(' ') && !maps.has(field) && isGenerated(samples));
    for (const [field] of found) maps.add(field);
    if (found.length > 0 && depth < MAX_MAP_DEPTH) continue;

    if (!scenario.steps.some(({ isBaseline }) => isBaseline)) return parts;
    const varying = groups
      .flatMap((repeats) => [...samplesByField(repeats, (trial) => scalarsOf({ scenario, parts }, trial))])
      .filter(([, samples]) => varies(samples));
    return new OwnParts(scenario, { maps, sums: new Set(varying.map(([field]) => field)) });
  }
}
