/**
 * Learns from the repeats of one order which of its values cannot be compared, and hides them.
 *
 * - A time becomes its distance from the reply, unless it is distant and always the same. The distance is in minutes if the repeats
 *   agree on those, and otherwise in hours.
 * - A generated value, such as an ID or a token, is hidden unless every repeat has it.
 * - A text that varies becomes its sorted words. Words of one trial are hidden, and so are words with digits unless every repeat has them in the same place.
 */
import type { Json } from '../../history/op.ts';
import { isChange } from './amounts.ts';
import { intersect, subtract } from './collections.ts';
import type { Field } from './fields.ts';
import type { Layout } from './layout.ts';
import { OTHER, OWN } from './names.ts';
import type { RuleName } from './rules.ts';
import { isGenerated, samplesByField, scalarsOf, varies } from './samples.ts';
import { distanceOf, formatDistance, isSameDistance, minutesOf, type Distance } from './distances.ts';
import { hasTwoUsers, type Trial } from './trials.ts';
import {
  DURATION,
  hoursFrom,
  instantOf,
  isText,
  segmentsOf,
  withoutDurations,
  withoutNumbers,
  withoutTimes,
  wordsOf,
} from './values.ts';

export const GENERATED = '{generated}';
/** Stands for a hidden word of a text. */
export const HIDDEN_WORD = '#';

export type MaskKind = 'time' | 'generated' | 'words' | 'duration' | 'random';

export interface MaskContext extends Layout {
  /** The words without digits that several references have. */
  readonly vocabulary: ReadonlySet<string>;
  /** Also hides each value on which the repeats only sometimes disagree. */
  readonly hidesRandom: boolean;
}

/** The repeats of one order, and the masks that they give. */
export interface MaskedOrder {
  readonly order: readonly number[];
  readonly repeats: readonly Trial[];
  readonly masks: Masks;
}

interface TextMask {
  readonly placedWordsOf: (text: string) => readonly string[];
  /** The placed words that every repeat has. */
  readonly constant: readonly string[];
  /** Whether the number of hidden words is the same in every repeat. */
  readonly countsHidden: boolean;
}

export class Masks {
  readonly kinds = new Map<Field, MaskKind>();
  /** The fields on which the repeats disagree, apart from times. */
  readonly varying: Field[] = [];
  readonly #context: MaskContext;
  /** The values of each field on which the repeats agree. */
  readonly #constantFields = new Map<Field, readonly Json[]>();
  /** For each generated field, the values that every repeat has. */
  readonly #constantValues = new Map<Field, ReadonlySet<Json>>();
  readonly #texts = new Map<Field, TextMask>();
  /** For each field whose times are equally distant in every repeat, those distances. */
  readonly #distances = new Map<Field, readonly Distance[]>();

  constructor(context: MaskContext, repeats: readonly Trial[]) {
    this.#context = context;
    for (const [field, samples] of samplesByField(repeats, (trial) => context.scalars.get(trial)!))
      if (!varies(samples))
        this.#constantFields.set(field, context.scalars.get(samples[0]!.trial)!.get(field)!);

    for (const [field, samples] of samplesByField(repeats, (trial) => context.scalars.get(trial)!)) {
      const { step } = field;
      const [first, ...others] = samples.map(({ trial }) =>
        context.scalars
          .get(trial)!
          .get(field)!
          .flatMap((value) => instantOf(value) ?? [])
          .map((instant) => distanceOf(instant, trial, step)),
      );
      const covers = (some: readonly Distance[], all: readonly Distance[]): boolean =>
        all.every((one) => some.some((other) => isSameDistance(one, other)));
      if (first!.length > 0 && others.every((some) => covers(first!, some) && covers(some, first!)))
        this.#distances.set(field, first!);
    }

    const timeless = new Map(
      repeats.map((trial) => [
        trial,
        scalarsOf(context.parts, trial, (field, value, step) =>
          this.#withoutTime(field, value, trial, step, true),
        ),
      ]),
    );
    for (const [field, samples] of samplesByField(repeats, (trial) => timeless.get(trial)!)) {
      const isDuration = context.durations.has(field) || this.#measuredPlacesOf(field) !== undefined;
      if (isDuration) this.kinds.set(field, 'duration');
      if (!varies(samples) || isDuration) continue;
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

  /** Returns what is compared in place of a scalar. Calls `excuse` if only the name of its field keeps it from being a difference. */
  apply(field: Field, raw: Json, trial: Trial, step: number, excuse?: (rule: RuleName) => void): Json {
    if (raw === null) return null;

    const usual = this.#constantFields.get(field);
    const places = this.#measuredPlacesOf(field);
    if (this.#context.durations.has(field) || places !== undefined) {
      if (usual?.includes(raw) === false) excuse?.('duration');
      return places === undefined ? DURATION : withoutNumbers(raw, places);
    }
    if (this.#context.sequences.has(field) && isChange(raw) && Number(raw) > Number(usual?.[0])) {
      excuse?.('gap');
      return usual![0]!;
    }

    const value = this.#withoutTime(field, raw, trial, step, false);
    const constants = this.#constantValues.get(field);
    if (constants === undefined || constants.has(value)) return value;

    const text = this.#texts.get(field);
    if (text !== undefined && isText(value))
      return this.#maskWords(text.placedWordsOf(value), text).join(' ');

    // Whatever else varies in it, a value shows whose it is.
    const roles = hasTwoUsers(this.#context.parts.scenario) ? [OWN, OTHER] : [];
    return [GENERATED, ...roles.filter((role) => String(value).includes(role))].join(' ');
  }

  /** Whether nothing is compared of the texts of a field. */
  hidesText(field: Field): boolean {
    return this.#constantValues.has(field) && !this.#texts.has(field);
  }

  #measuredPlacesOf({ step, path }: Field): readonly number[] | undefined {
    return this.#context.parts.scenario.steps[step]!.durations?.[path];
  }

  #withoutTime(field: Field, value: Json, trial: Trial, step: number, isLearning: boolean): Json {
    const isConstant = this.#constantFields.has(field);
    const instant = instantOf(value);
    let shown = isText(value) && !isConstant ? withoutTimes(value) : value;
    // A measured duration may be the same in every repeat, and longer under concurrency.
    if (isText(shown) && field.isPage) shown = withoutDurations(shown);
    if (instant !== undefined && !this.#context.states.has(field)) {
      const hours = hoursFrom(instant, trial.exchanges[step]!.reply!.date);
      const usual = this.#distances.get(field);
      if (hours !== 0 && isConstant) shown = value;
      else if (usual === undefined) shown = formatDistance(hours, 'h');
      else {
        const own = distanceOf(instant, trial, step);
        // A time that never changes, such as that of the service's start, recedes.
        const same = this.#constantFields
          .get(field)
          ?.flatMap((one) => instantOf(one) ?? [])
          .indexOf(instant);
        const distance = usual[same ?? -1] ?? own;
        shown = formatDistance(minutesOf(usual.find((one) => isSameDistance(one, distance)) ?? own), 'min');
      }
    }

    if (isLearning && shown !== value) this.kinds.set(field, 'time');
    return shown;
  }

  #learnText(field: Field, values: readonly (readonly Json[])[], repeatCount: number): void {
    const texts = values.map((some) => some.filter(isText));
    const placedWordsOf = createPlacer(intersect(texts.map((some) => some.flatMap(wordsOf))));
    const words = texts.map((some) => some.flatMap(placedWordsOf));
    const constant = intersect(words);
    const masked = words.map((some) => this.#maskWords(some, { constant, countsHidden: true }));
    const hiddenCounts = new Set(masked.map((some) => some.filter((word) => word === HIDDEN_WORD).length));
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
    const others = added.map((word) => (this.#context.vocabulary.has(word) ? word : HIDDEN_WORD));
    const kept = subtract(words, added).added.map((word) => word.split(' ')[0]!);
    return [...kept, ...others.filter((word) => countsHidden || word !== HIDDEN_WORD)].sort();
  }
}

/**
 * Returns a function that splits a text into words, and appends a space and its *place* to each word with digits. A place stands for the
 * common words of the same line or block. Without it, `2 users online` could make up for the lack of `Points: 2`.
 */
function createPlacer(common: readonly string[]): TextMask['placedWordsOf'] {
  const labels = new Set(common.filter((word) => !/\d/.test(word)));
  const places = new Map<string, number>();
  const place = (segment: string): readonly string[] => {
    const words = wordsOf(segment);
    const label = [...new Set(words.filter((word) => labels.has(word)))].sort().join(' ');
    const number = places.getOrInsert(label, places.size);
    return words.map((word) => (/\d/.test(word) ? `${word} ${number}` : word));
  };
  // Most lines of a page are the same in every trial.
  const known = new Map<string, readonly string[]>();
  return (text) => segmentsOf(text).flatMap((segment) => known.getOrInsertComputed(segment, place));
}
