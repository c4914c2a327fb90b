/** The rules that a plan declares over the fields of a program's status. */
import { parseInteger } from '../../../history/numbers.ts';
import { isObject, valueAt } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import type { Broken } from '../../../systems/contract.ts';
import { FirstReports } from '../../../systems/kit/first-reports.ts';
import { parseNumber, toExactJson, type ExactNumber } from './exact-numbers.ts';
import { NUMBER_FIELDS, PEER_FIELDS, TEXT_FIELDS } from './fields.ts';
import {
  citeObservation,
  createViolation,
  describeSource,
  type CitedObservation,
  type Observation,
  type GroupRule,
} from './observation.ts';

/** The fields that the plan's `status` translates. Any other name is a path in the response or line. */
const STATUS_FIELDS = ['role', 'leader', ...NUMBER_FIELDS, ...TEXT_FIELDS, ...PEER_FIELDS] as const;

/** Which observations a rule compares. */
export interface RuleScope {
  /** Only observations that agree on these fields are compared. */
  readonly per: readonly string[];
  /** The values that an observation must have. */
  readonly when: { readonly [field: string]: string | number | boolean };
}

/** Returns undefined for a field that is missing or null. */
function getStatusField({ status }: Observation, name: string): Json | undefined {
  const statusField = STATUS_FIELDS.find((field) => field === name);
  const translated = statusField && status[statusField];
  return (
    (translated === undefined ? null : toExactJson(translated)) ?? valueAt(status.facts, name) ?? undefined
  );
}

/** Returns the same text for `7` and `"7"`, and for objects that differ only in the order of their members. */
function canonicalizeValue(value: Json): string {
  if (typeof value !== 'object' || value === null) return String(value);
  const wide = parseInteger(value);
  if (wide !== undefined) return String(wide);
  if (!isObject(value)) return `[${value.map(canonicalizeValue).join(', ')}]`;
  const members = Object.entries(value).map(([name, member]) => `${name}: ${canonicalizeValue(member)}`);
  return `{ ${members.sort().join(', ')} }`;
}

abstract class FieldRule implements GroupRule {
  readonly about: string;
  protected readonly field: string;
  readonly #scope: RuleScope;
  #hasSeenStatus = false;

  constructor(field: string, scope: RuleScope, description: string) {
    const conditions = Object.entries(scope.when).map(([name, value]) => `\`${name}\` is ${value}`);
    const groupingText = scope.per.map((name) => `\`${name}\``).join(' and ');
    this.about = `${description}${groupingText && ` for the same ${groupingText}`}${conditions.length > 0 ? ` when ${conditions.join(' and ')}` : ''}`;
    this.field = field;
    this.#scope = scope;
  }

  observe(observation: Observation): Broken | undefined {
    const { per, when } = this.#scope;
    const [value, ...keys] = [this.field, ...per].map((name) => getStatusField(observation, name));
    if (value === undefined || keys.includes(undefined) || !this.accepts(value)) return undefined;
    for (const [name, requiredValue] of Object.entries(when))
      if (canonicalizeValue(getStatusField(observation, name) ?? null) !== String(requiredValue))
        return undefined;
    this.#hasSeenStatus = true;
    const citedFields = [...Object.keys(when), ...per, this.field].map((name) => [
      name,
      getStatusField(observation, name),
    ]);
    const key = per.map((name, place) => `${name} ${canonicalizeValue(keys[place]!)}`).join(' and ');
    return this.compare(
      value,
      key && ` for ${key}`,
      citeObservation(observation, Object.fromEntries(citedFields)),
      observation,
    );
  }

  missingEvidence(): string | undefined {
    const { per, when } = this.#scope;
    const conditions = Object.entries(when).map(([name, value]) => `\`${name}: ${value}\``);
    const needed = [this.expectedFields(), ...per.map((name) => `\`${name}\``), ...conditions];
    return this.#hasSeenStatus ? undefined : `no status had ${needed.join(' and ')}`;
  }

  protected accepts(_value: Json): boolean {
    return true;
  }

  protected expectedFields(): string {
    return `\`${this.field}\``;
  }

  /** `scopeText` names the values of the `per` fields, as in ` for term 3`. */
  protected abstract compare(
    value: Json,
    scopeText: string,
    claim: CitedObservation,
    observation: Observation,
  ): Broken | undefined;
}

/** Returns the numbers in a value by their paths, such as `.n2` in a mapping of peers to indexes. */
function numbersByPath(value: Json, path = ''): readonly (readonly [string, ExactNumber])[] {
  const number = parseNumber(value);
  if (number === undefined && typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([name, member]) =>
      numbersByPath(member as Json, `${path}.${name}`),
    );
  return number === undefined ? [] : [[path, number]];
}

export class NeverDecreases extends FieldRule {
  readonly #isDurable: boolean;
  readonly #lastValues = new Map<
    string,
    { readonly number: ExactNumber; readonly claim: CitedObservation }
  >();

  /** A durable field is also compared across restarts. */
  constructor(field: string, scope: RuleScope, isDurable: boolean) {
    super(
      field,
      scope,
      `a node’s \`${field}\` ${isDurable ? 'never decreases' : 'decreases only at a restart'}`,
    );
    this.#isDurable = isDurable;
  }

  protected override accepts(value: Json): boolean {
    return numbersByPath(value).length > 0;
  }

  protected override expectedFields(): string {
    return `a number in \`${this.field}\``;
  }

  protected compare(
    value: Json,
    scopeText: string,
    claim: CitedObservation,
    observation: Observation,
  ): Broken | undefined {
    for (const [path, number] of numbersByPath(value)) {
      const key = `${describeSource(observation)}${scopeText} ${path}`;
      const last = this.#lastValues.get(key);
      this.#lastValues.set(key, { number, claim });
      if (last === undefined || last.number <= number) continue;
      const survivesRestart = this.#isDurable && observation.mayBeWiped !== true;
      if (last.claim.incarnation !== claim.incarnation && !survivesRestart) continue;
      const description = `${this.field}${path} of ${claim.node} fell from ${last.number} to ${number}${scopeText}`;
      return createViolation(description, last.claim, claim);
    }
    return undefined;
  }
}

export class UniqueRule extends FieldRule {
  readonly #owners = new FirstReports<string, CitedObservation>();

  constructor(field: string, scope: RuleScope) {
    super(field, scope, `no two nodes report the same \`${field}\``);
  }

  protected compare(value: Json, scopeText: string, claim: CitedObservation): Broken | undefined {
    const reported = `${this.field} ${canonicalizeValue(value)}${scopeText}`;
    const first = this.#owners.earlierReport(reported, claim.node, claim);
    if (first === undefined || first.node === claim.node) return undefined;
    return createViolation(`${first.node} and ${claim.node} both reported ${reported}`, first.value, claim);
  }
}

export class EqualRule extends FieldRule {
  readonly #values = new FirstReports<string, { readonly text: string; readonly claim: CitedObservation }>();

  constructor(field: string, scope: RuleScope) {
    super(field, scope, `all nodes report the same \`${field}\``);
  }

  get compared(): number {
    return this.#values.comparisonCount;
  }

  protected compare(value: Json, scopeText: string, claim: CitedObservation): Broken | undefined {
    const text = canonicalizeValue(value);
    const first = this.#values.earlierReport(scopeText, claim.node, { text, claim });
    if (first === undefined || first.value.text === text) return undefined;
    const second = first.node === claim.node ? 'later' : claim.node;
    const description = `${first.node} reported ${this.field} ${first.value.text}${scopeText}, and ${second} ${text}`;
    return createViolation(description, first.value.claim, claim);
  }
}
