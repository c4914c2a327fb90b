/** What the parts of the harness tell the narrator about a violation. Times are in ns, and positions are op indices. */
import type { CitedObservation } from '../../../checkers/invariants/status/observation.ts';
import type { StackFrame } from '../../../checkers/run/crashes/stack-frames.ts';
import type { Fault } from '../../../checkers/run/faults.ts';
import type { Outage } from '../../../checkers/run/outages/report.ts';
import type { Waited } from '../../../checkers/run/waited.ts';
import type { Json, Op } from '../../../history/op.ts';
import type { Explanation } from '../../store/verdict.ts';
import type { ViolationText } from '../explain/phrases.ts';
import type { Interruption } from '../explain/service/interruptions.ts';

export interface Facts {
  /** The proof, in the words of its explainer. */
  readonly finding: ViolationText & Pick<Explanation, 'figure' | 'context'>;
  readonly period: ProofPeriod;
  /** Absent if the finding itself says which fault led to it. */
  readonly scene?: Scene | undefined;
  readonly events?: readonly Fact[];
  /** False if the system is known to be no external program. */
  readonly isProgram?: boolean | undefined;
  /** Leaves room for a place in the code, which only another run can find. */
  readonly awaitsCode?: boolean;
}

/** From the first invocation that a proof cites to the response that revealed the violation. */
export interface ProofPeriod {
  readonly from: number;
  readonly endTime: number;
}

/** The faults of a run, and the part of its history that a proof covers. */
export interface Scene {
  readonly faults: readonly Fault[];
  /** The invocation of the proof's earliest operation. */
  readonly from: number;
  /** The op that revealed the violation, or Infinity if only the end of the run did. */
  readonly until: number;
  /** The last op before the damage, such as the acknowledgement of a lost write, if that is known. */
  readonly onset?: number | undefined;
  /** The nodes that answered the proof's operations. */
  readonly nodes: readonly string[];
  /** The node that gave the impossible answer, if a single answer is to blame. */
  readonly answeredBy?: string | undefined;
  /** The node whose status revealed the violation. A line can be read after the node has stopped. */
  readonly reportedBy?: string;
  /** The faults that are known to have a part in the finding, by the index of their start. */
  readonly involved?: readonly number[];
}

export type LogQuote = NonNullable<Explanation['logs']>[number];

/** The call on files in which a fault killed a simulated node. `point` says how far the call had come. */
export interface Kill {
  readonly node: string;
  readonly time: number;
  readonly point: string;
  readonly place: string;
}

export interface Leader {
  readonly node: string;
  readonly term: number;
}

/** For `arrived`, `lateFor` is set if the last read of the node had by then begun or ended. */
export type Journey =
  | { readonly fate: 'never sent' }
  | {
      readonly fate: 'arrived';
      readonly sender: string;
      readonly time: number;
      readonly lateFor?: readonly ['began' | 'ended', number];
    }
  | {
      readonly fate: 'lost' | 'down' | 'cut';
      readonly senders: readonly string[];
      readonly time: number;
      readonly tries: number;
    };

/** A node's read or write of a key in one of Maelstrom's services. */
export interface Access {
  readonly node: string;
  readonly service: string;
  readonly key: Json;
  readonly time: number;
  /** Undefined for a read without a response. */
  value: Json | undefined;
}

/** What a node reported in the second half of an outage, when it had had time to notice the faults. */
export interface RoleReport {
  readonly roles: Set<string>;
  answers: number;
  leading: number;
  term: number | undefined;
}

interface FactFields {
  answer: NonNullable<Explanation['answer']>;
  /** The lines that are new at the time, the most telling first. */
  logs: { lines: readonly LogQuote[] };
  kill: Kill;
  'two leaders': { time: number; role: string; stale: Leader; current: Leader };
  /** `lines` are the last of the `lineCount` that the node printed meanwhile. */
  'status change': {
    node: string;
    between: readonly [number, number] | undefined;
    changes: string;
    lines: readonly string[];
    lineCount: number;
  };
  'last status': Omit<CitedObservation, 'incarnation'>;
  /** `faults` may have had a part in it. `errors` counts the writes that ended with each. A system without roles has no `reports`. */
  outage: {
    outage: Outage;
    lasting: readonly Fault[];
    faults: readonly Fault[];
    errors: ReadonlyMap<string, number>;
    reports?: ReadonlyMap<string, RoleReport>;
    elections?: number;
    won?: number;
  };
  /** `among` is set if the violation does not cite the operation, and counts the resent ones on its object. */
  resent: { invocation: Op; completion: Op; among?: number };
  /** `among` is set if the request may be unrelated, and counts the interrupted ones. */
  interrupted: Interruption & { among?: number };
  /** The fault of a trial of requests. `moment` says how far request A had come. */
  strike: { fault: string; moment: string | undefined; time: number };
  /** What followed a race. `lasted` is in ms. `suspect` is the pair of the trial before the first failure. */
  aftermath: { time: number; lasted: number; hasDamaged: boolean; suspect: string | undefined };
  /** What became of a lost element on its way to `nodes`. Only the first element's must be told. */
  delivery: { element: Json; nodes: readonly string[]; isFirst: boolean; journey: Journey };
  /** A node of a counter wrote to a service what it had derived from an outdated `read`. `further` more such writes are not told. */
  'lost update': { read: Access; write: Access; replaced: Access; isFirst: boolean; further: number };
  'always throws': { f: string; attempts: number; thrown: number; error: string; place: string };
  exception: { stack: readonly StackFrame[] };
  /** `further` says what else each node ran for the operation. */
  served: {
    op: number;
    f: string;
    node: string;
    verb: 'refused' | 'handled' | 'answered';
    place: string;
    further: readonly string[];
    refusedBy: readonly string[];
  };
  'lost call': { op: number; f: string; name: string; src: string; dest: string; fate: string };
  /** The lines of the source that send each request. */
  origins: { byName: ReadonlyMap<string, readonly string[]> };
  'broke invariant': { node: string; ran: string; changed: readonly string[] };
  /** What is missing may only be late. */
  waited: Waited;
  /** An add that was kept overlapped the lost one, in a run without faults. */
  overlap: object;
  /** Every read of a set that has lost many elements was empty. */
  'empty reads': { count: number };
  /** A `value` that nobody wrote differs only in its type from one that was `written`. */
  'other type': { value: Json; written: Json };
  /** A system that has not recovered may still wait on connections that a partition left silent. */
  forgotten: object;
  /** The value that was read first may have been there from the start. */
  'initial value': { value: Json; init: 'flag' | 'option' };
  /** A stricter rule than the broken one would have failed too. */
  hint: { text: string };
  'plan warning': { text: string };
}

export type Fact<Kind extends keyof FactFields = keyof FactFields> = {
  [One in Kind]: Readonly<FactFields[One]> & { readonly kind: One };
}[Kind];

/** If a story has too many sentences, those of the highest rank are left out. */
export const RANKS = { always: 0, proof: 1, evidence: 2, useful: 3, background: 4, spare: 5 } as const;

export interface Sentence {
  readonly topic: NonNullable<Explanation['topics']>[number];
  readonly rank: number;
  readonly text: string;
  /** When it happened. Such sentences are told in that order. */
  readonly time?: number;
  /** Orders the faults of one instant, or of a history without times. */
  readonly index?: number;
  /** How many faults and steps it tells. */
  readonly faultCount?: number;
}

/** For violations that only the end of a run reveals. */
export const WHOLE_RUN: ProofPeriod = { from: 0, endTime: Infinity };

/** Returns the period of some operations. An operation that never completed counts until its invocation. */
export function periodOf(
  operations: readonly { readonly invoked?: number; readonly completed?: number | null | undefined }[],
): ProofPeriod {
  if (operations.length === 0) return WHOLE_RUN;
  return {
    from: operations.reduce((first, { invoked = 0 }) => Math.min(first, invoked), Infinity),
    endTime: operations.reduce((last, { invoked = 0, completed }) => Math.max(last, completed ?? invoked), 0),
  };
}

/** `operations` are those of a proof, each from its invocation to its last op. A loss comes after all but the last of them. */
export function sceneOf(
  faults: readonly Fault[],
  operations: readonly {
    readonly from: number;
    readonly until: number;
    readonly node?: string | null | undefined;
  }[],
  isLoss: boolean,
): Scene {
  const ends = operations.map(({ until }) => until).sort((a, b) => a - b);
  return {
    faults,
    from: operations.reduce((first, { from }) => Math.min(first, from), ends[0] ?? 0),
    until: ends.at(-1) ?? Infinity,
    onset: isLoss ? ends.findLast((end) => end < ends.at(-1)!) : undefined,
    nodes: operations.flatMap(({ node }) => node ?? []),
  };
}
