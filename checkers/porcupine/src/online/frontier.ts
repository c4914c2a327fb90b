/**
 * The configurations (state plus linearized operations) that are possible at one point in time, without redundant ones.
 * A configuration is redundant if another one *covers* it, that is, allows all the same continuations.
 *
 * A covers B if both have the same state, A used no operation of unknown outcome that B did not use, and they agree on
 * which pending operations are linearized. A may differ by marking an operation `MAYBE_LINEARIZED`, or by having linearized a
 * read-only operation. The states may differ if B used an extra write of unknown outcome that stores B's state, because
 * A can use that write later. See `Lookahead` for further rules.
 */
import { UNKNOWN_CAS, UPDATE } from '../structures/kinds.ts';
import { LINEARIZED, MAYBE_LINEARIZED, PENDING, isSubMultiset, type Configuration } from './configuration.ts';
import type { OnlineOperation } from './operation.ts';
import type { Lookahead } from './lookahead.ts';
import type { UnknownOperations } from './unknown.ts';

export type OpenOperations<S, I> = readonly (OnlineOperation<S, I> | undefined)[];

/** Context for comparing configurations, either at an event or just after it (`sinceEvent` is later than `at`). */
export interface ComparisonContext<S, I> {
  readonly openOperations: OpenOperations<S, I>;
  readonly lookahead: Lookahead<S, I> | undefined;
  readonly at: number;
  readonly sinceEvent: number;
}

export class Frontier<S, I> {
  readonly #comparisonContext: ComparisonContext<S, I>;
  readonly #unknownOperations: UnknownOperations<S>;
  readonly #configurations: Configuration<S>[] = [];

  constructor(moment: ComparisonContext<S, I>, unknownOperations: UnknownOperations<S>) {
    this.#comparisonContext = moment;
    this.#unknownOperations = unknownOperations;
  }

  get configurations(): readonly Configuration<S>[] {
    return this.#configurations;
  }

  get size(): number {
    return this.#configurations.length;
  }

  add(addedConfiguration: Configuration<S>): void {
    const all = this.#configurations;
    for (const existing of all) if (this.#subsumes(existing, addedConfiguration)) return;
    let keptCount = 0;
    for (const existing of all)
      if (!this.#subsumes(addedConfiguration, existing)) all[keptCount++] = existing;
    all.length = keptCount;
    all.push(addedConfiguration);
  }

  #subsumes(a: Configuration<S>, b: Configuration<S>): boolean {
    if (coversConfiguration(this.#comparisonContext, a, b)) return true;
    if (a.state === b.state || b.usedUnknowns.length === 0) return false;
    const writer = this.#unknownOperations.writeClassForState(b.state);
    return (
      writer !== undefined &&
      isSubMultiset(a.usedUnknowns, b.usedUnknowns, writer) &&
      coversSlots(this.#comparisonContext, a, b, ALLOW_NO_EXTRA)
    );
  }
}

/**
 * Settings for comparing two configurations. They say which operations the better configuration may still have to
 * linearize although the other has linearized them: none, only those that keep an unobserved state unobserved, or all
 * that are legal in every state.
 */
const ALLOW_NO_EXTRA = 0;
const ALLOW_EXTRA_UNOBSERVED = 1;
const ALLOW_EXTRA_ALWAYS_LEGAL = 2;

/**
 * Returns whether configuration `a` covers `b`: every continuation that is possible from `b` is also possible from `a`.
 */
export function coversConfiguration<S, I>(
  moment: ComparisonContext<S, I>,
  a: Configuration<S>,
  b: Configuration<S>,
): boolean {
  if (!isSubMultiset(a.usedUnknowns, b.usedUnknowns)) return false;
  if (!b.isDead) return a.state === b.state && coversSlots(moment, a, b, ALLOW_NO_EXTRA);
  const free = moment.lookahead?.subsumesDeadState(a.state, moment.at)
    ? ALLOW_EXTRA_ALWAYS_LEGAL
    : ALLOW_EXTRA_UNOBSERVED;
  if (free === ALLOW_EXTRA_UNOBSERVED && !a.isDead) return false;
  return coversSlots(moment, a, b, free);
}

function coversSlots<S, I>(
  { openOperations, lookahead, at, sinceEvent }: ComparisonContext<S, I>,
  a: Configuration<S>,
  b: Configuration<S>,
  free: number,
): boolean {
  for (let slot = 0; slot < openOperations.length; slot++) {
    const mark = a.slots[slot] ?? PENDING;
    if (mark === (b.slots[slot] ?? PENDING) || mark === MAYBE_LINEARIZED) continue;
    const operation = openOperations[slot];
    const action = operation?.action;
    if (!action) return false;
    if (mark === LINEARIZED) {
      if (action.isPure || lookahead?.doneSubsumesPending(operation, a.slots, at, sinceEvent)) continue;
    } else if (
      free === ALLOW_EXTRA_ALWAYS_LEGAL ? action.isAlwaysLegal : free > 0 && keepsStateUnobserved(action.kind)
    )
      continue;
    return false;
  }
  return true;
}

function keepsStateUnobserved(kind: number): boolean {
  return kind === UPDATE || kind === UNKNOWN_CAS;
}
