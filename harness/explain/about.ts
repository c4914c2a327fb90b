/** What an explanation may need to know besides the operations on the object that broke. */
import type { Json } from '../../history/op.ts';
import type { Act } from './act.ts';

export interface About {
  /** What the object held at first, as its model says it; undefined where that is no value that is read back. */
  readonly initial: Json | undefined;
  /** Our own runs know what their systems start with, so that needs no hint. */
  readonly isOurs: boolean;
  /** Index of the mark behind which the runner reads what everything led to. */
  readonly finalReads: number | undefined;
  /** Returns the op index of a crash of the node that acknowledged `write`, if one happened before `read` ended. */
  crashBetween(write: Act, read: Act): number | undefined;
  /** A key to which a value was written, other than that of the violation. */
  elsewhere(value: Json): string | undefined;
}

/** Why the answer of `last` can't be right, by all `acts` on its object, `last` among them. */
export interface Subject {
  readonly last: Act;
  readonly acts: readonly Act[];
  readonly about: About;
}
