/** The outcomes that the orders of a scenario allow, learnt from its references, and the comparison of a trial with them. */
import { groupBy } from './collections.ts';
import { forgiveCopies, learnAnswers, type Answers } from './copies.ts';
import type { Field } from './fields.ts';
import { learnLayout } from './layout.ts';
import { Masks, type MaskKind } from './masks.ts';
import { isSurplus, Order, type Shortfall } from './order.ts';
import { findOrderedLists } from './ordered-lists.ts';
import type { OwnParts } from './own-part.ts';
import { RacerReplies } from './racer-replies.ts';
import { RacingWrites } from './racing-writes.ts';
import type { RuleName } from './rules.ts';
import type { Values } from './samples.ts';
import { hasTwoUsers, orderOf, type Scenario, type Trial } from './trials.ts';
import { isText, wordsOf } from './values.ts';
import { isAlike, keyOf, Viewer, type StepView, type View } from './views.ts';

/** A trial beside one outcome of one order. It fits if it has no differences and no shortfalls. */
export interface Comparison {
  readonly order: readonly number[];
  readonly actual: View;
  readonly expected: View;
  /** The steps that differ. */
  readonly differences: readonly number[];
  readonly shortfalls: readonly Shortfall[];
  readonly forgiven: readonly RuleName[];
  /** The fields in which a duplicate has got two values, which may stand for two things. */
  readonly doubts: readonly Field[];
}

export const fits = ({ differences, shortfalls }: Comparison): boolean =>
  differences.length + shortfalls.length === 0;

const distanceOf = ({ differences, shortfalls, doubts, forgiven }: Comparison): number =>
  1000 * differences.length + 100 * Math.min(shortfalls.length + doubts.length / 2, 9) + forgiven.length;

export class Outcomes {
  readonly scenario: Scenario;
  readonly parts: OwnParts;
  /** Longest first. */
  readonly orders: readonly Order[];
  readonly replies: RacerReplies;
  readonly answers: Answers;
  /** Whether a mask may rest only on a name, a size or the small number of references. */
  readonly hasDoubtfulMask: boolean;
  readonly #racingWrites: RacingWrites;

  /** With `hidesRandom`, a value is masked even if the repeats of an order only sometimes disagree on it. */
  constructor(scenario: Scenario, references: readonly Trial[], hidesRandom = false) {
    const groups = groupBy(references, (trial) => orderOf(trial)!.join());
    const layout = learnLayout(scenario, groups);
    const values = [...layout.scalars.values()];
    const context = { ...layout, hidesRandom, vocabulary: vocabularyOf(values) };
    const masked = groups.map((repeats) => ({
      order: orderOf(repeats[0]!)!,
      repeats,
      masks: new Masks(context, repeats),
    }));

    const racingWrites = new RacingWrites(context);
    this.#racingWrites = racingWrites;
    this.answers = learnAnswers(references);
    const viewer = new Viewer(
      layout.parts,
      racingWrites,
      findOrderedLists(layout.parts, masked),
      this.answers,
    );
    // A read changes nothing that the other racer returns.
    const hasRacingRead = scenario.racers.some((step) => scenario.steps[step]!.isRead);
    const isCounted = (field: Field): boolean =>
      !hasTwoUsers(scenario) &&
      (hasRacingRead || !racingWrites.showsState(field)) &&
      !(scenario.copies !== undefined && racingWrites.has(field.step));
    this.scenario = scenario;
    this.parts = layout.parts;
    this.orders = masked
      .map((one) => new Order({ ...one, context, viewer, counted: one.masks.varying.filter(isCounted) }))
      .sort((a, b) => b.racers.length - a.racers.length);
    this.replies = new RacerReplies(scenario, this.orders);

    const generated = [...this.masked].flatMap(([field, kind]) => (kind === 'generated' ? field : []));
    this.hasDoubtfulMask =
      layout.hasGuessed ||
      this.orders.some(({ outcomes }) => new Set(outcomes.map(keyOf)).size > 1) ||
      generated.some((field) => field.step >= scenario.racers[0]! && (field.isPage || recurs(field, values)));
  }

  get masked(): ReadonlyMap<Field, MaskKind> {
    return new Map(this.orders.flatMap(({ masks }) => [...masks.kinds]));
  }

  viewOf(reference: Trial): View {
    return this.orders.find(({ repeats }) => repeats.includes(reference))!.view(reference);
  }

  /** Returns the nearest outcome, going by the steps before `end`. `replies` decides what the racers are forgiven. */
  compare(trial: Trial, end = this.scenario.steps.length, replies = this.replies): Comparison {
    // Of two orders that are equally near, that in which the racers were sent is the less surprising.
    const [a = 0, b = Infinity] = this.scenario.racers.map((step) => trial.exchanges[step]?.invocation.index);
    const rankOf = ({ racers }: Order): number => 2 * racers.length + Number(racers[0] === Number(b < a));

    let nearest: Comparison | undefined;
    for (const order of this.orders.toSorted((one, other) => rankOf(other) - rankOf(one))) {
      for (const expected of order.outcomes) {
        const excuses = this.#excuseRacers(trial, order, expected, replies);
        const comparison = excuses && this.#compareSteps(trial, order, expected, excuses, end);
        if (comparison && (nearest === undefined || distanceOf(comparison) < distanceOf(nearest)))
          nearest = comparison;
      }
      if (nearest !== undefined && distanceOf(nearest) === 0) break;
    }
    return nearest!;
  }

  /** Returns the rules for each racing step that is excused, or undefined if the order lacks a racer whose reply says that it has happened. */
  #excuseRacers(
    trial: Trial,
    order: Order,
    expected: View,
    replies: RacerReplies,
  ): ReadonlyMap<number, readonly RuleName[]> | undefined {
    const { racers, copies } = this.scenario;
    const actual = order.view(trial);
    const excuses = new Map<number, readonly RuleName[]>();
    for (const [racer, step] of racers.entries()) {
      if (isAlike(actual[step]!, expected[step]!)) continue;

      const rules =
        copies === undefined
          ? replies.forgive(trial, racer, order, expected)
          : forgiveCopies(
              this.scenario,
              trial,
              order.repeats.find((one) => order.view(one) === expected)!,
              this.answers,
            );
      if (rules !== undefined) excuses.set(step, rules);
      else if (!order.racers.includes(racer)) return undefined;
    }
    return excuses;
  }

  /** Returns whether a step is the first racer of `order`, and has made its reply after the second has changed the state. */
  #repliesLate(step: number, actual: StepView, order: Order, expected: View): boolean {
    const [first, second] = order.racers.map((racer) => this.scenario.racers[racer]!);
    if (step !== first || second === undefined || !this.#racingWrites.has(step)) return false;
    if (actual.status !== expected[step]!.status) return false;

    const reversed = this.orders.find(({ racers }) => racers.length === 2 && racers !== order.racers);
    const later = [expected[second]!, ...(reversed?.outcomes.map((view) => view[step]!) ?? [])];
    return this.#racingWrites.showsLaterState(
      actual.content ?? {},
      expected[step]!.content ?? {},
      later.map(({ content }) => content ?? {}),
    );
  }

  #compareSteps(
    trial: Trial,
    order: Order,
    expected: View,
    excuses: ReadonlyMap<number, readonly RuleName[]>,
    end: number,
  ): Comparison {
    const { racers, steps, copies } = this.scenario;
    const firstRacer = racers[0] ?? 0;
    const actual = order.view(trial);
    const forgiven = new Set([...excuses.values()].flat());

    // No reference says what the reads show if some copies of a burst have had no effect.
    const mayHideRefusals = steps[firstRacer]?.refused?.some((status) => status < 400) === true;
    const skipsReads = copies !== undefined && (excuses.size > 0 || mayHideRefusals);
    const differences: number[] = [];
    const compared = new Set<number>();
    for (let step = firstRacer; step < Math.min(skipsReads ? firstRacer + 1 : end, steps.length); step++) {
      const one = actual[step]!;
      const other = expected[step]!;
      if (excuses.has(step) || steps[step]!.isBaseline) continue;
      // A later step may need a value from the reply that was excused. If it is a write, all that follows it differs.
      if (excuses.size > 0 && (one.status === 'not sent') !== (other.status === 'not sent')) {
        if (steps[step]!.isRead) continue;
        break;
      }

      compared.add(step);
      for (const rule of one.excuses) forgiven.add(rule);
      if (!isAlike(one, other) && !this.#repliesLate(step, one, order, expected)) differences.push(step);
      else if (one.whole !== other.whole) forgiven.add('racing body');
      else if (one.unsorted !== other.unsorted) forgiven.add('list order');
    }

    // The IDs that two reads return count even if the rest of their replies is excused.
    const hasTwoReads = forgiven.has('same reply') && steps[firstRacer]!.isRead;
    const isCompared = (step: number): boolean =>
      step < firstRacer || (racers.includes(step) && excuses.size > 0 ? hasTwoReads : compared.has(step));
    const shortfalls: Shortfall[] = [];
    const doubts: Field[] = [];
    // The race cannot have changed what lies wholly before it.
    for (const one of order.shortfallsOf(trial, isCompared).filter(({ step }) => step >= firstRacer)) {
      const meaning = isSurplus(one) ? order.meaningOf(one, trial) : undefined;
      if (meaning === 'harmless') forgiven.add('two values');
      else if (meaning === 'doubtful') doubts.push(one.fields![0]);
      else shortfalls.push(one);
    }
    return {
      order: order.racers,
      actual,
      expected,
      differences,
      shortfalls,
      forgiven: [...forgiven],
      doubts,
    };
  }
}

/** Returns whether two references agree on a field, which suggests a choice among few values. */
function recurs(field: Field, references: readonly Values[]): boolean {
  const texts = references.flatMap((values) => values.get(field)?.map(String).sort().join('\n') ?? []);
  return new Set(texts).size < texts.length;
}

function vocabularyOf(references: readonly Values[]): ReadonlySet<string> {
  const once = new Set<string>();
  const twice = new Set<string>();
  for (const values of references)
    for (const word of new Set([...new Set([...values.values()].flat())].filter(isText).flatMap(wordsOf)))
      if (!/\d/.test(word)) (once.has(word) ? twice : once).add(word);
  return twice;
}
