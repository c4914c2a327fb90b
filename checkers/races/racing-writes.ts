/**
 * The rule `racing body`. A write may read the state for its reply after the other racer has changed that. So its reply counts only
 * for what it alone can tell, such as `acquired: true` or `Thank you`. What a read also shows is left out, except a number
 * that no reference has. The first racer may also return a number of the state that the second has left.
 */
import { isDeepStrictEqual } from 'node:util';
import { getOwnProperty } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { addTo, intersect, subtract } from './collections.ts';
import { isScalar, visit, type Field } from './fields.ts';
import { GENERATED, type MaskContext } from './masks.ts';
import { EARLIER, OTHER } from './names.ts';
import type { Values } from './samples.ts';
import { hasTwoUsers, type Scenario } from './trials.ts';
import { visibleTextOf, withoutDurations, withoutTimes, wordsOf } from './values.ts';

/** A word of a language, unlike most tokens. */
const PLAIN_WORD = /^\p{L}\p{Ll}{0,15}$/u;
/** The noun after a number follows that number: `1 item`, `2 items`. */
const COUNTED_NOUN = /(?<=\d) \p{Ll}+/gu;

export class RacingWrites {
  readonly #scenario: Scenario;
  readonly #vocabulary: ReadonlySet<string>;
  /** The names of the fields that the other racer may change. */
  readonly #stateNames: ReadonlySet<string>;
  /** The numbers that the references have, by the names of their fields. */
  readonly #numbers = new Map<string, Set<Json>>();
  /** The words that a read shows more often in some references than in others. */
  readonly #stateWords: ReadonlySet<string>;
  /** Whether the racers' pages have words of their own in each trial, such as generated names. */
  readonly #hasRandomWords: boolean;

  constructor({ parts: { scenario }, scalars, vocabulary }: MaskContext) {
    const references = [...scalars.values()];
    const fields = [...new Set(references.flatMap((values) => [...values.keys()]))];
    const read = fields.filter(({ step }) => scenario.steps[step]!.isRead);
    this.#scenario = scenario;
    this.#vocabulary = vocabulary;
    // Two users have data of their own, so the other's write changes only what a read shows of both.
    const showsOther = (field: Field): boolean =>
      references.some((values) => values.get(field)?.some((value) => String(value).includes(OTHER)));
    this.#stateNames = new Set(
      hasTwoUsers(scenario)
        ? read.filter(showsOther).map(({ name }) => name)
        : [...scenario.sentNames, ...read.map(({ name }) => name)],
    );

    for (const [{ name }, values] of references.flatMap((some) => [...some]))
      for (const value of values.filter(isNumber)) this.#numbers.getOrInsert(name, new Set()).add(value);

    const pages = fields.filter(({ step, isPage }) => isPage && this.has(step));
    this.#stateWords = new Set(
      pages.length === 0 ? [] : read.flatMap((one) => changingWordsOf(one, references)),
    );
    this.#hasRandomWords = references
      .flatMap((values) => pages.flatMap((page) => values.get(page) ?? []))
      .some((page) => plainWordsOf(steadyPartOf(page)).some((word) => !vocabulary.has(word)));
  }

  has(step: number): boolean {
    const { racers, steps } = this.#scenario;
    return (racers.includes(step) || hasTwoUsers(this.#scenario)) && !steps[step]!.isRead;
  }

  /** Returns whether a field belongs to the reply of a racing write, and shows the state. */
  showsState(field: Field): boolean {
    return field.isInBody && this.has(field.step) && (field.isPage || this.#stateNames.has(field.name));
  }

  /** Returns what is compared of a masked reply, by its paths. */
  resultOf(masked: Json, own: Json, root: Field): Json {
    const kept = new Map<string, Json[]>();
    visit(masked, root, (field, value) => {
      if (!isScalar(value)) return;
      if (field.isPage)
        return addTo(
          kept,
          field.path,
          String(value).startsWith(GENERATED) ? value : this.#wordsOf(getOwnProperty(own, 'text')!),
        );
      if (this.#isLeftOut(field, value)) return;
      if (field.isSelected || !kept.get(field.path)?.includes(value)) addTo(kept, field.path, value);
    });
    return Object.fromEntries(
      [...kept].map(([path, values]) => [path, values.length === 1 ? values[0]! : values]),
    );
  }

  /**
   * Returns whether the first racer's result differs from the expected one only in numbers that it has in a `later` result, which shows
   * the state after both racers. A result that the plan selects must be exact.
   */
  showsLaterState(actual: Json, expected: Json, later: readonly Json[]): boolean {
    const valuesAt = (result: Json, path: string): readonly Json[] =>
      [getOwnProperty(result, path) ?? []].flat();
    return Object.keys({ ...(actual as object), ...(expected as object) }).every((path) => {
      const values = valuesAt(actual, path);
      const usual = valuesAt(expected, path);
      const isSame = (others: readonly Json[]): boolean => isDeepStrictEqual(values, others);
      if (isSame(usual)) return true;

      const changed = [...new Set(values).symmetricDifference(new Set(usual))];
      const isSelected = path.split('.', 1)[0] === 'result';
      return !isSelected && changed.every(isNumber) && later.some((result) => isSame(valuesAt(result, path)));
    });
  }

  #isLeftOut(field: Field, value: Json): boolean {
    // The numbers of two users run on from one pass to the next.
    if (hasTwoUsers(this.#scenario)) return this.showsState(field) || (isNumber(value) && !field.isSelected);
    return this.showsState(field) && (!isNumber(value) || this.#numbers.get(field.name)?.has(value) === true);
  }

  /** A word counts once, because a page repeats its labels for each item that it shows. */
  #wordsOf(page: Json): string {
    const text = steadyPartOf(page);
    const known = wordsOf(text).filter((word) => this.#vocabulary.has(word));
    const words = new Set([...known, ...(this.#hasRandomWords ? [] : plainWordsOf(text))]);
    return [...words]
      .filter((word) => !this.#stateWords.has(word) && !word.includes(EARLIER))
      .sort()
      .join(' ');
  }
}

const isNumber = (value: Json): boolean =>
  typeof value === 'number' || (typeof value === 'string' && /^-?[\d.]+$/.test(value));

const steadyPartOf = (page: Json): string =>
  withoutDurations(withoutTimes(page as string)).replace(COUNTED_NOUN, '');

const plainWordsOf = (page: string): readonly string[] =>
  wordsOf(visibleTextOf(page)).filter((word) => PLAIN_WORD.test(word));

function changingWordsOf(field: Field, references: readonly Values[]): readonly string[] {
  const words = references.map((values) => (values.get(field) ?? []).flatMap((one) => wordsOf(String(one))));
  const constant = intersect(words);
  return words.flatMap((some) => subtract(some, constant).added);
}
