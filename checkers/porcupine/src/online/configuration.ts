/**
 * A configuration is one possible situation at a point in the history: the object's state, the pending operations that
 * already took effect, and the operations of unknown outcome that took effect (called *spent*).
 *
 * As in `jit/position.ts`, one configuration represents several. An operation marked `MAYBE_LINEARIZED` may count as linearized
 * or not, because it could have run at a point where it made no difference.
 */
import type { State } from './state-pool.ts';
import type { UnknownClass } from './unknown.ts';

/**
 * Marks that say whether a running operation is linearized: not yet (`PENDING`), yes (`LINEARIZED`), or whichever is needed
 * later (`MAYBE_LINEARIZED`). A configuration stores one mark per concurrent operation.
 */
export const PENDING = 0;
export const LINEARIZED = 1;
export const MAYBE_LINEARIZED = 2;

/** A state that a configuration passed through and the event at which it was entered. Linked newest first. */
export interface VisitedState<S> {
  readonly state: State<S>;
  readonly at: number;
  previous: VisitedState<S> | undefined;
}

/** Immutable, because configurations are shared between points in time. */
export class Configuration<S> {
  readonly slots: readonly number[];
  /**
   * The operations of unknown outcome that took effect, as a sorted list with one entry per operation. Each entry is
   * the operation's class: the group of operations with the same effect.
   */
  readonly usedUnknowns: readonly UnknownClass<S>[];
  readonly path: VisitedState<S>;
  /** True if lookahead (`Outlook`) shows that no remaining operation observes the state. */
  readonly isDead: boolean;

  constructor(
    slots: readonly number[],
    usedUnknowns: readonly UnknownClass<S>[],
    path: VisitedState<S>,
    isDead = false,
  ) {
    this.slots = slots;
    this.usedUnknowns = usedUnknowns;
    this.path = path;
    this.isDead = isDead;
  }

  get state(): State<S> {
    return this.path.state;
  }

  copyWithSlotStatus(slot: number, mark: number): Configuration<S> {
    if ((this.slots[slot] ?? PENDING) === mark) return this;
    const slots = padWithPending(this.slots, slot + 1);
    slots[slot] = mark;
    return new Configuration(slots, this.usedUnknowns, this.path, this.isDead);
  }

  copyWithDeadFlag(isDead: boolean): Configuration<S> {
    return isDead === this.isDead
      ? this
      : new Configuration(this.slots, this.usedUnknowns, this.path, isDead);
  }

  /** Returns whether the configuration was in a state matching `test` at or after event `sinceEvent`. */
  hasVisited(sinceEvent: number, test: (state: State<S>) => boolean): boolean {
    for (let visit: VisitedState<S> | undefined = this.path; visit; visit = visit.previous) {
      if (test(visit.state)) return true;
      if (visit.at < sinceEvent) return false;
    }
    return false;
  }
}

/** Returns a copy of `slots`, padded with `PENDING` to at least `length`. */
export function padWithPending(slots: readonly number[], length: number): number[] {
  const copy = slots.slice();
  while (copy.length < length) copy.push(PENDING);
  return copy;
}

export function addUsedUnknownClass<S>(
  usedUnknowns: readonly UnknownClass<S>[],
  one: UnknownClass<S>,
): readonly UnknownClass<S>[] {
  const at = usedUnknowns.findIndex((other) => other.order > one.order);
  return at < 0 ? [...usedUnknowns, one] : [...usedUnknowns.slice(0, at), one, ...usedUnknowns.slice(at)];
}

export function countClassUses<S>(usedUnknowns: readonly UnknownClass<S>[], one: UnknownClass<S>): number {
  let count = 0;
  for (const other of usedUnknowns) if (other === one) count++;
  return count;
}

/** Returns whether `subset`, plus one `extraClass` if given, is a sub-multiset of `superset`. */
export function isSubMultiset<S>(
  subset: readonly UnknownClass<S>[],
  superset: readonly UnknownClass<S>[],
  extraClass?: UnknownClass<S>,
): boolean {
  const allowance = extraClass ? 1 : 0;
  if (subset.length + allowance > superset.length) return false;
  let skipped = extraClass === undefined;
  let i = 0;
  for (const one of superset) {
    if (!skipped && one === extraClass) skipped = true;
    else if (i < subset.length && subset[i] === one) i++;
  }
  return skipped && i === subset.length;
}
