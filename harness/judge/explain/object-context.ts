/** Context that an explanation may need in addition to the operations on the violated object. */
import type { Json } from '../../../history/op.ts';
import type { ObservedOperation } from './operation.ts';

export interface ObjectContext {
  /** The object's initial value according to its model. Undefined if the initial state is not a readable value. */
  readonly initialValue: Json | undefined;
  /** Set if the proof ignores most of the object. It names what the proof considers, such as `element 7` of a set. */
  readonly part?: string | undefined;
  /** Whether Faultline recorded the history. If so, the initial value is known and no `--init` hint is needed. */
  readonly isFaultlineRun: boolean;
  /** Index of the `final-reads` entry, after which the runner reads the final state. */
  readonly finalReads: number | undefined;
  /** Returns the op index of a crash of the node that acknowledged `write`, if one happened before `read` ended. */
  crashBetween(write: ObservedOperation, read: ObservedOperation): number | undefined;
  /** Returns another key to which `value` was written, if any. */
  otherKeyWithValue(value: Json): string | undefined;
}

/**
 * Input of an explanation: the operation `failingOperation` with the impossible result, and all `operations` on its object,
 * including `failingOperation`.
 */
export interface ViolationInput {
  readonly failingOperation: ObservedOperation;
  readonly operations: readonly ObservedOperation[];
  readonly context: ObjectContext;
}
