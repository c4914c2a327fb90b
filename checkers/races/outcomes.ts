/** The outcomes that the orders of a scenario allow, learnt from its references, and the comparison of a trial with them. */
import { getOwnProperty, isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { Masks, type MaskContext, type MaskKind } from './masks.ts';
import { fieldRootOf, lastNameOf, memberField, type OwnParts } from './own-part.ts';
import { countShared, learnRelations, type Relation } from './relations.ts';
import { RULE_NAMES, ruleOf, type RuleName } from './rules.ts';
import {
  addTo,
  learnOwnParts,
  samplesByField,
  scalarsOf,
  varies,
  visitFields,
  type Fields,
} from './samples.ts';
import { orderOf, statusOf, type Scenario, type Trial } from './trials.ts';
import { isDurationName, isText, withSortedSegments, wordsOf } from './values.ts';

/** What is compared of one step. */
export interface StepView {
  readonly status: ReturnType<typeof statusOf>;
  /** The masked content, with its lists sorted. Of a racing write, it has only what rule `racing body` leaves. */
  readonly content: Json | undefined;
  /** The body of a text, before it was masked. */
  readonly text?: Json | undefined;
  /** `content` as JSON, and the same before the rules `racing body` and `list order`. */
  readonly texts: readonly [compared: string, whole: string, unsorted: string];
}

/** A difference that no single reply shows. */
export interface Shortfall {
  readonly step: number;
  /** Without these, the counts are those of the baseline's items that are gone. */
  readonly fields?: Relation['fields'];
  readonly count: number;
  readonly expected: number;
}

/** A trial beside one outcome of one order. It fits if it has no differences and no shortfalls. */
export interface Comparison {
  readonly order: readonly number[];
  readonly actual: readonly StepView[];
  readonly expected: readonly StepView[];
  /** The steps that differ. */
  readonly differences: readonly number[];
  readonly shortfalls: readonly Shortfall[];
  readonly forgiven: readonly RuleName[];
}

interface Order {
  readonly order: readonly number[];
  readonly repeats: readonly Trial[];
  readonly masks: Masks;
  readonly relations: readonly Relation[];
  /** By step: how many of the baseline's items are gone, if all repeats agree. */
  readonly lost: ReadonlyMap<number, number>;
  readonly views: Map<Trial, readonly StepView[]>;
  /** One view of each distinct outcome. */
  outcomes: readonly (readonly StepView[])[];
}

export const fits = ({ differences, shortfalls }: Comparison): boolean =>
  differences.length + shortfalls.length === 0;

const stepOfField = (field: string): number => parseInt(field, 10);

export class Outcomes {
  readonly parts: OwnParts;
  readonly #scenario: Scenario;
  readonly #orders: readonly Order[];
  /** The names of the fields that hold the state. A racing write may read them after the other has written. */
  readonly #stateNames: ReadonlySet<string>;
  readonly #usualStatuses: readonly ReadonlySet<number | string>[];
  #orderedLists: ReadonlySet<string> = new Set();

  constructor(scenario: Scenario, references: readonly Trial[], hidesRandom = false) {
    const groups = new Map<string, Trial[]>();
    for (const trial of references) addTo(groups, orderOf(trial)!.join(), trial);
    const parts = (this.parts = learnOwnParts(scenario, [...groups.values()]));
    const scalars = new Map(references.map((trial) => [trial, scalarsOf({ scenario, parts }, trial)]));
    const fields = [...new Set([...scalars.values()].flatMap((some) => [...some.keys()]))];

    this.#scenario = scenario;
    this.#stateNames = new Set([
      ...scenario.sentNames,
      ...fields.filter((field) => scenario.steps[stepOfField(field)]!.isRead).map(lastNameOf),
    ]);
    this.#usualStatuses = scenario.racers.map(
      (step) => new Set(references.map(({ exchanges }) => statusOf(exchanges[step]))),
    );

    const durations = findDurations(fields, [...groups.values()], scalars);
    const context = {
      scenario,
      parts,
      hidesRandom,
      durations,
      vocabulary: vocabularyOf([...scalars.values()]),
    };
    this.#orders = [...groups.values()]
      .map((repeats) => this.#learnOrder(context, repeats, scalars))
      .sort((a, b) => b.order.length - a.order.length);

    this.#orderedLists = this.#findOrderedLists();
    for (const order of this.#orders) {
      for (const trial of order.repeats) order.views.set(trial, this.#view(trial, order.masks));
      const views = [...order.views.values()];
      order.outcomes = [...new Map(views.map((view) => [keyOf(view, 2), view])).values()];
    }
  }

  get masked(): ReadonlyMap<string, MaskKind> {
    return new Map(this.#orders.flatMap(({ masks }) => [...masks.kinds]));
  }

  viewOf(reference: Trial): readonly StepView[] {
    return this.#orders.find(({ views }) => views.has(reference))!.views.get(reference)!;
  }

  /** Returns a text that is the same for two references if they have the same outcome. `steps` defaults to all. */
  outcomeOf(reference: Trial, steps?: readonly number[]): string {
    const view = this.viewOf(reference);
    return keyOf(steps?.map((step) => view[step]!) ?? view, 0);
  }

  /** Returns the nearest outcome, going by the steps before `end`. */
  compare(trial: Trial, end = this.#scenario.steps.length): Comparison {
    let nearest: Comparison | undefined;
    const distanceOf = ({ differences, shortfalls, forgiven }: Comparison): number =>
      1000 * differences.length + 100 * Math.min(shortfalls.length, 9) + forgiven.length;

    for (const order of this.#orders) {
      const actual = this.#view(trial, order.masks);
      for (const expected of order.outcomes) {
        const comparison = this.#compareViews(trial, order, { actual, expected }, end);
        if (comparison === undefined) continue;
        if (nearest === undefined || distanceOf(comparison) < distanceOf(nearest)) nearest = comparison;
      }
      if (nearest !== undefined && distanceOf(nearest) === 0) break;
    }
    return nearest!;
  }

  /** Returns undefined if the order lacks a racer whose reply says that it has happened. */
  #compareViews(
    trial: Trial,
    { order, relations, lost }: Order,
    views: Pick<Comparison, 'actual' | 'expected'>,
    end: number,
  ): Comparison | undefined {
    const { racers, steps } = this.#scenario;
    const { actual, expected } = views;
    const forgiven = new Set<RuleName>();
    const excused = new Set<number>();
    for (const [racer, step] of racers.entries()) {
      if (actual[step]!.status === expected[step]!.status) continue;
      const rule = this.#findRule(trial, racer, order, views);
      if (rule === undefined && !order.includes(racer)) return undefined;
      if (rule === undefined) continue;
      forgiven.add(rule);
      excused.add(step);
    }

    const differences: number[] = [];
    const compared = new Set<number>();
    for (let step = racers[0] ?? 0; step < Math.min(end, steps.length); step++) {
      const one = actual[step]!;
      const other = expected[step]!;
      if (excused.has(step) || steps[step]!.isBaseline) continue;
      // A later step may need a value from the reply that was excused. If it is a write, all that follows it differs.
      if (excused.size > 0 && (one.status === 'not sent') !== (other.status === 'not sent')) {
        if (steps[step]!.isRead) continue;
        break;
      }

      compared.add(step);
      if (one.status !== other.status || one.texts[0] !== other.texts[0]) differences.push(step);
      else if (one.texts[1] !== other.texts[1]) forgiven.add('racing body');
      else if (one.texts[2] !== other.texts[2]) forgiven.add('list order');
    }

    const isCompared = (step: number): boolean =>
      step < (racers[0] ?? 0) || (compared.has(step) && !(excused.size > 0 && racers.includes(step)));
    const shortfalls = this.#findShortfalls(trial, { relations, lost }, isCompared);
    return { order, ...views, differences, shortfalls, forgiven: [...forgiven] };
  }

  #findRule(
    trial: Trial,
    racer: number,
    order: readonly number[],
    { actual, expected }: Pick<Comparison, 'actual' | 'expected'>,
  ): RuleName | undefined {
    const { racers, steps, isDuplicate = false } = this.#scenario;
    const { status } = actual[racers[racer]!]!;
    if (status === 'not sent') return undefined;

    const reply = {
      step: steps[racers[racer]!]!,
      status,
      isInOrder: order.includes(racer),
      usualStatuses: this.#usualStatuses[racer]!,
      repeatsFirst: isDuplicate && order[1] === racer && expected[racers[order[0]!]!]!.status === status,
      isUsual: () => this.#hasUsualReply(trial, racers[racer]!),
      wasStruck: trial.wasStruck,
    };
    return RULE_NAMES.findLast((name) => ruleOf(name).forgives?.(reply));
  }

  #hasUsualReply(trial: Trial, step: number): boolean {
    return this.#orders.some(({ masks, outcomes }) => {
      const reply = keyOf([this.#view(trial, masks)[step]!], 0);
      return outcomes.some((outcome) => keyOf([outcome[step]!], 0) === reply);
    });
  }

  /** Small IDs can be equal by chance, so only a count below that of the order is a difference. */
  #findShortfalls(
    trial: Trial,
    { relations, lost }: Pick<Order, 'relations' | 'lost'>,
    isCompared: (step: number) => boolean,
  ): readonly Shortfall[] {
    const losses = [...lost]
      .map(([step, expected]) => ({ step, expected, count: this.parts.of(trial).lost[step] ?? 0 }))
      .filter(({ step, count, expected }) => isCompared(step) && count !== expected);

    const values =
      relations.length > 0 ? scalarsOf({ scenario: this.#scenario, parts: this.parts }, trial) : new Map();
    const lacks = relations
      .filter(({ fields }) => fields.map(stepOfField).every(isCompared))
      .map(({ fields, count: expected }) => ({
        step: Math.max(...fields.map(stepOfField)),
        fields,
        expected,
        count: countShared(values, fields),
      }))
      .filter(({ count, expected }) => count < expected);
    return [...losses, ...lacks];
  }

  #learnOrder(context: MaskContext, repeats: readonly Trial[], scalars: ReadonlyMap<Trial, Fields>): Order {
    const masks = new Masks(context, repeats);
    const relations = learnRelations(
      repeats.map((trial) => scalars.get(trial)!),
      masks.varying.filter((field) => !this.#isRacingState(field)),
    );
    const [first, ...others] = repeats.map((trial) => this.parts.of(trial).lost);
    const lost = new Map(
      [...first!.entries()].filter(
        ([step, count]) => count >= 0 && others.every((one) => one[step] === count),
      ),
    );
    return { order: orderOf(repeats[0]!)!, repeats, masks, relations, lost, views: new Map(), outcomes: [] };
  }

  #isRacingWrite(step: number): boolean {
    return this.#scenario.racers.includes(step) && !this.#scenario.steps[step]!.isRead;
  }

  #isRacingState(field: string): boolean {
    const isBody = /^\d+ (json|xml|text|binary)\b/.test(field);
    return isBody && this.#isRacingWrite(stepOfField(field)) && this.#stateNames.has(lastNameOf(field));
  }

  #view(trial: Trial, masks: Masks): readonly StepView[] {
    return this.parts.of(trial).contents.map((own, step): StepView => {
      const status = statusOf(trial.exchanges[step]);
      if (own === undefined) return { status, content: undefined, texts: ['', '', ''] };

      const root = fieldRootOf(this.#scenario, step);
      const masked = mapScalars(own, root, (field, value) => masks.apply(field, value, trial, step));
      const whole = this.#sorted(masked, root);
      const content = this.#isRacingWrite(step) ? this.#racingResult(whole, step) : whole;
      const wholeText = JSON.stringify(whole);
      const compared = content === whole ? wholeText : JSON.stringify(content);
      const text = getOwnProperty(own, 'text');
      return { status, content, text, texts: [compared, wholeText, JSON.stringify(masked)] };
    });
  }

  /** Keeps what only the reply can tell, such as `acquired: true`, by its path. */
  #racingResult(content: Json, step: number): Json {
    const kept = new Map<string, Json[]>();
    const contents = Object.assign([], { [step]: content }) as readonly Json[];
    visitFields(this.#scenario, contents, (field, value) => {
      if (isList(value) || isObject(value) || this.#isRacingState(field)) return;
      const path = field.slice(field.indexOf(' ') + 1);
      const isNumber = typeof value === 'number' || (typeof value === 'string' && /^-?[\d.]+$/.test(value));
      if (path.startsWith('result') || (!isNumber && !kept.get(path)?.includes(value)))
        addTo(kept, path, value);
    });
    return Object.fromEntries(
      [...kept].map(([path, values]) => [path, values.length === 1 ? values[0]! : values]),
    );
  }

  #sorted(value: Json, field: string): Json {
    if (isText(value)) return withSortedSegments(value);
    if (isObject(value))
      return Object.fromEntries(
        Object.entries(value).map(([name, item]) => [name, this.#sorted(item, memberField(field, name))]),
      );
    if (!isList(value)) return value;

    const items = value.map((item) => this.#sorted(item, field));
    if (items.length < 2 || this.#orderedLists.has(field)) return items;
    const texts = items.map((item) => JSON.stringify(item)).sort();
    return texts.map((text) => JSON.parse(text) as Json);
  }

  /** A list has an order of its own if each racer adds to it, the racers differ, and both orders leave one sequence. */
  #findOrderedLists(): ReadonlySet<string> {
    const scenario = this.#scenario;
    if (scenario.isDuplicate || this.#orders.length < 5) return new Set();

    const listsByOrder = new Map<string, Fields[]>();
    for (const { order, repeats, masks } of this.#orders)
      for (const trial of repeats) {
        const masked = this.parts
          .of(trial)
          .contents.map((own, step) =>
            own === undefined
              ? undefined
              : mapScalars(own, fieldRootOf(scenario, step), (field, value) =>
                  masks.apply(field, value, trial, step),
                ),
          );
        const items = new Map<string, Json[]>();
        visitFields(scenario, masked, (field, value) => {
          if (isList(value)) for (const item of value) addTo(items, field, item);
        });
        addTo(listsByOrder, order.join(), items);
      }

    const sizeOf = (order: string, field: string): number =>
      listsByOrder.get(order)![0]!.get(field)?.length ?? 0;
    const both = [...listsByOrder.get('0,1')!, ...listsByOrder.get('1,0')!];
    const grows = (field: string): boolean =>
      ['0', '1'].every(
        (one) => sizeOf('', field) < sizeOf(one, field) && sizeOf(one, field) < sizeOf('0,1', field),
      );
    const isOneSequence = (field: string): boolean =>
      new Set(both.map((lists) => JSON.stringify(lists.get(field)))).size === 1;
    return new Set([...both[0]!.keys()].filter((field) => grows(field) && isOneSequence(field)));
  }
}

const keyOf = (view: readonly StepView[], level: 0 | 2): string =>
  view.map(({ status, texts }) => `${status} ${texts[level]}`).join('\n');

function mapScalars(value: Json, field: string, convert: (field: string, value: Json) => Json): Json {
  if (isList(value)) return value.map((item) => mapScalars(item, field, convert));
  if (!isObject(value)) return convert(field, value);
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, mapScalars(item, memberField(field, name), convert)]),
  );
}

function vocabularyOf(references: readonly Fields[]): ReadonlySet<string> {
  const once = new Set<string>();
  const twice = new Set<string>();
  for (const fields of references)
    for (const word of new Set([...new Set([...fields.values()].flat())].filter(isText).flatMap(wordsOf)))
      if (!/\d/.test(word)) (once.has(word) ? twice : once).add(word);
  return twice;
}

/**
 * A measured duration may be 0 in every reference, and 1 under concurrency. So a number is hidden for its name, unless the trials
 * show that it is state: each order has one value, and the orders differ.
 */
function findDurations(
  fields: readonly string[],
  groups: readonly (readonly Trial[])[],
  scalars: ReadonlyMap<Trial, Fields>,
): ReadonlySet<string> {
  const isSmallNumber = (value: Json): boolean => typeof value === 'number' && value < 1e9;
  const named = fields.filter(
    (field) =>
      isDurationName(lastNameOf(field)) &&
      [...scalars.values()].every((some) => some.get(field)?.every(isSmallNumber) ?? true),
  );
  const samples =
    named.length === 0
      ? []
      : groups.map((repeats) => samplesByField(repeats, (trial) => scalars.get(trial)!));
  const isState = (field: string): boolean => {
    const byOrder = samples.map((some) => some.get(field) ?? []);
    const distinct = new Set([...scalars.values()].flatMap((some) => some.get(field) ?? []));
    return !byOrder.some(varies) && distinct.size > 1;
  };
  return new Set(named.filter((field) => !isState(field)));
}
