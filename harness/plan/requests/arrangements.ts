/** Decides which requests of a list race, and what is sent before and after them. */
import type { Scenario, ScenarioKind } from '../../../checkers/races/trials.ts';
import { findPlaceholders } from '../system/template-vars.ts';
import { isReadRequest, requestsOf, type ListedRequest, type ListItem } from './fields.ts';

/** The number of later writes in the list that are the neighbours of a write. */
export const REACH = 2;

/** The placeholders that a trial fills in itself. `{requestId}` is the same for a request and its duplicate. */
export const TRIAL_PLACEHOLDERS = ['fresh', 'requestId'];

/** A list in which `race` takes the place of one item. Two users have only `after`. */
export interface Arrangement {
  readonly kind: ScenarioKind;
  readonly before: readonly ListedRequest[];
  readonly race: readonly ListedRequest[];
  readonly after: readonly ListedRequest[];
  readonly second?: SecondActor;
}

interface SecondActor extends Pick<Scenario, 'untried'> {
  /** The requests that the second actor sends before the race, such as its login. */
  readonly before: readonly ListedRequest[];
  /** The placeholders that the second actor fills with the first actor's values, so that both address the same object. */
  readonly target: readonly string[];
  /** Whether the actors share only some of the IDs in the request body, such as the room but not the guest. */
  readonly isPartial: boolean;
  /**
   * Set if each actor has its own object in the path, such as a cart, and both objects hold the target, such as a product.
   * The second actor then prepares after the first, because it needs the ID of that product.
   */
  readonly isIndirect?: true;
}

export const placeholdersIn = (...parts: readonly unknown[]): readonly string[] =>
  findPlaceholders(JSON.stringify(parts));

export const namesTakenBy = (requests: readonly ListedRequest[]): readonly string[] =>
  requests.flatMap(({ take = {} }) => Object.keys(take));

/** Such as `{room} and {guest}`. */
export const listNames = (names: readonly string[], word: 'and' | 'or'): string =>
  names.map((name) => `{${name}}`).join(` ${word} `);

const contents = new WeakMap<ListedRequest, string>();

/** Is the same for two requests that send the same. */
export function contentOf(request: ListedRequest): string {
  const { do: line, to, body, json, form, headers } = request;
  return contents.getOrInsertComputed(request, () => JSON.stringify([line, to, body, json, form, headers]));
}

export const distinct = (requests: readonly ListedRequest[]): readonly ListedRequest[] => [
  ...new Map(requests.map((request) => [contentOf(request), request])).values(),
];

export class Arrangements {
  readonly requests: readonly ListedRequest[];
  readonly #items: readonly ListItem[];
  readonly #takenNames: ReadonlySet<string>;
  readonly #credentialNames: ReadonlySet<string>;
  readonly #needs = new Map<string, readonly string[]>();
  /** The copies of reads that take nothing, by their originals. */
  readonly #extras = new Map<ListedRequest, ListedRequest>();
  readonly #originals = new Map<ListedRequest, ListedRequest>();

  constructor(items: readonly ListItem[], credentialNames: ReadonlySet<string>) {
    this.#credentialNames = credentialNames;
    this.#items = items;
    this.requests = items.flatMap(requestsOf);
    this.#takenNames = new Set(namesTakenBy(this.requests));
  }

  get namesRaces(): boolean {
    return this.#items.some(({ race }) => race);
  }

  /** Returns the names that a request needs from earlier replies of its trial. */
  needsOf(request: ListedRequest): readonly string[] {
    const { do: line, body, json, form, headers } = request;
    return this.#needs.getOrInsertComputed(contentOf(request), () =>
      placeholdersIn(line, body, json, form, headers).filter((name) => this.#takenNames.has(name)),
    );
  }

  /** Returns whether a placeholder in these parts of a request has another value in each trial. */
  hasTrialValue(...parts: readonly unknown[]): boolean {
    return placeholdersIn(...parts).some((name) => name === 'fresh' || this.#takenNames.has(name));
  }

  /** Returns a read for a place at which the list does not have it. It leaves the taken values as they are. */
  extra(read: ListedRequest): ListedRequest {
    const original = this.originalOf(read);
    if (!this.#extras.has(original)) {
      const { take: _, ...copy } = original;
      this.#extras.set(original, copy);
      this.#originals.set(copy, original);
    }
    return this.#extras.get(original)!;
  }

  originalOf(request: ListedRequest): ListedRequest {
    return this.#originals.get(request) ?? request;
  }

  /** The list without a race, in which the reads also follow every write. */
  get inOrder(): Arrangement {
    const after = this.requests.flatMap((request, at) =>
      isReadRequest(request) ? [request] : [request, ...this.#readsAfter(this.requests.slice(0, at + 1))],
    );
    return { kind: 'pair', before: [], race: [], after };
  }

  /** The named races. Without any, each write with its duplicate, and with the next writes that do not need its values. */
  get pairs(): readonly Arrangement[] {
    if (!this.namesRaces)
      return this.#places(false).flatMap((place) => [
        this.#withEarlyReads({
          kind: 'pair',
          before: place.before,
          race: [place.request, place.request],
          after: place.after,
        }),
        ...this.#withWrites(place, 0, REACH),
      ]);

    const flat = (items: readonly ListItem[]): readonly ListedRequest[] => items.flatMap(requestsOf);
    return this.#items.flatMap(({ race }, at) =>
      race
        ? this.#withEarlyReads({
            kind: 'pair',
            before: flat(this.#items.slice(0, at)),
            race,
            after: flat(this.#items.slice(at + 1)),
          })
        : [],
    );
  }

  /** Each read with its duplicate, at its first place, and each write with the next read that does not need its values. */
  get reads(): readonly Arrangement[] {
    const isFirst = ({ before, request }: Place): boolean =>
      before.every((one) => contentOf(one) !== contentOf(request));
    const twice = this.#places(true)
      .filter(isFirst)
      .map(({ before, request, after }) => ({
        before,
        race: [request, request],
        after: [this.extra(request), ...after],
      }));
    const mixed = this.#places(false).flatMap((place) => {
      const read = this.#nextReadOf(place);
      return read === undefined ? [] : this.#withRead(place, read);
    });
    return [...twice.map((pair) => this.#withEarlyReads({ kind: 'reads', ...pair })), ...mixed];
  }

  /** The pairs that are no neighbours: each write with the other reads, and with the writes beyond its reach. */
  get distantPairs(): readonly Arrangement[] {
    const withReads = this.#places(false).flatMap((place) => {
      const next = this.#nextReadOf(place);
      const taken = namesTakenBy([place.request]);
      return this.#readsAfter(place.before)
        .filter((read) => next === undefined || contentOf(read) !== contentOf(next))
        .filter((read) => !this.needsOf(read).some((name) => taken.includes(name)))
        .map((read) => this.#withRead(place, read));
    });
    return [...withReads, ...this.#places(false).flatMap((place) => this.#withWrites(place, REACH))];
  }

  /** Each write with that of a second pass, which has the same target but its own body and credentials. */
  get actors(): readonly Arrangement[] {
    return this.#places(false).flatMap(({ before, request, after }) =>
      this.#targetsOf(request, before).flatMap((choice) => {
        const own = this.#ownNamesOf(request, choice.target);
        if (own.length === 0) return [];

        const second = { ...choice, before: this.#preparationOf(own, choice, before) };
        return this.#withEarlyReads({ kind: 'actors', before, race: [request, request], after, second });
      }),
    );
  }

  /** Two passes through the list. Without a value of their own, they are one user. */
  get users(): readonly Arrangement[] {
    return this.hasTrialValue(this.requests)
      ? [{ kind: 'users', before: [], race: [], after: this.requests }]
      : [];
  }

  /** One user's requests at once are the duplicates of pairs, whose races a new process would only repeat, unless they are reads. */
  get starts(): readonly Arrangement[] {
    return this.hasTrialValue(this.requests) || this.requests.every(isReadRequest)
      ? [{ kind: 'start', before: [], race: [], after: this.requests }]
      : [];
  }

  /** Returns the requests with which a second pass performs a write on data of its own. */
  repetitionOf(write: ListedRequest, before: readonly ListedRequest[]): readonly ListedRequest[] {
    return [...this.#preparationOf(this.needsOf(write), { target: [] }, before), write];
  }

  get bursts(): readonly Arrangement[] {
    return this.#places(false).map((place) => this.#alone('burst', place));
  }

  /** Without its reply, only a read that needs nothing from a write can show whether that has happened. */
  get struckWrites(): readonly Arrangement[] {
    return this.#places(false)
      .filter(({ before }) => this.#readsAfter(before).length > 0)
      .map((place) => this.#alone('fault', place));
  }

  #alone(kind: ScenarioKind, { before, request }: Place): Arrangement {
    return { kind, before, race: [request], after: this.#readsAfter([...before, request]) };
  }

  #places(areReads: boolean): readonly Place[] {
    return this.requests.flatMap((request, at) =>
      isReadRequest(request) === areReads
        ? { before: this.requests.slice(0, at), request, after: this.requests.slice(at + 1) }
        : [],
    );
  }

  /** Pairs a write with some of the later ones, counted from 0. */
  #withWrites({ before, request, after }: Place, first: number, end?: number): readonly Arrangement[] {
    return [...after.keys()]
      .filter((place) => !isReadRequest(after[place]!))
      .slice(first, end)
      .filter((place) => this.#isIndependent(request, after, place))
      .map((place) =>
        this.#withEarlyReads({
          kind: 'pair',
          before,
          race: [request, after[place]!],
          after: after.toSpliced(place, 1),
        }),
      );
  }

  #nextReadOf({ request, after }: Place): ListedRequest | undefined {
    return after.find((one, place) => isReadRequest(one) && this.#isIndependent(request, after, place));
  }

  #withRead({ before, request, after }: Place, read: ListedRequest): Arrangement {
    const arrangement = this.#withEarlyReads({
      kind: 'reads',
      before,
      race: [request, this.extra(read)],
      after,
    });
    // What the racing read has left in a cache shows only if it is sent again.
    const isRepeated = arrangement.after.some((one) => contentOf(one) === contentOf(read));
    return isRepeated ? arrangement : { ...arrangement, after: [...arrangement.after, this.extra(read)] };
  }

  /**
   * Returns what a write may act on: the placeholders in its path, or if that has none, all or some of the taken IDs in its body. A write
   * without IDs in its body, such as a checkout, may also act on each ID that earlier writes have put into the object in its path.
   */
  #targetsOf(write: ListedRequest, before: readonly ListedRequest[]): readonly Omit<SecondActor, 'before'>[] {
    const isId = (name: string): boolean => this.#takenNames.has(name) && !this.#credentialNames.has(name);
    const inPath = placeholdersIn(write.do).filter((name) => name === 'fresh' || isId(name));
    const idsIn = (requests: readonly ListedRequest[]): readonly string[] =>
      [...new Set(placeholdersIn(requests.map(({ body, json, form }) => [body, json, form])))].filter(
        (name) => isId(name) && namesTakenBy(before).includes(name) && !inPath.includes(name),
      );
    const ids = idsIn([write]);
    if (inPath.length > 0 && ids.length > 0)
      return [{ target: inPath, isPartial: false, untried: listNames(ids, 'or') }];
    if (inPath.length > 0) {
      const fills = (one: ListedRequest): boolean =>
        !isReadRequest(one) &&
        [...namesTakenBy([one]), ...placeholdersIn(one.do)].some(
          (name) => isId(name) && inPath.includes(name),
        );
      return [
        { target: inPath, isPartial: false },
        ...idsIn(before.filter(fills)).map((id) => ({
          target: [id],
          isPartial: true,
          isIndirect: true as const,
        })),
      ];
    }

    // Nothing tells the thing from the actor, so each ID is the only shared one, and the only own one. All subsets would be too many.
    const alone = ids.length > 1 ? ids.map((id) => [id]) : [];
    const allButOne = ids.length > 2 ? ids.map((_, at) => ids.toSpliced(at, 1)) : [];
    const counts = ids.length > 4 ? `2 to ${ids.length - 2}` : '2';
    const rest = ids.length > 3 && { untried: `${counts} of ${listNames(ids, 'and')}` };
    return [ids, ...alone, ...allButOne].map((target) => ({ target, isPartial: target !== ids, ...rest }));
  }

  /** Returns the placeholders in which the write of a second actor differs. */
  #ownNamesOf(
    { do: line, body, json, form, headers }: ListedRequest,
    target: readonly string[],
  ): readonly string[] {
    const isOwn = (name: string): boolean => this.#takenNames.has(name) && !target.includes(name);
    return [
      ...placeholdersIn(line).filter(isOwn),
      ...placeholdersIn(body, json, form, headers).filter(
        (name) => isOwn(name) || TRIAL_PLACEHOLDERS.includes(name),
      ),
    ];
  }

  /** Returns the requests that give an actor its own values, and the writes that set it up without touching a target, such as a sign-up. */
  #preparationOf(
    own: readonly string[],
    { target, isIndirect }: Pick<SecondActor, 'target' | 'isIndirect'>,
    before: readonly ListedRequest[],
  ): readonly ListedRequest[] {
    const needs = new Set(own);
    const isKept = (request: ListedRequest): boolean => {
      const taken = namesTakenBy([request]);
      const isSource = taken.filter((name) => needs.delete(name)).length > 0;
      const touchesTarget = [...taken, ...this.needsOf(request), ...placeholdersIn(request.do)].some((name) =>
        target.includes(name),
      );
      const fillsOwnObject = isIndirect && placeholdersIn(request.do).some((name) => own.includes(name));
      const isSetup = (fillsOwnObject || !touchesTarget) && this.hasTrialValue(contentOf(request));
      if (!isSource && (isReadRequest(request) || !isSetup)) return false;

      for (const name of this.needsOf(request)) if (!isIndirect || !target.includes(name)) needs.add(name);
      return true;
    };
    return before.toReversed().filter(isKept).reverse();
  }

  /** A name may be taken again, so the latest request that takes it decides. */
  #isIndependent(write: ListedRequest, after: readonly ListedRequest[], place: number): boolean {
    const later = namesTakenBy([write, ...after.slice(0, place)]);
    return !this.needsOf(after[place]!).some((name) => later.includes(name));
  }

  /** A later write can hide the damage, so the reads of the list also follow the race at once. */
  #withEarlyReads(arrangement: Arrangement): Arrangement {
    const { before, race, after } = arrangement;
    const firstWrite = after.findIndex((request) => !isReadRequest(request));
    if (firstWrite < 0 && after.length > 0) return arrangement;

    const listed = after.slice(0, Math.max(0, firstWrite)).map(contentOf);
    const reads = this.#readsAfter([...before, ...race]).filter((read) => !listed.includes(contentOf(read)));
    return { ...arrangement, after: [...reads, ...after] };
  }

  /** Returns the distinct reads of the list that need only the values of these requests. */
  #readsAfter(requests: readonly ListedRequest[]): readonly ListedRequest[] {
    const known = namesTakenBy(requests);
    const reads = this.requests.filter(
      (one) => isReadRequest(one) && this.needsOf(one).every((name) => known.includes(name)),
    );
    return distinct(reads).map((read) => this.extra(read));
  }
}

interface Place {
  readonly before: readonly ListedRequest[];
  readonly request: ListedRequest;
  readonly after: readonly ListedRequest[];
}
