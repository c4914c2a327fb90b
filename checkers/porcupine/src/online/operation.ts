/** An operation as tracked by the online checker, from its call until nothing depends on it. */
import type { Action } from './action.ts';
import type { Configuration } from './configuration.ts';
import type { UnknownClass } from './unknown.ts';

export type Status =
  /** Called and not yet resolved. */
  | 'open'
  | 'returned'
  /** The operation may take effect at any time, or never. */
  | 'unknown'
  /** The operation never took effect. */
  | 'failed';

export class OnlineOperation<S, I> {
  readonly id: number;
  readonly input: I;
  /** A slot that no other open operation of the same key shares. */
  readonly lane: number;
  /** Position of the call among the key's events. */
  readonly call: number;
  status: Status = 'open';
  /** Position of the event that resolved the operation. */
  end = Infinity;
  /** The action assumed while the operation was open. */
  readonly asked: Action<S> | undefined;
  /** The action as currently known. */
  action: Action<S> | undefined;
  /** The operation's class, if its outcome is unknown and it may change the state. */
  unknown: UnknownClass<S> | undefined;
  /**
   * Some of the search configurations just before the call, from which a replay can start. Kept only while the
   * operation is open.
   */
  before: readonly Configuration<S>[];

  constructor(
    id: number,
    input: I,
    lane: number,
    call: number,
    asked: Action<S> | undefined,
    before: readonly Configuration<S>[],
  ) {
    this.id = id;
    this.input = input;
    this.lane = lane;
    this.call = call;
    this.asked = asked;
    this.action = asked;
    this.before = before;
  }
}

/** A call, a return, or notice of an unknown outcome or a failure. `kind` reflects the status at that time. */
export interface OnlineEvent<S, I> {
  readonly kind: 'call' | 'return' | 'unknown' | 'fail';
  readonly operation: OnlineOperation<S, I>;
}
