/** An operation as tracked by the online checker, from its call until nothing depends on it. */
import type { Action } from './action.ts';
import type { Configuration } from './configuration.ts';
import type { UnknownClass } from './unknown.ts';

export type Status =
  /** Called, with no return, failure or unknown outcome reported yet. */
  | 'open'
  | 'returned'
  /** The operation may take effect at any time, or never. */
  | 'unknown'
  /** The operation never took effect. */
  | 'failed';

export class OnlineOperation<S, I> {
  readonly id: number;
  readonly input: I;
  /** A slot number that no other pending operation on the same key shares. */
  readonly slot: number;
  /** Position of the call among the key's events. */
  readonly call: number;
  status: Status = 'open';
  /** Position of the event that reported the operation's return, failure or unknown outcome. */
  end = Infinity;
  /** The effect that was assumed before the operation's result was known. */
  readonly assumedEffect: Action<S> | undefined;
  /** The operation's effect as currently known, or undefined if the operation imposes no constraint. */
  action: Action<S> | undefined;
  /** The group of operations with the same effect. Set if the outcome is unknown and the state may change. */
  unknownClass: UnknownClass<S> | undefined;
  /**
   * Some of the search configurations just before the call, from which a replay can start. Kept only while the
   * operation is pending.
   */
  configurationsBeforeCall: readonly Configuration<S>[];

  constructor(
    id: number,
    input: I,
    slot: number,
    call: number,
    assumedEffect: Action<S> | undefined,
    configurationsBeforeCall: readonly Configuration<S>[],
  ) {
    this.id = id;
    this.input = input;
    this.slot = slot;
    this.call = call;
    this.assumedEffect = assumedEffect;
    this.action = assumedEffect;
    this.configurationsBeforeCall = configurationsBeforeCall;
  }
}

/** A call, a return, or notice of an unknown outcome or a failure. `kind` reflects the status at that time. */
export interface OnlineEvent<S, I> {
  readonly kind: 'call' | 'return' | 'unknown' | 'fail';
  readonly operation: OnlineOperation<S, I>;
}
