/**
 * What the workload `requests` records, and its reader. A *scenario* is a list of requests, some of which race. A *trial* is one
 * pass through a scenario under a fresh name. The runner records:
 *
 *     scenarios        the names of all scenarios; first, and again if the first passes add pairs
 *     scenario.kinds   their kinds
 *     pairs.omitted    an `OmittedPairs`
 *     list.failed      an `Obstacle`, if the list does not work in its own order
 *     restart          before each trial of a new process
 *     restart.failed   an `Obstacle`, if the service did not come back for a trial of a new process
 *     scenario         a `Scenario`, before its first trial, and again if its short form or one of its steps changes
 *     trial            a `TrialNote`; the key is the fresh name, which is also the key of the trial's requests
 *     trial.ended      `{ isBrief: true }` if a difference was not read again for the whole of `settle`
 *
 * A request's invocation has a `Sent`, and its `ok` has a `Reply`, whatever the status. Kinds, positions and rounds are
 * optional: without them, all trials of a scenario follow it at once.
 */
import type { Json, Op } from '../../history/op.ts';
import { Pairing } from '../pairing.ts';
import type { Names } from './names.ts';

export const REQUEST = 'request';

/**
 * - `pair`: two writes, or the two requests of a `race`.
 * - `reads`: a read with its duplicate, or with a write.
 * - `actors`: a write, and the same write of a second pass to the same target.
 * - `users`: two passes through the list, which send each step together.
 * - `start`: the same, as the first requests of a new process.
 * - `burst`: many copies of one write.
 * - `fault`: one write that a fault strikes.
 */
export type ScenarioKind = 'pair' | 'reads' | 'actors' | 'users' | 'start' | 'burst' | 'fault';

/** The names of the pairs that are not tried. */
export type OmittedPairs = {
  /** No read shows that their requests interact. */
  readonly unrelated: readonly string[];
  /** They interact, but would make the run too long. */
  readonly related: readonly string[];
};

export type Step = {
  /** The method and the path, with their placeholders. */
  readonly do: string;
  /** Its number in the list, if a different request has the same `do`, as in GraphQL. */
  readonly number?: number;
  /** Its index among the requests of the list. */
  readonly request?: number;
  /** Set on a read that the list does not have at this place. It takes no values. */
  readonly isExtra?: true;
  readonly isRead: boolean;
  /** Set if the second actor sends it. */
  readonly isSecond?: true;
  /** Set if the request has no value of its trial, so that every trial sends the same. */
  readonly isConstant?: true;
  /** Set on a write that the list's own order refuses, because an earlier write excludes it. */
  readonly hasRival?: true;
  /** For two users: set if a later step needs a value that the request takes from its reply. */
  readonly takes?: true;
  /** The paths in the reply from which the request's `take` gets an ID that is no credential, such as `json.orderId`. */
  readonly takenIds?: readonly string[];
  /** Those from which it gets a credential. */
  readonly takenSecrets?: readonly string[];
  /** For a racer: the paths in its reply that have measured durations, with their places among the numbers of the value (`durations.ts`). */
  readonly durations?: { readonly [path: string]: readonly number[] };
  /** The paths in its reply whose numbers count time up or down, such as `json.expires_in`. */
  readonly clocks?: readonly string[];
  /** Those that count down from a write, with the ms that one unit stands for. They are compared as the time at which they end. */
  readonly countdowns?: { readonly [path: string]: number };
  /** For a read after a burst: the paths that depend on how fast the copies follow each other. */
  readonly paced?: readonly string[];
  readonly ok?: readonly number[];
  readonly refused?: readonly number[];
  readonly ignore?: readonly string[];
  /** For a read that may show other trials' data: the earlier step that has read what was there before the race. */
  readonly baseline?: number;
  /** Set on that earlier step, whose reply is not compared. */
  readonly isBaseline?: true;
  /** Set if short trials leave this step out. */
  readonly isOptional?: true;
};

/** In the name of a scenario, precedes the IDs that two actors share, if they differ in the others. */
export const SHARING = ' with the same ';

export type Scenario = {
  readonly name: string;
  /** The name that it has beside another scenario with the same methods and paths. */
  readonly longName?: string;
  readonly kind?: ScenarioKind;
  /** Its index in the note `scenarios`. The first passes through the list have none. */
  readonly position?: number;
  readonly steps: readonly Step[];
  /** The positions of A and B, which are adjacent. A fault and a burst have only A. Two users and the first passes have neither. */
  readonly racers: readonly number[];
  /** Whether A and B are the same request. */
  readonly isDuplicate?: boolean;
  /** The names of the fields that the requests send. */
  readonly sentNames: readonly string[];
  readonly fault?: string;
  /** How many copies of A a burst has. */
  readonly copies?: number;
  /** For two actors: the placeholders for which B has the values of A. */
  readonly target?: readonly string[];
  /** For two actors: the IDs in the body that are the target of no scenario, such as `{room} or {desk}`. */
  readonly untried?: string;
  /** Set if the service goes on working after its reply to a racing write. */
  readonly hasBackgroundWork?: true;
  /** Set if the plan says for how long a read may be late. */
  readonly hasSettle?: true;
  /** The differing trials for whose confirmation the short form has been narrowed. They count only for that form. */
  readonly narrowedFor?: readonly string[];
  /** Set while the check looks for what differs apart from server errors. It is not recorded. */
  readonly forgivesErrors?: true;
};

/** Orders and offsets number the racers from 0. */
export type Timing =
  /** A sequential trial from which nothing is learnt. */
  | { readonly kind: 'warm-up'; readonly order?: readonly number[] }
  /** A *reference*: these racers, one at a time and with pauses. */
  | { readonly kind: 'order'; readonly order: readonly number[] }
  /** B starts `offset` ms after A, or before it if that is negative. Between two users, the offset is a share of each step's duration. */
  | { readonly kind: 'together' | 'ending together' | 'sweep'; readonly offset: number }
  | { readonly kind: 'no pause'; readonly order: readonly number[] }
  /** Racer `first` starts. The service's `nth` reply from another node is held back while the other racer runs, for at most `hold` ms. */
  | { readonly kind: 'inside'; readonly first: number; readonly nth: number; readonly hold: number }
  /** A fault strikes inside A, or in `restart`, long after it. */
  | { readonly kind: 'fault' | 'restart' };

export type TrialNote = Timing & {
  readonly position?: number;
  readonly round?: number;
  readonly isShort?: true;
  readonly isCold?: true;
  /** The fresh name of user B. */
  readonly partner?: string;
  /** That of the second actor. */
  readonly actor?: string;
};

export type Sent = {
  readonly step: number;
  readonly do: string;
  /** `do` with the trial's values, if it has any. Credentials keep their placeholders, and long values are cut. */
  readonly line?: string;
  /** `A` or `B` for a racer or a user, and `A` for each copy of a burst. */
  readonly label?: 'A' | 'B';
};

/** A body is under the name of its format. `result` is what a selector in `ok` names. */
export type Content = {
  readonly [part in 'json' | 'xml' | 'text' | 'binary' | 'result' | 'location']?: Json;
};

export type Reply = Content & {
  readonly status: number;
  /** The client's clock, in ms since 1970. */
  readonly date: number;
  /** Why the body is missing, if it could not be decoded. */
  readonly undecoded?: string;
  /** For two users: the credentials and IDs that the request took, as far as they may be stored. */
  readonly taken?: { readonly [name: string]: string };
};

export interface Exchange {
  readonly invocation: Op;
  readonly completion: Op;
  /** Undefined if no reply came. */
  readonly reply: Reply | undefined;
  /** The first exchange of a read that was repeated. */
  readonly first?: Exchange | undefined;
  readonly repetitions: number;
}

export interface Pass extends Names {
  /** By step. A step has none if it is not in the order, or if it needs a value that no reply gave. */
  readonly exchanges: readonly (Exchange | undefined)[];
}

export interface Trial extends Pass {
  readonly timing: Timing;
  /** Undefined in a scenario that does not run in rounds. */
  readonly round: number | undefined;
  /** Whether it leaves out the optional steps. */
  readonly isShort: boolean;
  /** Whether the service was restarted for it. */
  readonly isCold: boolean;
  /** The pass of user B. The trial's own is that of user A. */
  readonly partner: Pass | undefined;
  /** Every copy of a burst. `exchanges` has the one that ended last. */
  readonly copies: readonly Exchange[];
  /** If the trial before it belongs to another scenario, the name of that. */
  readonly follows: string | undefined;
  /** In ns. */
  readonly start: number;
  readonly end: number;
  readonly isBrief: boolean;
  /** Whether a fault became active during it. */
  readonly wasStruck: boolean;
}

export interface ScenarioRecord {
  readonly scenario: Scenario;
  /** The trials that have ended. */
  readonly trials: readonly Trial[];
}

type PassDraft = {
  name: string;
  otherName?: string | undefined;
  readonly exchanges: (Exchange | undefined)[];
};
type Draft = { -readonly [Name in keyof Trial]: Trial[Name] } & PassDraft & {
    readonly partner: PassDraft | undefined;
    readonly copies: Exchange[];
  };
type RecordDraft = { scenario: Scenario; readonly trials: Trial[] };

export const kindOf = ({ kind, fault }: Pick<Scenario, 'kind' | 'fault'>): ScenarioKind =>
  kind ?? (fault === undefined ? 'pair' : 'fault');

export const hasTwoUsers = ({ kind }: Pick<Scenario, 'kind'>): boolean =>
  kind === 'users' || kind === 'start';

/** These kinds begin after the usual rounds of the pairs of writes. */
export const isExtraKind = (kind: ScenarioKind): boolean => kind !== 'pair' && kind !== 'fault';

export const labelOf = (step: Step): string =>
  step.number === undefined ? step.do : `${step.do} (request ${step.number})`;

export const isConcurrent = ({ timing }: Trial): boolean => !['warm-up', 'order'].includes(timing.kind);

export const orderOf = ({ timing }: Trial): readonly number[] | undefined =>
  timing.kind === 'order' ? timing.order : undefined;

export type Status = number | 'not sent' | 'no reply';

export const statusOf = (exchange: Exchange | undefined): Status =>
  exchange === undefined ? 'not sent' : (exchange.reply?.status ?? 'no reply');

export const hasSucceeded = (step: Step, exchange: Exchange | undefined): boolean =>
  exchange?.reply !== undefined && (step.ok?.includes(exchange.reply.status) ?? exchange.reply.status < 400);

/** Returns whether the plan lists the status in `ok` or `refused`. */
export const isListedStatus = ({ ok = [], refused = [] }: Step, status: Status): boolean =>
  [...ok, ...refused].includes(Number(status));

/** Returns undefined without a reply, and for a status of 400 or more, whose body only words the status. */
export function contentOf({ ok }: Step, exchange: Exchange | undefined): Content | undefined {
  const reply = exchange?.reply;
  if (reply === undefined || (reply.status >= 400 && !ok?.includes(reply.status))) return undefined;
  const { status: _status, date: _date, undecoded: _undecoded, taken: _taken, ...content } = reply;
  return content;
}

/** Returns the exchanges of all steps, users and copies. */
export const allExchangesOf = ({ exchanges, partner, copies }: Trial): readonly Exchange[] =>
  [...new Set([...exchanges, ...(partner?.exchanges ?? []), ...copies])].filter((one) => one !== undefined);

/** Returns for how long a read of the trial was repeated at most, in ns. */
export const lagOf = (trial: Trial): number =>
  Math.max(
    0,
    ...allExchangesOf(trial).map((one) => one.completion.time - (one.first ?? one).completion.time),
  );

export const exchangesAt = (trial: Trial, step: number): readonly Exchange[] =>
  allExchangesOf(trial).filter(({ invocation }) => (invocation.value as Sent).step === step);

/** Returns whether a step has got a server error that it got in none of the `earlier` trials. */
export function hasNewError({ exchanges }: Trial, earlier: readonly Trial[]): boolean {
  return exchanges.some((exchange, step) => {
    const status = statusOf(exchange);
    return Number(status) >= 500 && earlier.every((trial) => statusOf(trial.exchanges[step]) !== status);
  });
}

/** Returns the server error that a racer, a copy or a user of a concurrent trial has got, if neither the plan nor an order explains it. */
export function raceErrorOf({ scenario, trials }: ScenarioRecord, trial: Trial): number | undefined {
  const isRaceError = (exchange: Exchange): boolean => {
    const { step, label } = exchange.invocation.value as Sent;
    const status = Number(statusOf(exchange));
    return (
      status >= 500 &&
      status !== 503 &&
      label !== undefined &&
      !scenario.steps[step]!.refused?.includes(status) &&
      trials.every((one) => isConcurrent(one) || !exchangesAt(one, step).map(statusOf).includes(status))
    );
  };
  return isConcurrent(trial) && !trial.wasStruck
    ? allExchangesOf(trial).find(isRaceError)?.reply!.status
    : undefined;
}

export function haveOverlapped(a: Exchange | undefined, b: Exchange | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  return a.invocation.index < b.completion.index && b.invocation.index < a.completion.index;
}

/** Returns every order of every subset of the racers, shortest first. A burst has only its copies in turn. */
export function ordersOf({ racers, copies }: Scenario): readonly (readonly number[])[] {
  if (copies !== undefined) return [[0]];
  return [[], [0], [1], [0, 1], [1, 0]].filter((order) => order.every((racer) => racer < racers.length));
}

/** Returns the orders that have every racer. */
export const completeOrdersOf = (scenario: Scenario): readonly (readonly number[])[] =>
  ordersOf(scenario).filter((order) => order.length === scenario.racers.length);

export const repeatsOf = (order: readonly number[], trials: readonly Trial[]): readonly Trial[] =>
  trials.filter((trial) => orderOf(trial)?.join() === order.join());

/** Collects the trials of all scenarios. Throws `MalformedHistoryError`. */
export class TrialReader {
  readonly #pairing = new Pairing();
  readonly #records = new Map<number, RecordDraft>();
  #firstPasses: RecordDraft | undefined;
  #current: RecordDraft | undefined;
  #previous: RecordDraft | undefined;
  #open: Draft | undefined;

  /** The scenarios that have begun, by their positions. */
  get records(): ReadonlyMap<number, ScenarioRecord> {
    return this.#records;
  }

  get firstPasses(): ScenarioRecord | undefined {
    return this.#firstPasses;
  }

  /** The trial in progress. */
  get open(): Trial | undefined {
    return this.#open;
  }

  /** Returns whether the latest trial belongs to this scenario. */
  isLatest(record: ScenarioRecord): boolean {
    return record === this.#previous;
  }

  push(op: Op): void {
    const event = this.#pairing.push(op);
    if (event?.kind === 'completed') return this.#addExchange(event.invocation, op);

    const { process, type, f, key = '', value } = op;
    // A reader of foreign histories keeps only the keys of clients.
    if (this.#open?.name === '' && f === REQUEST) this.#open.name = key;
    if (this.#open !== undefined && type === 'ok' && f.endsWith('.start') && !('skipped' in Object(value)))
      this.#open.wasStruck = true;
    if (process !== 'runner') return;

    if (f === 'scenario') this.#begin(value as Scenario);
    if (f === 'trial') this.#openTrial(op);
    if (f === 'trial.ended' && this.#open !== undefined) {
      this.#current?.trials.push({ ...this.#open, isBrief: Object(value).isBrief === true });
      this.#open = undefined;
    }
  }

  #begin(scenario: Scenario): void {
    this.#open = undefined;
    if (scenario.position === undefined && scenario.racers.length === 0) {
      this.#current = this.#firstPasses = Object.assign(this.#firstPasses ?? { trials: [] }, { scenario });
      return;
    }

    const position = scenario.position ?? this.#records.size;
    this.#current = Object.assign(this.#records.getOrInsert(position, { scenario, trials: [] }), {
      scenario,
    });
  }

  #openTrial({ key = '', value, time }: Op): void {
    const {
      position,
      round,
      isShort = false,
      isCold = false,
      partner,
      actor,
      ...timing
    } = Object(value) as TrialNote;
    if (position !== undefined) this.#current = this.#records.get(position);

    this.#open = {
      name: key,
      otherName: partner ?? actor,
      timing,
      round,
      isShort,
      isCold,
      exchanges: [],
      partner: partner === undefined ? undefined : { name: partner, otherName: key, exchanges: [] },
      copies: [],
      follows: this.#previous === this.#current ? undefined : this.#previous?.scenario.name,
      start: time,
      end: time,
      isBrief: false,
      wasStruck: false,
    };
    this.#previous = this.#current;
  }

  #addExchange(invocation: Op, completion: Op): void {
    const trial = this.#open;
    const { step, label } = Object(invocation.value) as Partial<Sent>;
    if (trial === undefined || trial.name !== invocation.key || step === undefined) return;

    const { exchanges } = (label === 'B' && trial.partner) || trial;
    const isCopy = label !== undefined && this.#current?.scenario.copies !== undefined;
    const earlier = isCopy ? undefined : exchanges[step];
    const reply = completion.type === 'ok' ? (completion.value as Reply) : undefined;
    exchanges[step] = {
      invocation,
      completion,
      reply,
      first: earlier?.first ?? earlier,
      repetitions: earlier === undefined ? 0 : earlier.repetitions + 1,
    };
    if (isCopy) trial.copies.push(exchanges[step]);
    trial.end = completion.time;
  }
}
