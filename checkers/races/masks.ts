/**
 * Learns from the repeats of one order which of its values cannot be compared, and hides them.
 *
 * - A time becomes its distance from the reply in whole hours, unless it is distant and always the same.
 * - A generated value, such as an ID or a token, is hidden unless every repeat has it.
 * - A text that varies becomes its sorted words. Words of one trial are hidden, and so are words with digits unless every repeat has them in the same place.
 */
import type { Json } from '../../history/op.ts';
import { pathOf, subtract, type OwnParts } from './own-part.ts';
import { isGenerated, samplesByField, scalarsOf, varies } from './samples.ts';
import type { Scenario, Trial } from './trials.ts';
import { instantOf, isText, segmentsOf, withoutDurations, withoutTimes, wordsOf } from './values.ts';

const GENERATED = '{generated}';
const HOUR_MS = 3_600_000;
/** Lifetimes are round numbers, so hours change at an odd minute, where a few ms cannot decide. */
const ROUNDING_MS = 37 * 60_000;

export type MaskKind = 'time' | 'generated' | 'words' | 'duration' | 'random';

export interface MaskContext {
  readonly scenario: Scenario;
  readonly parts: OwnParts;
  /** The words without digits that several references have. */
  readonly vocabulary: ReadonlySet<string>;
  readonly durations: ReadonlySet<string>;
  /** Also hides each value on which the repeats only sometimes disagree. */
  readonly hidesRandom: boolean;
}

interface TextMask {
  readonly placedWordsOf: (text: string) => readonly string[];
  /** The placed words that every repeat has. */
  readonly constant: readonly string[];
  /** Whether the number of hidden words is the same in every repeat. */
  readonly countsHidden: boolean;
}

export class Masks {
  readonly kinds = new Map<string, MaskKind>();
  /** The fields on which the repeats disagree, apart from times. */
  readonly varying: string[] = [];
  readonly #context: MaskContext;
  readonly #constantFields = new Set<string>();
  /** For each generated field, the values that every repeat has. */
  readonly #constantValues = new Map<string, ReadonlySet<Json>>();
  readonly #texts = new Map<string, TextMask>();

  constructor(context: MaskContext, repeats: readonly Trial[]) {
    this.#context = context;
    for (const [field, samples] of samplesByField(repeats, (trial) => scalarsOf(context, trial)))
      if (!varies(samples)) this.#constantFields.add(field);

    const timeless = new Map(
      repeats.map((trial) => [
        trial,
        scalarsOf(context, trial, (field, value, step) => this.#withoutTime(field, value, trial, step, true)),
      ]),
    );
    for (const [field, samples] of samplesByField(repeats, (trial) => timeless.get(trial)!)) {
      if (context.durations.has(field)) this.kinds.set(field, 'duration');
      if (!varies(samples) || context.durations.has(field)) continue;
      this.varying.push(field);

      const values = samples.map(({ trial }) => timeless.get(trial)!.get(field)!);
      const kind = isGenerated(samples) ? 'generated' : context.hidesRandom ? 'random' : undefined;
      if (kind === undefined) continue;
      const [first, ...others] = values.map((some) => new Set(some));
      this.#constantValues.set(
        field,
        new Set([...first!].filter((one) => others.every((set) => set.has(one)))),
      );
      this.kinds.set(field, kind);
      if (values.flat().some(isText)) this.#learnText(field, values, samples.length);
    }
  }

  /** Returns what is compared in place of a scalar. */
  apply(field: string, raw: Json, trial: Trial, step: number): Json {
    if (raw === null) return null;
    if (this.#context.durations.has(field)) return '{duration}';

    const value = this.#withoutTime(field, raw, trial, step, false);
    const constants = this.#constantValues.get(field);
    if (constants === undefined || constants.has(value)) return value;

    const text = this.#texts.get(field);
    return text !== undefined && isText(value)
      ? this.#maskWords(text.placedWordsOf(value), text).join(' ')
      : GENERATED;
  }

  #withoutTime(field: string, value: Json, trial: Trial, step: number, isLearning: boolean): Json {
    const isConstant = this.#constantFields.has(field);
    const instant = instantOf(value);
    let shown = isText(value) && !isConstant ? withoutTimes(value) : value;
    // A measured duration may be the same in every repeat, and longer under concurrency.
    if (isText(shown) && pathOf(field) === 'text') shown = withoutDurations(shown);
    if (instant !== undefined) {
      const hours = Math.floor((instant - trial.exchanges[step]!.reply!.date + ROUNDING_MS) / HOUR_MS);
      shown = hours === 0 ? '{now}' : isConstant ? value : `{now${hours > 0 ? '+' : ''}${hours}h}`;
    }

    if (isLearning && shown !== value) this.kinds.set(field, 'time');
    return shown;
  }

  #learnText(field: string, values: readonly (readonly Json[])[], repeatCount: number): void {
    const texts = values.map((some) => some.filter(isText));
    const placedWordsOf = createPlacer(commonWordsOf(texts.map((some) => some.flatMap(wordsOf))));
    const words = texts.map((some) => some.flatMap(placedWordsOf));
    const constant = commonWordsOf(words);
    const masked = words.map((some) => this.#maskWords(some, { constant, countsHidden: true }));
    const hiddenCounts = new Set(masked.map((some) => some.filter((word) => word === '#').length));
    const mask = { placedWordsOf, constant, countsHidden: hiddenCounts.size === 1 };

    // A text that is drawn from a stock of words, such as a generated name, is hidden whole.
    const outcomes = new Set(words.map((some) => this.#maskWords(some, mask).join(' ')));
    if (outcomes.size > (this.#context.hidesRandom ? 1 : repeatCount / 2)) return;
    this.#texts.set(field, mask);
    this.kinds.set(field, 'words');
  }

  #maskWords(
    words: readonly string[],
    { constant, countsHidden }: Omit<TextMask, 'placedWordsOf'>,
  ): readonly string[] {
    const { added } = subtract(words, constant);
    const others = added.map((word) => (this.#context.vocabulary.has(word) ? word : '#'));
    const kept = subtract(words, added).added.map((word) => word.split(' ')[0]!);
    return [...kept, ...others.filter((word) => countsHidden || word !== '#')].sort();
  }
}

const commonWordsOf = (repeats: readonly (readonly string[])[]): readonly string[] =>
  repeats.reduce((common, next) => subtract(common, subtract(common, next).added).added);

/**
 * Returns a function that splits a text into words, and appends a space and its *place* to each word with digits. A place stands for the
 * common words of the same line or block. Without it, `2 users online` could make up for the lack of `Points: 2`.
 */
function createPlacer(common: readonly string[]): TextMask['placedWordsOf'] {
  const labels = new Set(common.filter((word) => !/\d/.test(word)));
  const places = new Map<string, number>();
  return (text) =>
    segmentsOf(text).flatMap((segment) => {
      const words = wordsOf(segment);
      const label = [...new Set(words.filter((word) => labels.has(word)))].sort().join(' ');
      if (!places.has(label)) places.set(label, places.size);
      const place = places.get(label)!;
      return words.map((word) => (/\d/.test(word) ? `${word} ${place}` : word));
    });
}
