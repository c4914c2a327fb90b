/** Turns a list of requests into named scenarios, and those into steps. */
import { createHash } from 'node:crypto';
import {
  hasTwoUsers,
  isExtraKind,
  SHARING,
  type OmittedPairs,
  type Scenario,
  type Step,
} from '../../../checkers/races/trials.ts';
import { isIdName } from '../../../checkers/races/values.ts';
import { hosts } from '../../hosts/registry.ts';
import { isSecretName } from '../../secrets/names.ts';
import type { Plan } from '../plan.ts';
import { statusCodesOf } from '../system/clients/http-response.ts';
import {
  Arrangements,
  contentOf,
  distinct,
  listNames,
  namesTakenBy,
  placeholdersIn,
  type Arrangement,
} from './arrangements.ts';
import { credentialNamesOf } from './credential-names.ts';
import { isReadRequest, requestsOf, type ListedRequest, type ListItem } from './fields.ts';

/** The distant pairs may add this share to the cost of a run, or else `least`. A pair of writes costs 2, and one with a read 1. */
const DISTANT_COST = { share: 0.15, least: 10 } as const;

/** A scenario before its steps are known. */
export interface Outline extends Arrangement, Pick<Scenario, 'name' | 'longName' | 'fault' | 'copies'> {}

export interface PlannedScenario {
  readonly scenario: Scenario;
  /** The request of each step. */
  readonly requests: readonly ListedRequest[];
}

/** What the first passes have shown about the requests, each given by its `contentOf`. */
export interface ReadTraits {
  /** Those that show the items of other trials. */
  readonly shared: ReadonlySet<string>;
  /** Those with a number that a write changes, and that has another start in each trial. */
  readonly withTotals: ReadonlySet<string>;
  readonly effects: Effects;
  /** The writes that create something. Any other may release what an earlier step holds, such as a lock. */
  readonly additions: ReadonlySet<string>;
  /** For each write that is refused at its place, the earlier one that excludes it. */
  readonly rivals: ReadonlyMap<string, string>;
  /** For each request, the paths in its reply whose numbers count time. */
  readonly clocks: ReadonlyMap<string, Pick<Step, 'clocks' | 'countdowns'>>;
}

/** For each write, the reads that show its effect. All are given by their `contentOf`. */
export type Effects = ReadonlyMap<string, ReadonlySet<string>>;

const NO_TRAITS: ReadTraits = {
  shared: new Set(),
  withTotals: new Set(),
  effects: new Map(),
  additions: new Set(),
  rivals: new Map(),
  clocks: new Map(),
};

type Placed = { readonly request: ListedRequest } & Pick<Step, 'isBaseline' | 'isSecond'>;

type ListPlan = Pick<Plan, 'host' | 'system' | 'workload' | 'nemesis'>;

/** Returns whether a part of a list takes every value before it is used. */
export function isWellFormedList(items: readonly ListItem[], whole: readonly ListItem[]): boolean {
  const missing = new Set(namesTakenBy(whole.flatMap(requestsOf)));
  return items.map(requestsOf).every((requests) => {
    const hasValues = !placeholdersIn(requests).some((name) => missing.has(name));
    for (const name of namesTakenBy(requests)) missing.delete(name);
    return hasValues;
  });
}

export class RequestList {
  readonly #plan: ListPlan;
  readonly #list: Arrangements;
  readonly #steps = new Map<ListedRequest, Step>();

  constructor(plan: ListPlan) {
    this.#plan = plan;
    this.#list = new Arrangements(plan.workload.requests ?? [], credentialNamesOf(plan));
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

  /** The number of requests before the first named race. */
  get plainLength(): number {
    const items = this.#plan.workload.requests ?? [];
    return this.namesRaces ? items.findIndex(({ race }) => race) : items.length;
  }

  /**
   * The scenarios that need no knowledge of the service, in the order in which they begin. A crash or a restart may lose what
   * `prepare` has made, and a burst may hang the service.
   */
  get outlines(): readonly Outline[] {
    const list = this.#list;
    const {
      host,
      workload: { copies },
      nemesis,
    } = this.#plan;
    const faults = [...new Set(nemesis.map(({ fault }) => fault))].sort(
      (a, b) => Number(a === 'crash') - Number(b === 'crash'),
    );
    const others = list.namesRaces ? [] : [...list.users, ...list.reads, ...list.actors];
    const starts = list.namesRaces || hosts[host].runs === 'running' ? [] : list.starts;
    return withDistinctNames([
      ...[...list.pairs, ...others].map((one) => outlineOf(one)),
      ...faults.flatMap((fault) => list.struckWrites.map((write) => outlineOf(write, { fault }))),
      ...(copies ? list.bursts.map((burst) => outlineOf(burst, { copies })) : []),
      ...starts.map((one) => outlineOf(one)),
    ]);
  }

  /** Returns the distant pairs that interact: a write and a read that shows it, or two writes that one read shows. */
  chooseDistantPairs(effects: Effects): {
    readonly chosen: readonly Outline[];
    readonly omitted: OmittedPairs;
  } {
    const usual = this.outlines;
    const idOf = ({ race }: Arrangement): string => race.map(contentOf).join();
    const known = new Set(usual.map(idOf));
    const distant = (this.namesRaces ? [] : this.#list.distantPairs)
      .filter((pair) => !known.has(idOf(pair)) && known.add(idOf(pair)))
      .map((pair) => outlineOf(pair));
    const readsOf = (request: ListedRequest): readonly string[] =>
      isReadRequest(request) ? [contentOf(request)] : [...(effects.get(contentOf(request)) ?? [])];
    const interacts = ({ race: [a, b] }: Outline): boolean =>
      readsOf(a!).some((read) => readsOf(b!).includes(read));

    const costOf = ({ kind }: Outline): number => (kind === 'pair' ? 2 : Number(kind === 'reads'));
    let room = Math.max(
      DISTANT_COST.least,
      DISTANT_COST.share * usual.reduce((sum, one) => sum + costOf(one), 0),
    );
    const all = withDistinctNames(distant, usual);
    const chosen = all.filter((pair) => interacts(pair) && (room -= costOf(pair)) >= 0);
    const namesOf = (isRelated: boolean): readonly string[] =>
      all.filter((pair) => interacts(pair) === isRelated && !chosen.includes(pair)).map(({ name }) => name);
    return { chosen, omitted: { unrelated: namesOf(false), related: namesOf(true) } };
  }

  plan(outline: Outline, traits = NO_TRAITS): PlannedScenario {
    const { before: _, race, after, second, ...names } = outline;
    const placed = hasTwoUsers(outline)
      ? this.#placeForUsers(after, traits)
      : this.#placeForRace(outline, traits);
    const all = [...asSecond(second?.isIndirect ? [] : (second?.before ?? [])), ...placed];
    const firstRacer = hasTwoUsers(outline) ? 0 : all.length - race.length - after.length;

    const steps = all.map(({ request, ...flags }, at): Step => {
      const baseline = all.findIndex(
        (one) => one.isBaseline && contentOf(one.request) === contentOf(request),
      );
      const takes =
        hasTwoUsers(outline) &&
        namesTakenBy([request]).some((name) =>
          all.slice(at + 1).some((later) => this.needsOf(later.request).includes(name)),
        );
      const clocks = traits.clocks.get(contentOf(request));
      return {
        ...this.#stepOf(request),
        ...flags,
        ...(second && at === firstRacer + 1 && { isSecond: true }),
        ...(baseline >= 0 && baseline < at && at >= firstRacer && { baseline }),
        ...(takes && { takes }),
        ...clocks,
        ...(traits.rivals.has(contentOf(request)) && { hasRival: true }),
      };
    });
    const scenario: Scenario = {
      ...names,
      steps,
      racers: [...race.keys()].map((racer) => firstRacer + racer),
      isDuplicate: isDuplicate(race) && second === undefined,
      ...(second && { target: second.target }),
      ...(second?.untried !== undefined && { untried: second.untried }),
      sentNames: [...new Set(this.#list.requests.flatMap(({ json, form }) => memberNamesOf([json, form])))],
    };
    return { scenario, requests: all.map(({ request }) => request) };
  }

  #placeForRace({ before: listed, race, after, second }: Outline, traits: ReadTraits): readonly Placed[] {
    // After its rival, a racer would only be refused.
    const rivals = race.map((racer) => traits.rivals.get(contentOf(racer)));
    const before = listed.filter((one) => one.take !== undefined || !rivals.includes(contentOf(one)));
    const known = namesTakenBy(before);
    const isRacer = (read: ListedRequest): boolean =>
      race.some((racer) => contentOf(racer) === contentOf(read));
    const reads = distinct([...race, ...after])
      .filter((read) => this.#needsBaseline(read, isRacer(read), traits))
      .filter((read) => this.needsOf(read).every((name) => known.includes(name)));

    // A baseline would fill the cache that a racing read needs empty, so it precedes the writes that clear that.
    const setup = before.map((request): Placed => ({ request }));
    if (second?.isIndirect) setup.push(...asSecond(second.before));
    for (const read of reads) {
      const isEarly = isRacer(read) && this.needsOf(read).length === 0;
      setup.splice(isEarly ? 0 : setup.length, 0, { request: this.#list.extra(read), isBaseline: true });
    }

    // If none of them does, a second pass sends the racing write first.
    const [write, read] = race as [ListedRequest, ListedRequest?];
    const clears = (request: ListedRequest): boolean =>
      read !== undefined && traits.effects.get(contentOf(request))?.has(contentOf(read)) === true;
    const baseline = setup.findIndex(({ request, isBaseline }) => isBaseline && isRacer(request));
    const isFilled = baseline >= 0 && !setup.slice(baseline).some(({ request }) => clears(request));
    // The second pass ends there, so it must not hold anything that a later write would release.
    const onlyAdds = (request: ListedRequest): boolean =>
      isReadRequest(request) || traits.additions.has(contentOf(request));
    const isHarmless = (): boolean =>
      onlyAdds(write) || (this.#list.hasTrialValue(contentOf(write)) && after.every(onlyAdds));
    if (isFilled && clears(write) && isHarmless() && !this.namesRaces)
      setup.push(...asSecond(this.#list.repetitionOf(write, before)));
    return [...setup, ...[...race, ...after].map((request) => ({ request }))];
  }

  /** Each read that shows shared data has a baseline as soon as it can be sent. */
  #placeForUsers(requests: readonly ListedRequest[], { shared, withTotals }: ReadTraits): readonly Placed[] {
    const placed = requests.map((request): Placed => ({ request }));
    for (const read of distinct(requests))
      if (shared.has(contentOf(read)) || withTotals.has(contentOf(read))) {
        const sources = this.needsOf(read).map((name) =>
          placed.findIndex(({ request }) => namesTakenBy([request]).includes(name)),
        );
        placed.splice(Math.max(-1, ...sources) + 1, 0, { request: this.#list.extra(read), isBaseline: true });
      }
    return placed;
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
    const taken = Object.entries(request.take ?? {}).map(([name, selector]) => {
      const field = selector.split('.').at(-1)!;
      return { selector, isId: isIdName(field), isSecret: isSecretName(name) || isSecretName(field) };
    });
    const takenIds = taken.filter(({ isId, isSecret }) => isId && !isSecret).map(({ selector }) => selector);
    const takenSecrets = taken.filter(({ isSecret }) => isSecret).map(({ selector }) => selector);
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
      ...(takenSecrets.length > 0 && { takenSecrets }),
      ...(request.ignore !== undefined && { ignore: [request.ignore].flat() }),
    };
    this.#steps.set(request, step);
    return step;
  }
}

const asSecond = (requests: readonly ListedRequest[]): readonly Placed[] =>
  requests.map((request) => ({ request, isSecond: true }));

const isDuplicate = (race: readonly ListedRequest[]): boolean =>
  race.length === 2 && contentOf(race[0]!) === contentOf(race[1]!);

function outlineOf(arrangement: Arrangement, more: Pick<Outline, 'fault' | 'copies'> = {}): Outline {
  const { kind, race, second } = arrangement;
  if (kind === 'users') return { ...arrangement, name: 'two users' };
  if (kind === 'start') return { ...arrangement, name: 'a new process' };

  const racers = isDuplicate(race) ? race.slice(1) : race;
  const suffix = isDuplicate(race)
    ? kind === 'actors'
      ? ` by two actors${second?.isPartial ? SHARING + listNames(second.target, 'and') : ''}`
      : ' twice'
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
 * writes keeps its name beside a pair with a read, and the `usual` scenarios keep theirs, so that a known finding stays known.
 */
function withDistinctNames(all: readonly Outline[], usual: readonly Outline[] = []): readonly Outline[] {
  return all.map((outline) => {
    const { longName = '', ...rest } = outline;
    const isAmbiguous =
      usual.some(({ name }) => name.split(' #')[0] === outline.name) ||
      all.some(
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
