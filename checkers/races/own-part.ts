/**
 * Reduces a reply to the part that belongs to its trial. It leaves out what the plan ignores, the items that have another trial's
 * name, and the items that the baseline had already. A number that runs on from trial to trial, such as a global sum, becomes its change.
 */
import { getOwnProperty, isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { FRESH_NAME } from './names.ts';
import type { Reply, Scenario, Trial } from './trials.ts';
import { differByClock, instantOf, isDurationName, isText, segmentsOf, withoutTimes } from './values.ts';

/** The members of an entry of a *map*: an object whose keys are generated, and which is therefore compared as a list. */
const MAP_KEY = '(key)';
const MAP_VALUE = '*';

const OWN = '{fresh}';
const OTHER = '{other}';
const DECIMAL = /^\s*-?\d{1,15}(\.\d+)?\s*$/;
/** A number that stands alone, unlike one in `#12`, `/12` or `12:30`. It is no duration. */
const AMOUNT_IN_TEXT =
  /(?<=^|[\s>($€£])-?\d+(?:,\d{3})*(?:\.\d+)?(?=$|[<)%€]|[.,]?\s(?!(?:ms|µs|s|secs?|(?:milli)?seconds?)\b))/g;
/** A sequence has gaps after a rollback, so the change of an ID means nothing. */
const ID_NAME = /(^|[._-])(id|ID)$|[a-z](Id|ID)$/;

export interface OwnPart {
  /** By step. Undefined without a reply, and for a status of 400 or more, whose body only words the status. */
  readonly contents: readonly (Json | undefined)[];
  /** By step: how many of the baseline's items are gone. */
  readonly lost: readonly number[];
}

/** A *field* is a step and a path without indexes, such as `2 json.items.id`. Two racers with one method and path share their fields. */
export function fieldRootOf({ steps, racers: [a, b] }: Scenario, step: number): string {
  return `${step === b && steps[a!]!.do === steps[b]!.do ? a : step} `;
}

export const memberField = (field: string, name: string): string =>
  field.endsWith(' ') ? field + name : `${field}.${name}`;

export const pathOf = (field: string): string => field.slice(field.indexOf(' ') + 1);

export const lastNameOf = (field: string): string => pathOf(field).split('.').at(-1)!;

/** Accepts `json.items[0].id`, `json.items.*.id` and `items.id` for the same field. */
function barePath(path: string): string {
  const names = path.replaceAll(/\[[^\]]*\]/g, '').split('.');
  const kept = names.filter((name) => name !== MAP_VALUE && !/^\d+$/.test(name));
  return kept.slice(['json', 'xml', '$'].includes(kept[0]!) ? 1 : 0).join('.');
}

/** What the references show about the fields of a scenario. */
export interface Layout {
  readonly maps: ReadonlySet<string>;
  /** The numbers that differ between the repeats of an order. */
  readonly sums: ReadonlySet<string>;
}

export class OwnParts {
  /** The entries of `ignore` that have removed something. */
  readonly usedIgnores = new Set<string>();
  readonly #scenario: Scenario;
  readonly #layout: Layout;
  readonly #parts = new WeakMap<Trial, OwnPart>();

  constructor(scenario: Scenario, layout: Layout) {
    this.#scenario = scenario;
    this.#layout = layout;
  }

  of(trial: Trial): OwnPart {
    if (!this.#parts.has(trial)) this.#parts.set(trial, this.#reduceTrial(trial));
    return this.#parts.get(trial)!;
  }

  #reduceTrial({ name, exchanges }: Trial): OwnPart {
    const lost: number[] = [];
    const contents = this.#scenario.steps.map(({ ok, ignore = [], baseline = -1, isBaseline }, step) => {
      const contentOf = (reply: Reply | undefined): Json | undefined => {
        if (reply === undefined || (reply.status >= 400 && !ok?.includes(reply.status))) return undefined;
        const { status: _, date: __, ...content } = reply;
        return content;
      };
      const content = isBaseline ? undefined : contentOf(exchanges[step]?.reply);
      if (content === undefined) return undefined;

      const reducer = new Reducer(name, ignore, this.#layout, this.usedIgnores);
      const root = fieldRootOf(this.#scenario, step);
      const reduced = reducer.reduce(content, contentOf(exchanges[baseline]?.reply), root);
      lost[step] = reducer.lost;
      return reduced;
    });
    return { contents, lost };
  }
}

const isUnowned = (text: string): boolean => !text.includes(OWN);
const isOthers = (text: string): boolean => text.includes(OTHER) && isUnowned(text);

type Change = ReturnType<typeof subtract>;

/** A scenario is judged many times, and a shared list may be long. */
const knownChanges = new WeakMap<
  readonly Json[],
  { before: readonly Json[]; name: string; change: Change }
>();

/** Compares the items as JSON texts. Those with the trial's `name` always count as added. */
function changeOfList(items: readonly Json[], before: readonly Json[], name: string): Change {
  const known = knownChanges.get(items);
  if (known?.before === before && known.name === name) return known.change;

  const textsOf = (list: readonly Json[]): readonly string[] => list.map((item) => JSON.stringify(item));
  const change = subtract(
    textsOf(items),
    textsOf(before).filter((text) => !text.toLowerCase().includes(name)),
  );
  if (before.length > 0) knownChanges.set(items, { before, name, change });
  return change;
}

class Reducer {
  lost = 0;
  readonly #name: string;
  readonly #ignoredPaths: ReadonlyMap<string, string>;
  readonly #ignoredPatterns: readonly string[];
  readonly #layout: Layout;
  readonly #used: Set<string>;

  constructor(name: string, ignore: readonly string[], layout: Layout, used: Set<string>) {
    this.#name = name;
    this.#ignoredPatterns = ignore.filter((entry) => entry.startsWith('/'));
    this.#ignoredPaths = new Map(
      ignore.filter((entry) => !entry.startsWith('/')).map((entry) => [barePath(entry), entry]),
    );
    this.#layout = layout;
    this.#used = used;
  }

  reduce(value: Json, before: Json | undefined, field: string): Json {
    if (isList(value)) return this.#reduceList(value, isList(before) ? before : [], field);
    if (!isObject(value)) {
      const change = this.#layout.sums.has(field) ? changeOf(value, before, field) : undefined;
      return change ?? this.#reduceScalar(value, before, field);
    }

    const entriesOf = (map: Json | undefined): readonly Json[] =>
      Object.entries(isObject(map) ? map : {}).map(([key, item]) => ({ [MAP_KEY]: key, [MAP_VALUE]: item }));
    if (this.#layout.maps.has(field) && !Object.hasOwn(value, MAP_KEY))
      return this.#reduceList(entriesOf(value), entriesOf(before), field);

    return Object.fromEntries(
      Object.entries(value)
        .map(([key, item]) => ({ key, item, name: this.#rename(key) }))
        .filter(({ name }) => !isOthers(name) && !this.#isIgnored(memberField(field, name)))
        .sort((a, b) => (a.name < b.name ? -1 : 1))
        .map(({ key, item, name }) => [
          name,
          this.reduce(item, getOwnProperty(before, key), memberField(field, name)),
        ]),
    );
  }

  #reduceList(items: readonly Json[], before: readonly Json[], field: string): Json {
    // Most items of a shared list are unchanged, and need not be reduced.
    const raw = changeOfList(items, before, this.#name);
    const reduced = (texts: readonly string[]): readonly string[] =>
      texts.map((text) => JSON.stringify(this.reduce(JSON.parse(text) as Json, undefined, field)));
    const { added, gone } = subtract(reduced(raw.added), reduced(raw.gone));

    this.lost += gone.length;
    return added.filter((text) => !isOthers(text)).map((text) => JSON.parse(text) as Json);
  }

  #reduceScalar(value: Json, before: Json | undefined, field: string): Json {
    if (typeof value !== 'string') return value;
    const text = this.#withoutIgnored(this.#rename(value));
    const hasBaseline = typeof before === 'string' && pathOf(field) === 'text';
    if (!isText(text) || !(hasBaseline || text.includes(OTHER))) return text;

    const earlier = hasBaseline ? segmentsOf(this.#withoutIgnored(this.#rename(before))) : [];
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
    const own = added
      .filter((segment) => !isOthers(segment) && !hasTicked(segment))
      .map((segment) => withChanges(segment, byShape.get(shapeOf(segment))));
    return own.length === 0 && isOthers(text) && pathOf(field) !== 'text' ? OTHER : own.join('\n');
  }

  #rename(text: string): string {
    return text.replace(FRESH_NAME, (name) => (name.toLowerCase() === this.#name ? OWN : OTHER));
  }

  #withoutIgnored(text: string): string {
    return this.#ignoredPatterns.reduce(
      (rest, entry) => rest.replace(new RegExp(entry.slice(1, -1), 'g'), () => (this.#used.add(entry), '')),
      text,
    );
  }

  #isIgnored(field: string): boolean {
    const entry = this.#ignoredPaths.size > 0 ? this.#ignoredPaths.get(barePath(pathOf(field))) : undefined;
    if (entry !== undefined) this.#used.add(entry);
    return entry !== undefined;
  }
}

/** Returns a number as its change, such as `+35`. A database driver may return a sum as a string. */
function changeOf(value: Json, before: Json | undefined, field: string): string | undefined {
  const isAmount = (one: Json | undefined): boolean =>
    (typeof one === 'number' || (typeof one === 'string' && DECIMAL.test(one))) &&
    instantOf(one) === undefined;
  if (!isAmount(before) || !isAmount(value) || ID_NAME.test(field) || isDurationName(lastNameOf(field)))
    return undefined;

  const change = Number((Number(value) - Number(before)).toFixed(6));
  return change < 0 ? String(change) : `+${change}`;
}

const shapeOf = (segment: string): string => segment.replaceAll(/-?\d[\d,.]*/g, '0');

/** A total that runs on from trial to trial is masked, so each amount that differs from `before` also gets its change: `98 {-2}`. */
function withChanges(segment: string, before: string | undefined): string {
  if (before === undefined) return segment;

  const earlier = before.match(AMOUNT_IN_TEXT) ?? [];
  const plain = (amount = ''): string => amount.replaceAll(',', '');
  let nth = 0;
  return segment.replace(AMOUNT_IN_TEXT, (amount) => {
    const change = changeOf(plain(amount), plain(earlier[nth++]), 'text');
    return change === undefined || change === '+0' ? amount : `${amount} {${change}}`;
  });
}

/** Compares two multisets. */
export function subtract(
  now: readonly string[],
  before: readonly string[],
): { readonly added: readonly string[]; readonly gone: readonly string[] } {
  const left = new Map<string, number>();
  for (const text of before) left.set(text, (left.get(text) ?? 0) + 1);

  const added = now.filter((text) => !left.get(text) || !left.set(text, left.get(text)! - 1));
  return { added, gone: [...left].flatMap(([text, count]) => Array<string>(count).fill(text)) };
}
