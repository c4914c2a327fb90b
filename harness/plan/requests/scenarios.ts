/**
 * Turns a list of requests into scenarios. Each write races with its duplicate, and with the next writes that do not need its values,
 * unless the list names its races.
 */
import { createHash } from 'node:crypto';
import type { Scenario, Step } from '../../../checkers/races/trials.ts';
import type { Plan } from '../plan.ts';
import { statusCodesOf } from '../system/clients/http-response.ts';
import { findPlaceholders } from '../system/template-vars.ts';
import { isReadRequest, requestsOf, type ListedRequest, type ListItem } from './fields.ts';

/** A write races with so many of the following writes. */
const REACH = 2;
/** The placeholders that a trial fills in itself. `{requestId}` is the same for a request and its duplicate. */
export const TRIAL_PLACEHOLDERS = ['fresh', 'requestId'];

/** A list in which `race` takes the place of one item. */
export interface Arrangement {
  readonly before: readonly ListedRequest[];
  readonly race: readonly ListedRequest[];
  readonly after: readonly ListedRequest[];
}

export interface PlannedScenario {
  readonly scenario: Scenario;
  /** The request of each step. */
  readonly requests: readonly ListedRequest[];
  readonly arrangement: Arrangement;
}

type ListPlan = Pick<Plan, 'system' | 'workload' | 'nemesis'>;

export const placeholdersIn = (...parts: readonly unknown[]): readonly string[] =>
  findPlaceholders(JSON.stringify(parts));

const namesTakenBy = (requests: readonly ListedRequest[]): readonly string[] =>
  requests.flatMap(({ take = {} }) => Object.keys(take));

const contentOf = ({ do: line, to, body, json, form, headers }: ListedRequest): string =>
  JSON.stringify([line, to, body, json, form, headers]);

/** Returns whether a part of a list has a write, and takes every value before it is used. */
export function isWellFormedList(items: readonly ListItem[], whole: readonly ListItem[]): boolean {
  const missing = new Set(namesTakenBy(whole.flatMap(requestsOf)));
  const isBound = items.map(requestsOf).every((requests) => {
    const hasValues = !placeholdersIn(requests).some((name) => missing.has(name));
    for (const name of namesTakenBy(requests)) missing.delete(name);
    return hasValues;
  });
  return isBound && items.flatMap(requestsOf).some((request) => !isReadRequest(request));
}

export class RequestList {
  readonly #plan: ListPlan;
  readonly #items: readonly ListItem[];
  readonly #requests: readonly ListedRequest[];
  readonly #takenNames: ReadonlySet<string>;

  constructor(plan: ListPlan) {
    this.#plan = plan;
    this.#items = plan.workload.requests ?? [];
    this.#requests = this.#items.flatMap(requestsOf);
    this.#takenNames = new Set(namesTakenBy(this.#requests));
  }

  /** Returns the names that a request needs from earlier replies of its trial. */
  needsOf({ do: line, body, json, form, headers }: ListedRequest): readonly string[] {
    return placeholdersIn(line, body, json, form, headers).filter((name) => this.#takenNames.has(name));
  }

  /** The list without a race, in which the reads also follow every write. It shows how long the service takes to finish its work. */
  get firstPass(): PlannedScenario {
    const requests = this.#requests.flatMap((request, at) =>
      isReadRequest(request) ? [request] : [request, ...this.#readsAfter(this.#requests.slice(0, at + 1))],
    );
    return this.#plannedScenario({ before: [], race: [], after: requests });
  }

  /** The races, and then each write with each kind of fault. A crash comes last, because it may lose what `prepare` has made. */
  get scenarios(): readonly PlannedScenario[] {
    const races = this.#items.some(({ race }) => race) ? this.#namedRaces() : this.#derivedRaces();
    const faults = [...new Set(this.#plan.nemesis.map(({ fault }) => fault))].sort(
      (a, b) => Number(a === 'crash') - Number(b === 'crash'),
    );
    return withDistinctNames([
      ...races.map((race) => this.#plannedScenario(this.#withEarlyReads(race))),
      ...faults.flatMap((fault) => this.#singleWrites().map((write) => this.#plannedScenario(write, fault))),
    ]);
  }

  #namedRaces(): readonly Arrangement[] {
    const flat = (items: readonly ListItem[]): readonly ListedRequest[] => items.flatMap(requestsOf);
    return this.#items.flatMap(({ race }, at) =>
      race ? { before: flat(this.#items.slice(0, at)), race, after: flat(this.#items.slice(at + 1)) } : [],
    );
  }

  #derivedRaces(): readonly Arrangement[] {
    return this.#requests.flatMap((request, at) => {
      if (isReadRequest(request)) return [];

      const before = this.#requests.slice(0, at);
      const after = this.#requests.slice(at + 1);
      const rivals = [...after.entries()]
        .filter(([, other]) => !isReadRequest(other))
        .slice(0, REACH)
        .filter(([place, other]) => {
          // A name may be taken again, so the latest request that takes it decides.
          const later = namesTakenBy([request, ...after.slice(0, place)]);
          return !this.needsOf(other).some((name) => later.includes(name));
        });
      return [
        { before, race: [request, request], after },
        ...rivals.map(([place, other]) => ({
          before,
          race: [request, other],
          after: after.toSpliced(place, 1),
        })),
      ];
    });
  }

  /** Without its reply, only a read that needs nothing from a write can show whether that has happened. */
  #singleWrites(): readonly Arrangement[] {
    return this.#requests.flatMap((request, at) => {
      const before = this.#requests.slice(0, at);
      if (isReadRequest(request) || this.#readsAfter(before).length === 0) return [];
      return { before, race: [request], after: this.#readsAfter([...before, request]) };
    });
  }

  /** A later write can hide the damage, so the reads of the list also follow the race at once. */
  #withEarlyReads({ before, race, after }: Arrangement): Arrangement {
    const firstWrite = after.findIndex((request) => !isReadRequest(request));
    if (firstWrite < 0 && after.length > 0) return { before, race, after };

    const listed = after.slice(0, Math.max(0, firstWrite)).map(contentOf);
    const reads = this.#readsAfter([...before, ...race]).filter((read) => !listed.includes(contentOf(read)));
    return { before, race, after: [...reads, ...after] };
  }

  /** Returns the distinct reads of the list that need only the values of these requests. */
  #readsAfter(requests: readonly ListedRequest[]): readonly ListedRequest[] {
    const known = namesTakenBy(requests);
    const reads = this.#requests
      .filter((one) => isReadRequest(one) && this.needsOf(one).every((name) => known.includes(name)))
      .map(({ take: _, ...read }) => read);
    return [...new Map(reads.map((read) => [contentOf(read), read])).values()];
  }

  #plannedScenario(arrangement: Arrangement, fault?: string): PlannedScenario {
    const { before, race, after } = arrangement;
    const known = namesTakenBy(before);
    const shared = [...race, ...after]
      .filter(
        (request) =>
          this.#mayShowOthers(request) && this.needsOf(request).every((name) => known.includes(name)),
      )
      .map(({ take: _, ...read }) => read);
    const baselines = [...new Map(shared.map((read) => [contentOf(read), read])).values()];

    const requests = [...before, ...baselines, ...race, ...after];
    const firstRacer = before.length + baselines.length;
    const steps = requests.map((request, at): Step => {
      const baseline =
        at < firstRacer ? -1 : baselines.findIndex((one) => contentOf(one) === contentOf(request));
      return {
        ...this.#stepOf(request),
        ...(baseline >= 0 && { baseline: before.length + baseline }),
        ...(at >= before.length && at < firstRacer && { isBaseline: true }),
      };
    });

    const isDuplicate = race.length === 2 && contentOf(race[0]!) === contentOf(race[1]!);
    const scenario: Scenario = {
      ...namesOf(
        isDuplicate ? race.slice(1) : race,
        isDuplicate ? ' twice' : fault ? ` with a ${fault}` : '',
      ),
      steps,
      racers: race.map((_, racer) => firstRacer + racer),
      isDuplicate,
      sentNames: [...new Set(this.#requests.flatMap(({ json, form }) => memberNamesOf([json, form])))],
      ...(fault !== undefined && { fault }),
    };
    return { scenario, requests, arrangement };
  }

  #mayShowOthers(request: ListedRequest): boolean {
    const names = placeholdersIn(request.do, request.body, request.json, request.form);
    return isReadRequest(request) && !names.some((name) => name === 'fresh' || this.#takenNames.has(name));
  }

  #stepOf(request: ListedRequest): Step {
    const { client } = this.#plan.system.described ?? this.#plan.system.extension ?? {};
    const refused = [...statusCodesOf(request.refused), ...statusCodesOf(client?.refused)];
    const isAmbiguous = this.#requests.some(
      (other) => other.do === request.do && contentOf(other) !== contentOf(request),
    );
    return {
      do: request.do,
      ...(isAmbiguous && { number: this.#requests.map(contentOf).indexOf(contentOf(request)) + 1 }),
      isRead: isReadRequest(request),
      ...(request.ok !== undefined && { ok: statusCodesOf(request.ok) }),
      ...(refused.length > 0 && { refused }),
      ...(request.ignore !== undefined && { ignore: [request.ignore].flat() }),
    };
  }
}

function namesOf(racers: readonly ListedRequest[], suffix: string): Pick<Scenario, 'name' | 'longName'> {
  const name = (racers.map((request) => request.do).join(' vs. ') || 'the list') + suffix;
  const digest = createHash('sha256').update(racers.map(contentOf).join()).digest('hex');
  return { name, longName: `${name} #${digest.slice(0, 4)}` };
}

/** A name is a finding's signature. Where the request lines do not tell two scenarios apart, a digest of the requests does. */
function withDistinctNames(all: readonly PlannedScenario[]): readonly PlannedScenario[] {
  return all.map((planned) => {
    const { longName = '', ...scenario } = planned.scenario;
    const isAmbiguous = all.some(
      ({ scenario: other }) => other.name === scenario.name && other.longName !== longName,
    );
    return isAmbiguous ? { ...planned, scenario: { ...scenario, name: longName } } : planned;
  });
}

function memberNamesOf(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return [
    ...(Array.isArray(value) ? [] : Object.keys(value)),
    ...Object.values(value).flatMap(memberNamesOf),
  ];
}
