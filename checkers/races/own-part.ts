/**
 * Reduces a reply to the part that belongs to its trial. It leaves out what the plan ignores, the items that have another trial's
 * name, and the items that the baseline had already. A number that runs on from trial to trial, such as a global sum, becomes its change.
 */
import { getOwnProperty, isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { changeOf, shapeOf, withChanges } from './amounts.ts';
import { subtract, textsOf, type Change } from './collections.ts';
import { rootOf, type Field } from './fields.ts';
import { MAP_VALUE, Ignored } from './ignored.ts';
import { EARLIER, OTHER, OWN, withRoles, type Names } from './names.ts';
import { contentOf, type Pass, type Scenario, type Step } from './trials.ts';
import { differByClock, DURATION, isText, segmentsOf, withoutTimes } from './values.ts';

/** A *map* is an object whose keys are generated. It is compared as a list of entries with this member and `MAP_VALUE`. */
const MAP_KEY = '(key)';

export interface OwnPart {
  /** By step. Undefined without a reply, and for a status of 400 or more, whose body only words the status. */
  readonly contents: readonly (Json | undefined)[];
  /** By step: how many of the baseline's items are gone. */
  readonly lost: readonly number[];
  /** By step: how many items the baseline had. */
  readonly earlier: readonly number[];
}

/** The fields that are not compared as they are. */
interface Conversions {
  readonly maps: ReadonlySet<Field>;
  readonly totals: ReadonlySet<Field>;
}

export class OwnParts {
  readonly scenario: Scenario;
  /** The entries of `ignore` that have removed something. */
  readonly usedIgnores = new Set<string>();
  readonly #conversions: Conversions;
  readonly #parts = new WeakMap<Pass, OwnPart>();

  constructor(scenario: Scenario, conversions: Conversions) {
    this.scenario = scenario;
    this.#conversions = conversions;
  }

  of(trial: Pass): OwnPart {
    return this.#parts.getOrInsertComputed(trial, () => this.#reduceTrial(trial));
  }

  #reduceTrial(pass: Pass): OwnPart {
    const { exchanges } = pass;
    const lost: number[] = [];
    const earlier: number[] = [];
    const contents = this.scenario.steps.map((step, at) => {
      const content = step.isBaseline ? undefined : contentOf(step, exchanges[at]);
      if (content === undefined) return undefined;

      const reducer = new Reducer(
        pass,
        new Ignored([...(step.ignore ?? []), ...(step.paced ?? [])], this.usedIgnores),
        {
          ...this.#conversions,
          clocks: step.clocks ?? [],
          countdowns: step.countdowns ?? {},
          date: exchanges[at]!.reply!.date,
        },
      );
      const before = contentOf(step, exchanges[step.baseline ?? -1]);
      const reduced = reducer.reduce(content, before, rootOf(this.scenario, at));
      lost[at] = reducer.lost;
      earlier[at] = reducer.earlier;
      return reduced;
    });
    return { contents, lost, earlier };
  }
}

const isUnowned = (text: string): boolean => !text.includes(OWN) && !text.includes(OTHER);
const isOthers = (text: string): boolean => text.includes(EARLIER) && isUnowned(text);

/** A scenario is judged many times, and a shared list may be long. */
const knownChanges = new WeakMap<
  readonly Json[],
  { before: readonly Json[]; name: string; change: Change }
>();

/** Compares the items as JSON texts. Those with a name of the trial always count as added. */
function changeOfList(
  items: readonly Json[],
  before: readonly Json[],
  { name, otherName = name }: Names,
): Change {
  const known = knownChanges.get(items);
  if (known?.before === before && known.name === name) return known.change;

  const change = subtract(
    textsOf(items),
    textsOf(before).filter((text) => ![name, otherName].some((one) => text.toLowerCase().includes(one))),
  );
  if (before.length > 0) knownChanges.set(items, { before, name, change });
  return change;
}

/** `clocks` has the paths in one step's reply whose numbers count time, and `date` is the time of that reply. */
type StepConversions = Conversions &
  Required<Pick<Step, 'clocks' | 'countdowns'>> & { readonly date: number };

class Reducer {
  lost = 0;
  earlier = 0;
  readonly #names: Names;
  readonly #ignored: Ignored;
  readonly #conversions: StepConversions;

  constructor(names: Names, ignored: Ignored, conversions: StepConversions) {
    this.#names = names;
    this.#ignored = ignored;
    this.#conversions = conversions;
  }

  reduce(value: Json, before: Json | undefined, field: Field): Json {
    if (isList(value)) return this.#reduceList(value, isList(before) ? before : [], field);
    if (typeof value === 'number' && this.#conversions.clocks.includes(field.path)) {
      const { countdowns, date } = this.#conversions;
      const end = new Date(date + value * (countdowns[field.path] ?? NaN));
      return Number.isNaN(end.getTime()) ? DURATION : end.toISOString();
    }
    if (!isObject(value)) {
      const change = this.#conversions.totals.has(field) ? changeOf(value, before) : undefined;
      return change ?? this.#reduceScalar(value, before, field);
    }

    const entriesOf = (map: Json | undefined): readonly Json[] =>
      Object.entries(isObject(map) ? map : {}).map(([key, item]) => ({ [MAP_KEY]: key, [MAP_VALUE]: item }));
    if (this.#conversions.maps.has(field) && !Object.hasOwn(value, MAP_KEY))
      return this.#reduceList(entriesOf(value), entriesOf(before), field);

    return Object.fromEntries(
      Object.entries(value)
        .map(([key, item]) => ({ key, item, name: withRoles(key, this.#names) }))
        .filter(({ name }) => !isOthers(name) && !this.#ignored.has(field.member(name).path))
        .sort((a, b) => (a.name < b.name ? -1 : 1))
        .map(({ key, item, name }) => [
          name,
          this.reduce(item, getOwnProperty(before, key), field.member(name)),
        ]),
    );
  }

  #reduceList(items: readonly Json[], before: readonly Json[], field: Field): Json {
    // Most items of a shared list are unchanged, and need not be reduced.
    const raw = changeOfList(items, before, this.#names);
    const reduced = (texts: readonly string[]): readonly string[] =>
      texts.map((text) => JSON.stringify(this.reduce(JSON.parse(text) as Json, undefined, field)));
    const { added, gone } = subtract(reduced(raw.added), reduced(raw.gone));

    this.lost += gone.length;
    this.earlier += before.length;
    return added.filter((text) => !isOthers(text)).map((text) => JSON.parse(text) as Json);
  }

  #reduceScalar(value: Json, before: Json | undefined, field: Field): Json {
    if (typeof value !== 'string') return value;
    const text = this.#clean(value);
    const hasBaseline = typeof before === 'string' && field.isPage;
    if (!isText(text) || !(hasBaseline || text.includes(EARLIER))) return text;

    const earlier = hasBaseline ? segmentsOf(this.#clean(before)) : [];
    const segments = segmentsOf(text);
    // A single line is no list, and its owner's name is needed where the enclosing item is filtered.
    if (segments.length === 1 && !hasBaseline) return text;
    const { added, gone } = subtract(segments, earlier.filter(isUnowned));
    const byShape = new Map(gone.map((segment) => [shapeOf(segment), segment]));
    // Whether a clock has ticked since the baseline is chance.
    const byTimeless = new Map(gone.map((segment) => [withoutTimes(segment), segment]));
    const hasTicked = (segment: string): boolean => {
      const old = byTimeless.get(withoutTimes(segment));
      return old !== undefined && differByClock(segment, old) && byTimeless.delete(withoutTimes(segment));
    };
    const changed = added.filter((segment) => !isOthers(segment) && !hasTicked(segment));
    const own = [
      ...changed
        .filter((segment) => !segment.includes(EARLIER))
        .map((segment) => withChanges(segment, byShape.get(shapeOf(segment)))),
      ...new Set(changed.filter((segment) => segment.includes(EARLIER)).map(ownNamesOf)),
    ];
    return own.length === 0 && isOthers(text) && !field.isPage ? EARLIER : own.join('\n');
  }

  #clean(text: string): string {
    return this.#ignored.removeFrom(withRoles(text, this.#names));
  }
}

/**
 * Lines that name both this trial and another may grow with each trial, like links that repeat the query. So all that is left of
 * them is how often such a line has this trial's name.
 */
const ownNamesOf = (line: string): string =>
  `${`${OWN} `.repeat(line.split(OWN).length - 1)}beside ${EARLIER}`;
