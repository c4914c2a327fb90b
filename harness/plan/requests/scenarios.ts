/** Turns a list of requests into named scenarios, and those into steps. */
import { createHash } from 'node:crypto';
import { isExtraKind, type Scenario, type Step } from '../../../checkers/races/trials.ts';
import { isIdName } from '../../../checkers/races/values.ts';
import { isSecretName } from '../../secrets/names.ts';
import type { Plan } from '../plan.ts';
import { statusCodesOf } from '../system/clients/http-response.ts';
import {
  Arrangements,
  contentOf,
  distinct,
  namesTakenBy,
  placeholdersIn,
  type Arrangement,
} from './arrangements.ts';
import { isReadRequest, requestsOf, type ListedRequest, type ListItem } from './fields.ts';

/** The placeholders that a trial fills in itself. `{requestId}` is the same for a request and its duplicate. */
export const TRIAL_PLACEHOLDERS = ['fresh', 'requestId'];

/** A scenario before its steps are known. */
export interface Outline extends Arrangement, Pick<Scenario, 'name' | 'longName' | 'fault' | 'copies'> {}

export interface PlannedScenario {
  readonly scenario: Scenario;
  /** The request of each step. */
  readonly requests: readonly ListedRequest[];
}

/** What the first passes have shown about the reads, each given by its `contentOf`. */
export interface ReadTraits {
  /** Those that show the items of other trials. */
  readonly shared: ReadonlySet<string>;
  /** Those with a number that a write changes, and that has another start in each trial. */
  readonly withTotals: ReadonlySet<string>;
}

const NO_TRAITS: ReadTraits = { shared: new Set(), withTotals: new Set() };

type ListPlan = Pick<Plan, 'system' | 'workload' | 'nemesis'>;

/** Returns whether a part of a list has a write, and takes every value before it is used. */
export function isWellFormedList(items: readonly ListItem[], whole: readonly ListItem[]): boolean {
  const missing = new Set(namesTakenBy(whole.flatMap(requestsOf)));
  const isBound = items.map(requestsOf).every((requests) => {
    const hasValues = !placeholdersIn(requests).some((name) => missing.has(name));
    for (const name of namesTakenBy(requests)) missing.delete(name);
    return hasValues;
  });
  return isBound && items.some((item) => item.race !== undefined || !isReadRequest(item as ListedRequest));
}

export class RequestList {
  readonly #plan: ListPlan;
  readonly #list: Arrangements;
  readonly #steps = new Map<ListedRequest, Step>();

  constructor(plan: ListPlan) {
    this.#plan = plan;
    this.#list = new Arrangements(plan.workload.requests ?? []);
  }

  get length(): number {
    return this.#list.requests.length;
  }

  get namesRaces(): boolean {
    return this.#list.namesRaces;
  }

  get hasStruckWrites(): boolean {
    return this.#list.struckWrites.length > 0;
  }

  /** Returns the names that a request needs from earlier replies of its trial. */
  needsOf(request: ListedRequest): readonly string[] {
    return this.#list.needsOf(request);
  }

  /** Returns the request that a recorded step has sent. */
  requestOf({ request, isExtra }: Step): ListedRequest {
    const listed = this.#list.requests[request!]!;
    return isExtra ? this.#list.extra(listed) : listed;
  }

  /** The list in its own order. It shows how long the service takes to finish its work, and what each read sees. */
  get firstPass(): PlannedScenario {
    const { kind: _, ...scenario } = this.plan(outlineOf(this.#list.inOrder)).scenario;
    return { scenario, requests: scenario.steps.map((step) => this.requestOf(step)) };
  }

  /** The scenarios in the order in which they begin. A crash may lose what `prepare` has made, and a burst may hang the service. */
  get outlines(): readonly Outline[] {
    const list = this.#list;
    const { copies } = this.#plan.workload;
    const faults = [...new Set(this.#plan.nemesis.map(({ fault }) => fault))].sort(
      (a, b) => Number(a === 'crash') - Number(b === 'crash'),
    );
    return withDistinctNames([
      ...[...list.pairs, ...(list.namesRaces ? [] : [...list.users, ...list.reads])].map((one) =>
        outlineOf(one),
      ),
      ...faults.flatMap((fault) => list.struckWrites.map((write) => outlineOf(write, { fault }))),
      ...(copies === undefined ? [] : list.bursts.map((burst) => outlineOf(burst, { copies }))),
    ]);
  }

  plan(outline: Outline, traits = NO_TRAITS): PlannedScenario {
    const { before, race, after, ...names } = outline;
    const known = namesTakenBy(before);
    const isRacer = (read: ListedRequest): boolean =>
      race.some((racer) => contentOf(racer) === contentOf(read));
    const baselines = distinct(outline.kind === 'users' ? [] : [...race, ...after])
      .filter((read) => this.#needsBaseline(read, isRacer(read), traits))
      .filter((read) => this.needsOf(read).every((name) => known.includes(name)))
      .map((read) => ({ request: this.#list.extra(read), isBaseline: true }));

    // A baseline would fill the cache that a racing read needs empty, so it precedes the writes that clear that.
    const setup = before.map((request) => ({ request, isBaseline: false }));
    for (const baseline of baselines) {
      const needs = this.needsOf(baseline.request);
      const source = setup.findLastIndex(({ request }) =>
        namesTakenBy([request]).some((name) => needs.includes(name)),
      );
      const isEarly = isRacer(baseline.request) && needs.length === 0;
      setup.splice(isEarly ? source + 1 : setup.length, 0, baseline);
    }

    const baselineOf = (read: ListedRequest): number =>
      setup.findIndex(({ request, isBaseline }) => isBaseline && contentOf(request) === contentOf(read));
    const steps = [
      ...setup.map(({ request, isBaseline }): Step => ({
        ...this.#stepOf(request),
        ...(isBaseline && { isBaseline }),
      })),
      ...[...race, ...after].map((request, at, all): Step => {
        const baseline = baselineOf(request);
        const takes =
          outline.kind === 'users' &&
          namesTakenBy([request]).some((name) =>
            all.slice(at + 1).some((later) => this.needsOf(later).includes(name)),
          );
        return { ...this.#stepOf(request), ...(baseline >= 0 && { baseline }), ...(takes && { takes }) };
      }),
    ];
    const scenario: Scenario = {
      ...names,
      steps,
      racers: race.map((_, racer) => setup.length + racer),
      isDuplicate: isDuplicate(race),
      sentNames: [...new Set(this.#list.requests.flatMap(({ json, form }) => memberNamesOf([json, form])))],
    };
    return { scenario, requests: [...setup.map(({ request }) => request), ...race, ...after] };
  }

  /**
   * A baseline may create the row or fill the cache whose absence a race needs. So a read that names the trial's data, or carries its
   * credential, gets one only if the first passes have shown that it is needed.
   */
  #needsBaseline(request: ListedRequest, isRacer: boolean, { shared, withTotals }: ReadTraits): boolean {
    const { do: line, body, json, form, headers } = request;
    if (!isReadRequest(request)) return false;
    if (withTotals.has(contentOf(request)) && !isRacer) return true;
    if (this.#list.hasTrialValue(line, body, json, form)) return false;
    return !this.#list.hasTrialValue(headers) || shared.has(contentOf(request));
  }

  #stepOf(request: ListedRequest): Step {
    if (this.#steps.has(request)) return this.#steps.get(request)!;

    const { requests } = this.#list;
    const { client } = this.#plan.system.described ?? this.#plan.system.extension ?? {};
    const refused = [...statusCodesOf(request.refused), ...statusCodesOf(client?.refused)];
    // Two logins may each get a session of their own.
    const takenIds = Object.entries(request.take ?? {}).flatMap(([name, selector]) => {
      const field = selector.split('.').at(-1)!;
      return isIdName(field) && !isSecretName(name) && !isSecretName(field) ? selector : [];
    });
    const isAmbiguous = requests.some(
      (other) => other.do === request.do && contentOf(other) !== contentOf(request),
    );
    const original = this.#list.originalOf(request);
    const step: Step = {
      do: request.do,
      ...(isAmbiguous && { number: requests.map(contentOf).indexOf(contentOf(request)) + 1 }),
      request: requests.indexOf(original),
      ...(original !== request && { isExtra: true }),
      isRead: isReadRequest(request),
      ...(!this.#list.hasTrialValue(contentOf(request)) && { isConstant: true }),
      ...(request.ok !== undefined && { ok: statusCodesOf(request.ok) }),
      ...(refused.length > 0 && { refused }),
      ...(takenIds.length > 0 && { takenIds }),
      ...(request.ignore !== undefined && { ignore: [request.ignore].flat() }),
    };
    this.#steps.set(request, step);
    return step;
  }
}

const isDuplicate = (race: readonly ListedRequest[]): boolean =>
  race.length === 2 && contentOf(race[0]!) === contentOf(race[1]!);

function outlineOf(arrangement: Arrangement, more: Pick<Outline, 'fault' | 'copies'> = {}): Outline {
  const { kind, race } = arrangement;
  if (kind === 'users') return { ...arrangement, name: 'two users' };

  const racers = isDuplicate(race) ? race.slice(1) : race;
  const suffix = isDuplicate(race)
    ? ' twice'
    : more.fault
      ? ` with a ${more.fault}`
      : more.copies
        ? ' in a burst'
        : '';
  const name = (racers.map((request) => request.do).join(' vs. ') || 'the list') + suffix;
  const digest = createHash('sha256').update(racers.map(contentOf).join()).digest('hex');
  return { ...arrangement, ...more, name, longName: `${name} #${digest.slice(0, 4)}` };
}

/**
 * A name is a finding's signature. Where the request lines do not tell two scenarios apart, a digest of the requests does. A pair of
 * writes keeps its name beside a pair with a read, so that a known finding stays known.
 */
function withDistinctNames(all: readonly Outline[]): readonly Outline[] {
  return all.map((outline) => {
    const { longName = '', ...rest } = outline;
    const isAmbiguous = all.some(
      (other) =>
        other.name === outline.name &&
        other.longName !== outline.longName &&
        (isExtraKind(outline.kind) || !isExtraKind(other.kind)),
    );
    return isAmbiguous ? { ...rest, name: longName } : outline;
  });
}

function memberNamesOf(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return [
    ...(Array.isArray(value) ? [] : Object.keys(value)),
    ...Object.values(value).flatMap(memberNamesOf),
  ];
}
