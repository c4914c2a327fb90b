/** Describes how a trial differs from its nearest order, by the paths of its replies. */
import { getOwnProperty, isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { plural } from '../../history/wording.ts';
import type { Comparison, Shortfall, StepView } from './outcomes.ts';
import { pathOf, subtract } from './own-part.ts';
import { labelOf, type Scenario, type Trial } from './trials.ts';
import { isText, withSortedSegments, wordsOf } from './values.ts';

const MAX_DIFFERENCES = 3;
const MAX_VALUE_LENGTH = 40;
const MAX_WORDS = 5;
const ABSENT = 'absent';

export type Difference = { readonly path: string; readonly actual: string; readonly expected: string };

/** A racer or a later step. `actual` and `expected` are its statuses. */
export type ProofRow = {
  readonly label: 'A' | 'B' | '';
  readonly step: number;
  readonly do: string;
  /** The index of its invocation. */
  readonly index: number | null;
  readonly actual: string;
  readonly expected: string;
  readonly differs: boolean;
  readonly differences: readonly Difference[];
  /** The number of further paths that differ. */
  readonly more: number;
};

/** Returns the racers, and the later steps up to the first that differs. */
export function proofRowsOf(
  { steps, racers }: Scenario,
  { exchanges }: Trial,
  { actual, expected, differences, shortfalls }: Comparison,
  first: Comparison,
): readonly ProofRow[] {
  const differing =
    differences.length > 0 ? differences : shortfalls.map(({ step }) => step).sort((a, b) => a - b);
  const later = differing.filter((step) => !racers.includes(step));
  const end = Math.max(racers.at(-1)!, later[0] ?? 0) + 1;

  return steps.slice(0, end).flatMap(({ isRead, isBaseline }, step): ProofRow[] => {
    const differs = differing.includes(step);
    if (step < racers[0]! || isBaseline || !(differs || racers.includes(step) || !isRead)) return [];

    // For a random choice, that two values are equal says more than which values the nearest order had.
    const counts = shortfalls.filter((one) => one.step === step).map((one) => describeShortfall(one, steps));
    const paths = differs ? differencesOf(actual[step]!, expected[step]!) : [];
    const found =
      differences.length === 0
        ? counts
        : withoutReadCounts(paths, first.actual[step]!, expected[step]!).map(
            (one) => counts.find(({ path }) => path === one.path.replaceAll('[]', '')) ?? one,
          );
    return [
      {
        label: step === racers[0] ? 'A' : step === racers[1] ? 'B' : '',
        step,
        do: labelOf(steps[step]!),
        index: exchanges[step]?.invocation.index ?? null,
        actual: String(actual[step]!.status),
        expected: String(expected[step]!.status),
        differs,
        differences: found.slice(0, MAX_DIFFERENCES),
        more: Math.max(0, found.length - MAX_DIFFERENCES),
      },
    ];
  });
}

/** Returns none if the statuses differ, which explains the rest. */
export function differencesOf(actual: StepView, expected: StepView): readonly Difference[] {
  if (actual.status !== expected.status) return [];
  return compareValues(actual.content, expected.content, '').map((one) =>
    one.path === 'text'
      ? withShownWords(one, actual.text, expected.text)
      : {
          path: one.path,
          actual: describeAsSent(one.actual, actual, one.path),
          expected: describeAsSent(one.expected, expected, one.path),
        },
  );
}

/** A read may count itself, as in `views`. Leaves out the numbers that were right in its `first` reply, and have grown since. */
export function withoutReadCounts(
  differences: readonly Difference[],
  first: StepView,
  expected: StepView,
): readonly Difference[] {
  if (first.status !== expected.status) return differences;
  const earlier = differencesOf(first, expected).map(({ path }) => path);
  return differences.filter(
    (one) =>
      !(Number(one.actual) > Number(one.expected)) || earlier.some((path) => one.path.startsWith(path)),
  );
}

/**
 * Replies are compared after some values have been removed and the lines of texts have been sorted. So that the user sees what the
 * service sent, this looks up `path` in the reply as it was before those steps.
 */
function describeAsSent(description: string, { texts: [, , unsorted] }: StepView, path: string): string {
  const reply = JSON.parse(unsorted || 'null') as Json;
  if (description === ABSENT)
    return describeValue(
      path.split('.').reduce<Json | undefined>((value, name) => getOwnProperty(value, name), reply),
    );

  const text = textsAt(reply, path.replaceAll('[]', '').split('.')).find(
    (one) => describeValue(withSortedSegments(one)) === description,
  );
  return text === undefined ? description : describeValue(text);
}

function textsAt(value: Json | undefined, names: readonly string[]): readonly string[] {
  if (isList(value)) return value.flatMap((item) => textsAt(item, names));
  if (names.length > 0) return textsAt(getOwnProperty(value, names[0]!), names.slice(1));
  return typeof value === 'string' ? [value] : [];
}

/** An unexpected number is masked like an ID. If the texts line up, it stands where the expected word does. */
function withShownWords(
  difference: Difference,
  actual: Json | undefined,
  expected: Json | undefined,
): Difference {
  if (!difference.actual.includes('…') || typeof actual !== 'string' || typeof expected !== 'string')
    return difference;
  const words = wordsOf(actual);
  const others = wordsOf(expected);
  const missing = difference.expected.split(' ').slice(1);

  const found = words.filter((word, at) => word !== others[at] && missing.includes(others[at]!));
  if (words.length !== others.length || found.length === 0) return difference;
  return { ...difference, actual: `has ${shorten([...new Set(found)].slice(0, MAX_WORDS).join(' '))}` };
}

function describeShortfall({ fields, count, expected }: Shortfall, steps: Scenario['steps']): Difference {
  if (fields === undefined)
    return { path: 'earlier items', actual: `${count} gone`, expected: `${expected} gone` };

  const [one, other] = fields.toSorted((a, b) => parseInt(b, 10) - parseInt(a, 10)) as [string, string];
  const [path, noun] =
    one === other
      ? [pathOf(one), 'distinct value']
      : [
          `${pathOf(one)}, against ${pathOf(other)} of ${labelOf(steps[parseInt(other, 10)]!)}`,
          'equal value',
        ];
  return { path, actual: plural(count, noun), expected: plural(expected, noun) };
}

function compareValues(
  actual: Json | undefined,
  expected: Json | undefined,
  path: string,
): readonly Difference[] {
  if (JSON.stringify(actual) === JSON.stringify(expected)) return [];

  if (isObject(actual) && isObject(expected))
    return [...new Set([...Object.keys(actual), ...Object.keys(expected)])].flatMap((name) =>
      compareValues(
        getOwnProperty(actual, name),
        getOwnProperty(expected, name),
        path ? `${path}.${name}` : name,
      ),
    );

  if (isList(actual) && isList(expected) && actual.length === expected.length) {
    const textsOf = (items: readonly Json[]): readonly string[] => items.map((item) => JSON.stringify(item));
    const { added, gone } = subtract(textsOf(actual), textsOf(expected));
    if (added.length === 0) return [{ path, actual: 'items in another order', expected: 'always one order' }];
    return added.flatMap((text, at) =>
      compareValues(JSON.parse(text) as Json, JSON.parse(gone[at]!) as Json, `${path}[]`),
    );
  }

  if (typeof actual === 'string' && typeof expected === 'string' && isLongText(actual, expected)) {
    const split = (text: string): readonly string[] => [
      ...wordsOf(text),
      ...(text.match(/(?<!\S)#(?!\S)/g) ?? []),
    ];
    const { added, gone } = subtract(split(actual), split(expected));
    const list = (words: readonly string[], others: readonly string[]): string => {
      const shown = [...new Set(words.length > 0 ? words : others)].map((word) =>
        word === '#' ? '…' : word,
      );
      return `${words.length > 0 ? 'has' : 'lacks'} ${shorten(shown.slice(0, MAX_WORDS).join(' '))}`;
    };
    if (added.length + gone.length > 0)
      return [{ path, actual: list(added, gone), expected: list(gone, added) }];
  }

  return [{ path, actual: describeValue(actual), expected: describeValue(expected) }];
}

const isLongText = (...texts: readonly string[]): boolean =>
  texts.some((text) => isText(text) && (text.length > MAX_VALUE_LENGTH / 2 || text.startsWith('# ')));

const shorten = (text: string): string =>
  text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH - 1)}…` : text;

function describeValue(value: Json | undefined): string {
  if (value === undefined) return ABSENT;
  if (isList(value)) return plural(value.length, 'item');
  if (isObject(value)) return 'an object';

  // Masks and changes are not the service's strings.
  const isOurs = typeof value === 'string' && /^(\{(?!fresh\})[\w+-]+\}|[+-][\d.]+)$/.test(value);
  return shorten(isOurs ? value : JSON.stringify(value));
}
