/**
 * The state of the links on a host that carries their traffic itself. Each port of a link has a state of its own, which
 * combines the faults on that port with those on the whole link.
 */
import { combineShapes } from './composition.ts';
import type { CutMode, Link, LinkCounters, Shape } from './host.ts';

export interface LinkFaults {
  cutMode: CutMode | undefined;
  shape: Shape | undefined;
}

export interface CountedLink extends LinkFaults {
  offeredBytes: number;
  deliveredBytes: number;
  mangledCount: number;
}

interface Entry<State> {
  readonly state: State;
  /** The faults that name exactly this link or port. */
  readonly own: LinkFaults;
  readonly whole: Entry<State> | undefined;
  readonly ports: Entry<State>[];
}

export const linkKey = ({ from, to, port }: Link): string =>
  `${from}→${to}${port === undefined ? '' : `:${port}`}`;

/** Narrows links to a port, if there is one. */
export const onPort = (links: readonly Link[], port: number | undefined): readonly Link[] =>
  port === undefined ? links : links.map((link) => ({ ...link, port }));

export class LinkTable<State extends CountedLink> {
  readonly #entries = new Map<string, Entry<State>>();
  readonly #create: (link: Link, whole: State | undefined) => State;

  /** For a port, `create` also gets the state of the whole link. */
  constructor(create: (link: Link, whole: State | undefined) => State) {
    this.#create = create;
  }

  get hasFaults(): boolean {
    return this.#entries.values().some(({ own }) => own.cutMode !== undefined || own.shape !== undefined);
  }

  /** The result may be kept: later changes are made in place. */
  get(link: Link): State {
    return this.#entryOf(link).state;
  }

  change(links: readonly Link[], faults: Partial<LinkFaults>): void {
    for (const link of links) {
      const entry = this.#entryOf(link);
      Object.assign(entry.own, faults);
      for (const one of [entry, ...entry.ports]) combineFaults(one);
    }
  }

  counters(links: readonly Link[]): readonly LinkCounters[] {
    return links.map((link) => {
      const entry = this.#entryOf(link);
      const sum = (counter: Exclude<keyof CountedLink, keyof LinkFaults>): number =>
        entry.ports.reduce((total, { state }) => total + state[counter], entry.state[counter]);
      return { offered: sum('offeredBytes'), delivered: sum('deliveredBytes'), mangled: sum('mangledCount') };
    });
  }

  #entryOf(link: Link): Entry<State> {
    return this.#entries.getOrInsertComputed(linkKey(link), () => {
      const whole = link.port === undefined ? undefined : this.#entryOf({ from: link.from, to: link.to });
      const own = { cutMode: undefined, shape: undefined };
      const entry: Entry<State> = { state: this.#create(link, whole?.state), own, whole, ports: [] };
      whole?.ports.push(entry);
      combineFaults(entry);
      return entry;
    });
  }
}

function combineFaults({ state, own, whole }: Entry<CountedLink>): void {
  const { cutMode, shape } = whole?.own ?? {};
  state.cutMode = own.cutMode === 'forget' ? own.cutMode : (cutMode ?? own.cutMode);
  state.shape = shape && own.shape ? combineShapes([shape, own.shape]) : (shape ?? own.shape);
}
