/**
 * What the workload `requests` records, and its reader. A *scenario* is a list of requests, two of which race. A *trial* is one
 * pass through a scenario under a fresh name. The runner records:
 *
 *     scenarios     the names of all scenarios, first
 *     scenario      a `Scenario`
 *     trial         a `Timing`; the key is the fresh name, which is also the key of the trial's requests
 *     trial.ended   `{ isBrief: true }` if a difference was not read again for the whole of `settle`
 *
 * A request's invocation has `{ step, do }`, and its `ok` has a `Reply`, whatever the status.
 */
import type { Json, Op } from '../../history/op.ts';
import { Pairing } from '../pairing.ts';

export const REQUEST = 'request';

export type Step = {
  /** The method and the path, with their placeholders. */
  readonly do: string;
  /** Its number in the list, if a different request has the same `do`, as in GraphQL. */
  readonly number?: number;
  readonly isRead: boolean;
  readonly ok?: readonly number[];
  readonly refused?: readonly number[];
  readonly ignore?: readonly string[];
  /** For a read that may show other trials' data: the earlier step that has read what was there before the race. */
  readonly baseline?: number;
  /** Set on that earlier step, whose reply is not compared. */
  readonly isBaseline?: true;
};

export type Scenario = {
  readonly name: string;
  /** The name that it has beside another scenario with the same methods and paths. */
  readonly longName?: string;
  readonly steps: readonly Step[];
  /** The positions of A and B, which are adjacent. A scenario with a fault has only A, and the first pass through the list has neither. */
  readonly racers: readonly number[];
  /** Whether A and B are the same request. */
  readonly isDuplicate?: boolean;
  /** The names of the fields that the requests send. */
  readonly sentNames: readonly string[];
  readonly fault?: string;
};

/** Orders and offsets number the racers from 0. */
export type Timing =
  | { readonly kind: 'warm-up' }
  /** A *reference*: these racers, one at a time and with pauses. */
  | { readonly kind: 'order'; readonly order: readonly number[] }
  /** B starts `offset` ms after A, or before it if that is negative. */
  | { readonly kind: 'together' | 'ending together' | 'sweep'; readonly offset: number }
  | { readonly kind: 'no pause'; readonly order: readonly number[] }
  /** Racer `first` starts. The service's `nth` reply from another node is held back while the other racer runs, for at most `hold` ms. */
  | { readonly kind: 'inside'; readonly first: number; readonly nth: number; readonly hold: number }
  /** A fault strikes inside A, or in `restart`, long after it. */
  | { readonly kind: 'fault' | 'restart' };

/** A body is under the name of its format. `result` is what a selector in `ok` names. */
export type Content = {
  readonly [part in 'json' | 'xml' | 'text' | 'binary' | 'result' | 'location']?: Json;
};

/** `date` is the client's clock, in ms since 1970. */
export type Reply = Content & { readonly status: number; readonly date: number };

export interface Exchange {
  readonly invocation: Op;
  readonly completion: Op;
  /** Undefined if no reply came. */
  readonly reply: Reply | undefined;
  /** The first exchange of a read that was repeated. */
  readonly first?: Exchange | undefined;
}

export interface Trial {
  readonly name: string;
  readonly timing: Timing;
  /** By step. A step has none if it is not in the order, or if it needs a value that no reply gave. */
  readonly exchanges: readonly (Exchange | undefined)[];
  /** In ns. */
  readonly start: number;
  readonly end: number;
  readonly isBrief: boolean;
  /** Whether a fault became active during it. */
  readonly wasStruck: boolean;
}

type Draft = { -readonly [Field in keyof Trial]: Trial[Field] } & { exchanges: (Exchange | undefined)[] };

export const labelOf = (step: Step): string =>
  step.number === undefined ? step.do : `${step.do} (request ${step.number})`;

export const isConcurrent = ({ timing }: Trial): boolean => !['warm-up', 'order'].includes(timing.kind);

export const orderOf = ({ timing }: Trial): readonly number[] | undefined =>
  timing.kind === 'order' ? timing.order : undefined;

export const statusOf = (exchange: Exchange | undefined): number | 'not sent' | 'no reply' =>
  exchange === undefined ? 'not sent' : (exchange.reply?.status ?? 'no reply');

export const hasSucceeded = (step: Step, exchange: Exchange | undefined): boolean =>
  exchange?.reply !== undefined && (step.ok?.includes(exchange.reply.status) ?? exchange.reply.status < 400);

/** Returns every order of every subset of the racers, shortest first. */
export function ordersOf({ racers }: Pick<Scenario, 'racers'>): readonly (readonly number[])[] {
  return [[], [0], [1], [0, 1], [1, 0]].filter((order) => order.every((racer) => racer < racers.length));
}

/** Collects the trials of one scenario at a time. Throws `MalformedHistoryError`. */
export class TrialReader {
  scenario: Scenario | undefined;
  /** The trials of `scenario` that have ended. */
  trials: Trial[] = [];
  #open: Draft | undefined;
  readonly #pairing = new Pairing();

  /** The trial in progress. */
  get open(): Trial | undefined {
    return this.#open;
  }

  push(op: Op): void {
    const event = this.#pairing.push(op);
    if (event?.kind === 'completed') return this.#addExchange(event.invocation, op);

    const { process, type, f, key = '', value, time } = op;
    // A reader of foreign histories keeps only the keys of clients.
    if (this.#open?.name === '' && f === REQUEST) this.#open = { ...this.#open, name: key };
    if (this.#open !== undefined && type === 'ok' && f.endsWith('.start') && !('skipped' in Object(value)))
      this.#open.wasStruck = true;
    if (process !== 'runner') return;

    if (f === 'scenario') {
      this.scenario = value as Scenario;
      this.trials = [];
      this.#open = undefined;
    }
    if (f === 'trial') {
      const timing = value as Timing;
      this.#open = {
        name: key,
        timing,
        exchanges: [],
        start: time,
        end: time,
        isBrief: false,
        wasStruck: false,
      };
    }
    if (f === 'trial.ended' && this.#open !== undefined) {
      this.trials.push({ ...this.#open, isBrief: Object(value).isBrief === true });
      this.#open = undefined;
    }
  }

  #addExchange(invocation: Op, completion: Op): void {
    const trial = this.#open;
    const { step } = Object(invocation.value) as { readonly step?: number };
    if (trial === undefined || trial.name !== invocation.key || step === undefined) return;

    const earlier = trial.exchanges[step];
    const reply = completion.type === 'ok' ? (completion.value as Reply) : undefined;
    trial.exchanges[step] = { invocation, completion, reply, first: earlier?.first ?? earlier };
    trial.end = completion.time;
  }
}
