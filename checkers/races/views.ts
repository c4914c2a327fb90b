/** Turns the replies of a trial into what is compared: its own part, masked as one order demands, with its lists sorted. */
import { isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { describeCopies, type Answers } from './copies.ts';
import { mapScalars, rootOf, type Field } from './fields.ts';
import type { Masks } from './masks.ts';
import type { OwnParts } from './own-part.ts';
import type { RacingWrites } from './racing-writes.ts';
import type { RuleName } from './rules.ts';
import { statusOf, type Trial } from './trials.ts';
import { isText, withSortedSegments } from './values.ts';

export interface StepView {
  /** A `Status`, or for a burst, how many copies have each label. */
  readonly status: number | string;
  /** The trial's own part of the reply, before any mask. */
  readonly own: Json | undefined;
  /** The masked content, with its lists sorted. Of a racing write, it has only what the rule `racing body` leaves. */
  readonly content: Json | undefined;
  /** `content` as JSON. */
  readonly compared: string;
  /** The same before the rule `racing body`. */
  readonly whole: string;
  /** The same before the rules `racing body` and `list order`. */
  readonly unsorted: string;
  /** The rules that forgive a masked value which no reference has, such as a longer duration. */
  readonly excuses: readonly RuleName[];
}

export type View = readonly StepView[];

export const isAlike = (one: StepView, other: StepView): boolean =>
  one.status === other.status && one.compared === other.compared;

/** Returns a text that is the same for two views if all their steps are alike. */
export const keyOf = (view: View): string =>
  view.map(({ status, compared }) => `${status} ${compared}`).join('\n');

const withoutContent = (status: StepView['status']): StepView => ({
  status,
  own: undefined,
  content: undefined,
  compared: '',
  whole: '',
  unsorted: '',
  excuses: [],
});

export class Viewer {
  readonly #parts: OwnParts;
  readonly #racingWrites: RacingWrites;
  readonly #orderedLists: ReadonlySet<Field>;
  readonly #answers: Answers;

  /** `orderedLists` are not sorted. */
  constructor(
    parts: OwnParts,
    racingWrites: RacingWrites,
    orderedLists: ReadonlySet<Field>,
    answers: Answers,
  ) {
    this.#parts = parts;
    this.#racingWrites = racingWrites;
    this.#orderedLists = orderedLists;
    this.#answers = answers;
  }

  view(trial: Trial, masks: Masks): View {
    const { scenario } = this.#parts;
    return this.#parts.of(trial).contents.map((own, step): StepView => {
      if (scenario.copies !== undefined && step === scenario.racers[0])
        return withoutContent(describeCopies(trial, this.#answers));
      const status = statusOf(trial.exchanges[step]);
      if (own === undefined) return withoutContent(status);

      const root = rootOf(scenario, step);
      const excuses: RuleName[] = [];
      const masked = mapScalars(own, root, (field, value) =>
        masks.apply(field, value, trial, step, (rule) => excuses.push(rule)),
      );
      const sorted = this.#sorted(masked, root);
      const whole = JSON.stringify(sorted);
      const view = { status, own, whole, unsorted: JSON.stringify(masked), excuses };
      if (!this.#racingWrites.has(step)) return { ...view, content: sorted, compared: whole };

      const content = this.#racingWrites.resultOf(sorted, own, root);
      return { ...view, content, compared: JSON.stringify(content), excuses: [] };
    });
  }

  #sorted(value: Json, field: Field): Json {
    if (isText(value)) return withSortedSegments(value);
    if (isObject(value))
      return Object.fromEntries(
        Object.entries(value).map(([name, item]) => [name, this.#sorted(item, field.member(name))]),
      );
    if (!isList(value)) return value;

    const items = value.map((item) => this.#sorted(item, field));
    if (items.length < 2 || this.#orderedLists.has(field)) return items;
    const texts = items.map((item) => JSON.stringify(item)).sort();
    return texts.map((text) => JSON.parse(text) as Json);
  }
}
