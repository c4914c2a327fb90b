/**
 * Orders the events that share a clock tick. A client's own order is known, but calls of different clients may have overlapped.
 *
 * A list of events cannot always say both. If two clients each end one call and begin the next in a tick, every list puts one
 * client's first call before the other's second. Such a tick is *contested*, and a `TieRule` decides what gives way.
 */
import { DataFlow, type FlowEvent } from './data-flow.ts';

/**
 * - `clients`: every client keeps its order, which adds order between clients. A history that passes like this is valid.
 * - `lines`: the same, but if the lines are sorted by time, they are taken for the order of events.
 * - A number: no order is added. In each contested tick one client keeps its order, and the calls of the others overlap. A violation
 *   that is found like this is real. The number is a *turn*, and each client keeps all its order in one of the turns.
 */
export type TieRule = 'clients' | 'lines' | number;

export interface TieReport {
  /** The number of turns, or 0 if no tick is contested. */
  readonly turns: number;
  /** Whether the lines are sorted by time, and order the calls of different clients within a tick. */
  readonly followsLines: boolean;
  /** Whether there are several clients, and the clock orders hardly any of their calls because those take no time. */
  readonly isTooCoarse: boolean;
}

export interface TiedEvent extends FlowEvent {
  /** Identifies a client that makes one call at a time. Undefined if the call has no known place in any client's order. */
  readonly client: number | string | undefined;
}

export interface PlacedEvent<Event> {
  readonly event: Event;
  /** Whether the invocation is placed before its client's previous completion, and so needs its own process. */
  readonly needsOwnProcess: boolean;
}

/** A clock is too coarse if this share of the calls lies in ticks that have so many calls on one key. */
const BLURRED_SHARE = 0.9;
const MIN_BLURRED_CALLS = 8;

export const SPLIT_CLIENTS =
  'some calls that begin in the tick in which their client’s previous call ended are taken to overlap with that call';

/** Splits events that are sorted by time into ticks. */
export function* ticksOf<Event extends { readonly time: number | bigint }>(
  events: readonly Event[],
): Generator<readonly Event[]> {
  for (let from = 0, to = 0; from < events.length; from = to) {
    while (to < events.length && events[to]!.time <= events[from]!.time) to++;
    yield events.slice(from, to);
  }
}

/** Within a tick, each client's events must be in its own order. */
export class TieOrder<Event extends TiedEvent> {
  readonly turns: number;
  readonly #turnByClient = new Map<TiedEvent['client'], number>();
  readonly #rule: TieRule;
  readonly #flow: DataFlow<Event> | undefined;

  constructor(ticks: Iterable<readonly Event[]>, rule: TieRule) {
    this.#rule = rule;
    const contests = new Map<TiedEvent['client'], (readonly TiedEvent['client'][])[]>();
    for (const tick of ticks) {
      const rivals = tick.length < 4 ? [] : [...chainsOf(tick).keys()];
      for (const client of rivals.length > 1 ? rivals : []) {
        contests.getOrInsert(client, []).push(rivals);
      }
    }

    // Clients that never meet in a contested tick share a turn.
    let turns = 0;
    for (const [client, met] of contests) {
      const taken = new Set(met.flatMap((rivals) => rivals.map((rival) => this.#turnByClient.get(rival))));
      let turn = 0;
      while (taken.has(turn)) turn++;
      this.#turnByClient.set(client, turn);
      turns = Math.max(turns, turn + 1);
    }
    this.turns = turns;
    if (turns > 0 && typeof rule !== 'number') this.#flow = new DataFlow();
  }

  /** Puts invocations first and completions last, except in the clients that keep their order. */
  place(tick: readonly Event[]): readonly PlacedEvent<Event>[] {
    if (tick.length === 1) {
      this.#flow?.record(tick[0]!);
      return [{ event: tick[0]!, needsOwnProcess: false }];
    }

    const chains = chainsOf(tick);
    const clients = [...chains.keys()];
    const keepers =
      typeof this.#rule !== 'number' || clients.length < 2
        ? clients
        : [clients.find((client) => this.#turnByClient.get(client) === this.#rule) ?? clients[0]];
    const keptChains = keepers.map((client) => chains.get(client)!);
    const kept = new Set(keptChains.flat());
    const split = new Set([...chains.values()].flat().filter((event) => !kept.has(event)));
    const others = tick.filter((event) => !kept.has(event));
    for (const event of others) this.#flow?.record(event);
    const middle = this.#flow?.interleave(keptChains) ?? kept;
    return [
      ...others.filter(({ isInvocation }) => isInvocation),
      ...middle,
      ...others.filter(({ isInvocation }) => !isInvocation),
    ].map((event) => ({ event, needsOwnProcess: event.isInvocation && split.has(event) }));
  }
}

/** For each client that ends a call and then begins another: its events from the first completion to the last invocation. */
function chainsOf<Event extends TiedEvent>(tick: readonly Event[]): Map<TiedEvent['client'], Event[]> {
  const chains = new Map<TiedEvent['client'], Event[]>();
  for (const event of tick) {
    const chain = chains.get(event.client);
    if (chain !== undefined) chain.push(event);
    else if (!event.isInvocation && event.client !== undefined) chains.set(event.client, [event]);
  }
  for (const [client, chain] of chains) {
    chain.length = chain.findLastIndex(({ isInvocation }) => isInvocation) + 1;
    if (chain.length === 0) chains.delete(client);
  }
  return chains;
}

/** See `TieReport.isTooCoarse`. `events` are sorted by time. */
export function isTooCoarse(events: readonly (TiedEvent & { readonly time: number | bigint })[]): boolean {
  if (countBlurredEvents(events) >= BLURRED_SHARE * events.length) return events.length > 0;

  const firstEnd = events.find(({ isInvocation }) => !isInvocation);
  const lastStart = events.findLast(({ isInvocation }) => isInvocation);
  if (firstEnd === undefined || lastStart === undefined || lastStart.time !== firstEnd.time) return false;

  const tick = events.filter(({ time }) => time === firstEnd.time);
  const hasOneClient = events.every(({ client }) => client !== undefined && client === firstEnd.client);
  return !hasOneClient && tick.length > events.length / 2;
}

/** Counts the events of the calls that begin and end in one tick, among many others on their key by several clients. */
function countBlurredEvents(events: readonly (TiedEvent & { readonly time: number | bigint })[]): number {
  let count = 0;
  for (const tick of ticksOf(events)) {
    if (tick.length < 2 * MIN_BLURRED_CALLS) continue;
    const begun = new Set(
      tick.filter(({ isInvocation }) => isInvocation).map(({ invocation }) => invocation),
    );
    const whole = tick.filter(({ isInvocation, invocation }) => !isInvocation && begun.has(invocation));
    for (const calls of Map.groupBy(whole, ({ invocation }) => invocation.key).values()) {
      const hasOneClient = calls.every(({ client }) => client !== undefined && client === calls[0]!.client);
      if (calls.length >= MIN_BLURRED_CALLS && !hasOneClient) count += 2 * calls.length;
    }
  }
  return count;
}

export const byTime = (
  a: { readonly time: number | bigint },
  b: { readonly time: number | bigint },
): number => (a.time < b.time ? -1 : a.time > b.time ? 1 : 0);
