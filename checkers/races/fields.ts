/** A *field* is a step and a path without indexes, such as `json.items.id`. Each exists once per scenario, so it can be the key of a map. */
import { isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import type { Scenario } from './trials.ts';

const BODY_FORMATS = ['json', 'xml', 'text', 'binary'];

export class Field {
  readonly step: number;
  /** Empty for the whole reply. */
  readonly names: readonly string[];
  readonly path: string;
  readonly #members = new Map<string, Field>();

  constructor(step: number, names: readonly string[]) {
    this.step = step;
    this.names = names;
    this.path = names.join('.');
  }

  get name(): string {
    return this.names.at(-1) ?? '';
  }

  /** Whether it lies in the body, unlike a redirect's target and a selected result. */
  get isInBody(): boolean {
    return BODY_FORMATS.includes(this.names[0] ?? '');
  }

  /** Whether it is a body that has no paths, such as a page of HTML. */
  get isPage(): boolean {
    return this.path === 'text';
  }

  /** Whether a selector in `ok` names it. */
  get isSelected(): boolean {
    return this.names[0] === 'result';
  }

  member(name: string): Field {
    return this.#members.getOrInsertComputed(name, () => new Field(this.step, [...this.names, name]));
  }
}

const roots = new WeakMap<Scenario, Field[]>();

/** Returns the field of a whole reply. Two reads or two writes that race with one method and path share their fields. */
export function rootOf(scenario: Scenario, step: number): Field {
  const [a, b] = scenario.racers.map((racer) => scenario.steps[racer]);
  const isShared = step === scenario.racers[1] && a?.do === b?.do && a?.isRead === b?.isRead;
  const owner = isShared ? scenario.racers[0]! : step;

  return (roots.getOrInsert(scenario, [])[owner] ??= new Field(owner, []));
}

/** Visits a value and all that it contains, including the lists and objects. */
export function visit(value: Json, field: Field, visitor: (field: Field, value: Json) => void): void {
  visitor(field, value);
  if (isList(value)) for (const item of value) visit(item, field, visitor);
  else if (isObject(value))
    for (const [name, item] of Object.entries(value)) visit(item, field.member(name), visitor);
}

/** Visits every value of the replies of a trial, which are given by step. */
export function visitReplies(
  scenario: Scenario,
  contents: readonly (Json | undefined)[],
  visitor: (field: Field, value: Json, step: number) => void,
): void {
  for (const [step, content] of contents.entries())
    if (content !== undefined)
      visit(content, rootOf(scenario, step), (field, value) => visitor(field, value, step));
}

export const isScalar = (value: Json): boolean => !isList(value) && !isObject(value);

export function mapScalars(value: Json, field: Field, convert: (field: Field, value: Json) => Json): Json {
  if (isList(value)) return value.map((item) => mapScalars(item, field, convert));
  if (!isObject(value)) return convert(field, value);
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, mapScalars(item, field.member(name), convert)]),
  );
}
