/** Decides which requests of a list race, and what is sent before and after them. */
import type { ScenarioKind } from '../../../checkers/races/trials.ts';
import { findPlaceholders } from '../system/template-vars.ts';
import { isReadRequest, requestsOf, type ListedRequest, type ListItem } from './fields.ts';

/** The number of later writes in the list with which each write is paired. */
const REACH = 2;

/** A list in which `race` takes the place of one item. Two users have only `after`. */
export interface Arrangement {
  readonly kind: ScenarioKind;
  readonly before: readonly ListedRequest[];
  readonly race: readonly ListedRequest[];
  readonly after: readonly ListedRequest[];
}

export const placeholdersIn = (...parts: readonly unknown[]): readonly string[] =>
  findPlaceholders(JSON.stringify(parts));

export const namesTakenBy = (requests: readonly ListedRequest[]): readonly string[] =>
  requests.flatMap(({ take = {} }) => Object.keys(take));

const contents = new WeakMap<ListedRequest, string>();

/** Is the same for two requests that send the same. */
export function contentOf(request: ListedRequest): string {
  const { do: line, to, body, json, form, headers } = request;
  if (!contents.has(request)) contents.set(request, JSON.stringify([line, to, body, json, form, headers]));
  return contents.get(request)!;
}

export const distinct = (requests: readonly ListedRequest[]): readonly ListedRequest[] => [
  ...new Map(requests.map((request) => [contentOf(request), request])).values(),
];

export class Arrangements {
  readonly requests: readonly ListedRequest[];
  readonly #items: readonly ListItem[];
  readonly #takenNames: ReadonlySet<string>;
  readonly #needs = new Map<string, readonly string[]>();
  /** The copies of reads that take nothing, by their originals. */
  readonly #extras = new Map<ListedRequest, ListedRequest>();
  readonly #originals = new Map<ListedRequest, ListedRequest>();

  constructor(items: readonly ListItem[]) {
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
    const key = contentOf(request);
    if (!this.#needs.has(key))
      this.#needs.set(
        key,
        placeholdersIn(line, body, json, form, headers).filter((name) => this.#takenNames.has(name)),
      );
    return this.#needs.get(key)!;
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
    const flat = (items: readonly ListItem[]): readonly ListedRequest[] => items.flatMap(requestsOf);
    const pairs = this.namesRaces
      ? this.#items.flatMap(({ race }, at) =>
          race
            ? { before: flat(this.#items.slice(0, at)), race, after: flat(this.#items.slice(at + 1)) }
            : [],
        )
      : this.#places(false).flatMap(({ before, request, after }) => [
          { before, race: [request, request], after },
          ...this.#rivalsOf(request, after).map((place) => ({
            before,
            race: [request, after[place]!],
            after: after.toSpliced(place, 1),
          })),
        ]);
    return pairs.map((pair) => this.#withEarlyReads({ kind: 'pair', ...pair }));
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
    const mixed = this.#places(false).flatMap(({ before, request, after }) => {
      const read = after.find(
        (one, place) => isReadRequest(one) && this.#isIndependent(request, after, place),
      );
      return read === undefined ? [] : { before, race: [request, this.extra(read)], after };
    });
    return [...twice, ...mixed].map((pair) => this.#withEarlyReads({ kind: 'reads', ...pair }));
  }

  /** Two passes through the list. Without a value of their own, they are one user. */
  get users(): readonly Arrangement[] {
    return this.hasTrialValue(this.requests)
      ? [{ kind: 'users', before: [], race: [], after: this.requests }]
      : [];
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

  #rivalsOf(write: ListedRequest, after: readonly ListedRequest[]): readonly number[] {
    return [...after.keys()]
      .filter((place) => !isReadRequest(after[place]!))
      .slice(0, REACH)
      .filter((place) => this.#isIndependent(write, after, place));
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
