/** Describes how a reply differs from that of an order, by its paths. */
import { getOwnProperty, isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { plural } from '../../history/wording.ts';
import { groupBy, subtract, textsOf } from './collections.ts';
import { differingLines, maskedWordsOf, quoteLines } from './lines.ts';
import type { Shortfall } from './order.ts';
import { labelOf, type Step } from './trials.ts';
import { isText, segmentsOf, wordsOf } from './values.ts';
import type { StepView } from './views.ts';

const MAX_VALUE_LENGTH = 60;
export const ABSENT = 'absent';

export type Difference = {
  readonly path: string;
  readonly actual: string;
  readonly expected: string;
  /** For a page or a long text: the visible text of the lines that differ, in the order in which they were sent. */
  readonly lines?: { readonly actual: readonly string[]; readonly expected: readonly string[] };
  /** For a text: is the same in two trials that differ alike, although their lines have other IDs. */
  readonly key?: string;
};

/** Two masked values. In `names`, an item of a list has the name of its list. */
interface Mismatch {
  readonly path: string;
  readonly names: readonly string[];
  readonly actual: Json | undefined;
  readonly expected: Json | undefined;
}

/** Returns none if the statuses differ, which explains the rest. */
export function differencesOf(actual: StepView, expected: StepView): readonly Difference[] {
  if (actual.status !== expected.status) return [];

  const whole = { path: '', names: [], actual: actual.content, expected: expected.content };
  const all = mismatchesOf(whole).map((one) => describeMismatch(one, actual, expected));
  // Several items of a list may differ alike.
  return groupBy(all, (one) => JSON.stringify(one)).map(([first]) => first!);
}

/** Returns the paths of `differencesOf`, which is slower. */
export const differingPathsOf = (actual: Json | undefined, expected: Json | undefined): readonly string[] =>
  mismatchesOf({ path: '', names: [], actual, expected }).map(({ path }) => path);

/** A read may count itself, as in `views`. Leaves out the numbers that were right in its `first` reply, and have grown since. */
export function withoutReadCounts(
  differences: readonly Difference[],
  first: StepView,
  expected: StepView,
): readonly Difference[] {
  if (first.status !== expected.status) return differences;
  const earlier = differencesOf(first, expected).map(({ path }) => path);
  const numberOf = (text: string): number => Number(text.replaceAll('"', ''));
  return differences.filter(
    (one) =>
      !(numberOf(one.actual) > numberOf(one.expected)) || earlier.some((path) => one.path.startsWith(path)),
  );
}

export function describeShortfall(
  { fields, count, expected }: Shortfall,
  steps: readonly Step[],
): Difference {
  if (fields === undefined)
    return { path: 'earlier items', actual: `${count} gone`, expected: `${expected} gone` };

  const [one, other] = fields[0].step < fields[1].step ? [fields[1], fields[0]] : fields;
  const [path, noun] =
    one === other
      ? [one.path, 'distinct value']
      : [`${one.path}, against ${other.path} of ${labelOf(steps[other.step]!)}`, 'equal value'];
  return { path, actual: plural(count, noun), expected: plural(expected, noun) };
}

function mismatchesOf(values: Mismatch): readonly Mismatch[] {
  const { path, names, actual, expected } = values;
  if (JSON.stringify(actual) === JSON.stringify(expected)) return [];

  if (isObject(actual) && isObject(expected))
    return [...new Set([...Object.keys(actual), ...Object.keys(expected)])].flatMap((name) =>
      mismatchesOf({
        path: path ? `${path}.${name}` : name,
        // The content of a racing write has whole paths as its names.
        names: path ? [...names, name] : name.split('.'),
        actual: getOwnProperty(actual, name),
        expected: getOwnProperty(expected, name),
      }),
    );
  if (!isList(actual) || !isList(expected) || actual.length !== expected.length) return [values];

  const { added, gone } = subtract(textsOf(actual), textsOf(expected));
  if (added.length === 0) return [values];
  return added.flatMap((text, at) =>
    mismatchesOf({
      path: `${path}[]`,
      names,
      actual: JSON.parse(text) as Json,
      expected: JSON.parse(gone[at]!) as Json,
    }),
  );
}

/** Replies are compared after values have been removed, and words and lines sorted. The user sees them as the service sent them. */
function describeMismatch(mismatch: Mismatch, actualView: StepView, expectedView: StepView): Difference {
  const { path, names, actual, expected } = mismatch;
  if (isList(actual) && isList(expected) && actual.length === expected.length)
    return { path, actual: 'items in another order', expected: 'always one order' };

  const asSent = (masked: Json | undefined, { own }: StepView): Json | undefined => {
    const sent = valuesAt(own, names);
    if (masked === undefined) return sent.length === 1 && !isList(sent[0]) ? sent[0] : undefined;
    return isText(masked) || (path === 'text' && !isMask(masked))
      ? (nearestText(sent.flat(), masked as string) ?? masked)
      : masked;
  };
  const one = asSent(actual, actualView);
  const other = asSent(expected, expectedView);
  const plain = { path, actual: describeValue(one), expected: describeValue(other) };
  if (!(isText(one ?? null) || isText(other ?? null))) return plain;

  const words = subtract(maskedWordsOf(actual), maskedWordsOf(expected));
  const key = `${path} +${words.added.join(' ')} -${words.gone.join(' ')}`.replaceAll(/\S*\d\S*/g, '#');
  if (
    typeof one !== 'string' ||
    typeof other !== 'string' ||
    (isShort(one) && isShort(other) && path !== 'text')
  )
    return { ...plain, key };

  const lines = differingLines(one, other, words);
  return { path, ...quoteLines(lines, one, other), lines, key };
}

const isShort = (text: string): boolean =>
  text.length <= MAX_VALUE_LENGTH / 2 || (text.length < MAX_VALUE_LENGTH && segmentsOf(text).length === 1);

function valuesAt(value: Json | undefined, names: readonly string[]): readonly Json[] {
  if (names.length === 0) return value === undefined ? [] : [value];
  if (isList(value)) return value.flatMap((item) => valuesAt(item, names));
  return valuesAt(getOwnProperty(value, names[0]!), names.slice(1));
}

/** Returns the text from which `masked` was most likely made. */
function nearestText(candidates: readonly Json[], masked: string): string | undefined {
  const distanceOf = (text: string): number => {
    const { added, gone } = subtract(wordsOf(text), wordsOf(masked));
    return added.length + gone.length;
  };
  return candidates
    .filter((one) => typeof one === 'string')
    .map((text) => ({ text, distance: distanceOf(text) }))
    .sort((a, b) => a.distance - b.distance)[0]?.text;
}

/** Masks and changes are not the service's strings. */
const isMask = (value: Json): boolean =>
  typeof value === 'string' && /^(\{(?!(?:fresh|other)\})[\w+-]+\}|[+-][\d.]+)$/.test(value);

function describeValue(value: Json | undefined): string {
  if (value === undefined) return ABSENT;
  if (isList(value)) return plural(value.length, 'item');
  if (isObject(value)) return 'an object';

  const text = isMask(value) ? (value as string) : JSON.stringify(value);
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH - 1)}…` : text;
}
