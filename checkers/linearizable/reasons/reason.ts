/** Why the result of a counterexample's blocked operation is impossible, as data. `harness/judge/explain/objects/` has the words. */
import type { Json } from '../../../history/op.ts';
import type { ObservedOperation } from '../../observed.ts';

export type Reason = {
  /** The kind of violation, such as `stale read`. */
  readonly pattern: string;
  /** The name under which `families.ts` lists the argument. */
  readonly name?: string;
  readonly claims: readonly Claim[];
  /** The blocked operation and those that the claims cite. `end` is null for an unknown outcome. */
  readonly operations: readonly (Omit<ObservedOperation, 'end'> & { readonly end: number | null })[];
};

/** The pattern of a violation that has no more specific one. */
export const GENERAL_PATTERN = 'no order explains it';

/** A claim about many elements lists so many. */
export const FIRST_ELEMENTS = 3;

export type Verb = 'written' | 'appended' | 'added' | 'enqueued' | 'pushed';
export type RemovalOrder = 'fifo' | 'lifo' | 'least' | 'any';

/** Only `by`, `other` and `among` cite operations, by their invocation. `value` is a value or an element of the blocked result. */
interface ClaimFields {
  'no order': object;
  'never written': { value: Json; verb: Verb; otherKey?: string | undefined };
  'other type': { value: Json; written: Json };
  'may be initial': { value: Json };
  'written late': { value: Json; verb: Verb; by: number };
  'write failed': { value: Json; verb: Verb; by: number; isOnly: boolean };
  'returned twice': { by: number };

  // Registers and texts
  overwritten: { value: Json; by: number; when: 'by' | 'at the latest' | 'before' };
  'written earlier': { value: Json; by: number };
  'missing at the end': object;
  'not read again': { node: string | undefined };
  /** `by` saw `seen`, after the `writes` of `value` had completed, unless it was written later than they. */
  superseded: { value: Json; seen: Json; by: number; writes: number | 'earlier' };
  'settled otherwise': { value: Json; seen: Json; by: number; hasTwoWrites: boolean };
  'ruled out': { value: Json; by: number };
  replaced: { value: Json; by: number };
  'replaced twice': { value: Json; by: number; register?: string };
  'two orders': { values: readonly Json[]; among: readonly number[] };
  /** `by` is the first of the value's operations to complete, and `other` the last to begin. */
  lifetime: { value: Json; by: number; other: number };
  'lifetime within': { value: Json; by: number; other: number };
  'was expected': { value: Json; by?: number };
  'unchanged since read': { value: Json; by: number; isText: boolean };
  'read missed': { by: number };
  'built from': { value: Json };
  'unwritten text': { known: string; rest: string };
  'last change': { by: number };
  'last overwrite': { by: number };
  'of register': { value: Json; register: string };
  'own write': { value: Json; register: string; written: Json };
  intermediate: object;
  fractured: { by: number; seen: readonly [string, Json]; missed: readonly [string, Json]; value: Json };

  // Sequences, sets and queues. `first` are the first few of `count` elements.
  'appended less': { value: Json; count: number; appends: number; isBound: boolean };
  'missed append': { by: number };
  delayed: { value?: Json };
  'appended later': { by: number; other: number };
  'other piece': { value: Json; seen: Json; by: number };
  'piece read before': { seen: Json; by: number };
  'same offset': { by: number };
  'higher offset': { by: number };
  'offset read': { by: number };
  'entries before': { count: number; isGap: boolean };
  'no list': object;
  'repeated element': { value: Json; count: number };
  'last update': { by: number };
  'all missing': { first: readonly Json[]; count: number };
  'seen in set': { value: Json; by: number };
  incomparable: { value: Json; seen: Json; by: number };
  'against update': { by: number; other?: number };
  'no order of part': { part: string; among: readonly number[]; count: number };
  'at most once': { by: number };
  'taken before': { value: Json; verb: Verb; by: number; takes: number; puts: number; isBound: boolean };
  'still inside': { verb: Verb; by: number; puts: number; takes: number };
  'all inside': { first: readonly Json[]; count: number };
  ahead: { order: Exclude<RemovalOrder, 'any'>; by: number; puts: number; takes: number };

  // Counters, versions and locks
  'no number': object;
  /** `certain` changes with the `total` had completed, and `open` more may have taken effect. */
  range: { start: number; low: number; high: number; certain: number; total: number; open: number };
  /** From the result of `by`, or else from the initial value. The other changes can move the count by `slack`. */
  bound: { by?: number | undefined; start: number; certain: number; total: number; isOfProof: boolean };
  slack: { slack: number; limit: number; hasOthers: boolean };
  'same count': { by: number };
  'skipped count': { by: number; needed: number; reached: number };
  'earlier counts': { start: number; total: number; unanswered: number; unansweredTotal: number };
  'lost amount': { amount: number };
  'same version': { version: number; by: number };
  'newer version': { version: number; by: number };
  'few updates': { count: number };
  'higher revision': { by: number; created: number };
  'same revision': { by: number; revision: number };
  'key changed': { by: number; key: string; had: number; created: number; revision: number };
  'key missing': { by: number; key: string; created: number; revision: number };
  held: { by: number; lock: 'plain' | 'owned' | 'reentrant' };
  free: { by: number };
  /** The counts include the blocked operation. */
  'lock counts': { acquires: number; releases: number };
  'own lock counts': { acquires: number; releases: number };
  holder: { by: number; of: 'lock' | 'permit' };
  'higher token': { by: number };
  'permits held': { count: number; permits: number };
  'permits back': { count: number; acquired: number };
}

export type Claim<Kind extends keyof ClaimFields = keyof ClaimFields> = {
  [One in Kind]: Readonly<ClaimFields[One]> & { readonly is: One };
}[Kind];

export type Argument = Pick<Reason, 'pattern' | 'claims'>;

export const argument = (pattern: string, ...claims: readonly (Claim | false | undefined)[]): Argument => ({
  pattern,
  claims: claims.filter((claim) => !!claim),
});

/** What an argument is made from. `operations` are those of the violated object, including the failing one. */
export interface Subject {
  readonly failing: ObservedOperation;
  readonly operations: readonly ObservedOperation[];
  /** Undefined if the model's initial state is not a readable value. */
  readonly initialValue: Json | undefined;
  /** Set if the proof ignores most of the object. It names what the proof considers, such as `element 7` of a set. */
  readonly part: string | undefined;
  /** If so, the initial value is known. */
  readonly isFaultlineRun: boolean;
  /** The index after which the runner reads the final state, or Infinity. */
  readonly finalReads: number;
  /** Another key to which the value that the failing operation observed was written. */
  readonly otherKey: string | undefined;
  /** Returns the op index of a crash of the node that acknowledged `write`, if one happened before `failing` ended. */
  crashAfter(write: ObservedOperation): number | undefined;
}
