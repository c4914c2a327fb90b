/**
 * The possible configurations at one point in time, excluding those that another configuration covers.
 *
 * A configuration covers another with the same state if each open operation is at least as advanced and no more
 * operations of unknown outcome are spent. `EITHER` is as good as both other marks, and a read-only operation is better
 * done than pending. A configuration also covers one whose only advantage is a state reached by spending a write of
 * unknown outcome, because it can spend that write later, when an operation needs the state. See `Outlook` for further
 * rules.
 */
import { ATTEMPT, UPDATE } from '../kinds.ts';
import { DONE, EITHER, PENDING, spendsNoMore, type Configuration } from './configuration.ts';
import type { OnlineOperation } from './operation.ts';
import type { Outlook } from './outlook.ts';
import type { UnknownOperations } from './unknown.ts';

export type Open<S, I> = readonly (OnlineOperation<S, I> | undefined)[];

/** Context for comparing configurations, either at an event or just after it (`since` is later than `at`). */
export interface Moment<S, I> {
  readonly open: Open<S, I>;
  readonly outlook: Outlook<S, I> | undefined;
  readonly at: number;
  readonly since: number;
}

export class Frontier<S, I> {
  readonly #moment: Moment<S, I>;
  readonly #unknown: UnknownOperations<S>;
  readonly #configurations: Configuration<S>[] = [];

  constructor(moment: Moment<S, I>, unknown: UnknownOperations<S>) {
    this.#moment = moment;
    this.#unknown = unknown;
  }

  get configurations(): readonly Configuration<S>[] {
    return this.#configurations;
  }

  get size(): number {
    return this.#configurations.length;
  }

  add(added: Configuration<S>): void {
    const all = this.#configurations;
    for (const known of all) if (this.#covers(known, added)) return;
    let kept = 0;
    for (const known of all) if (!this.#covers(added, known)) all[kept++] = known;
    all.length = kept;
    all.push(added);
  }

  #covers(a: Configuration<S>, b: Configuration<S>): boolean {
    if (isAtLeast(this.#moment, a, b)) return true;
    if (a.state === b.state || b.spent.length === 0) return false;
    const writer = this.#unknown.writerOf(b.state);
    return (
      writer !== undefined &&
      spendsNoMore(a.spent, b.spent, writer) &&
      coversLanes(this.#moment, a, b, NOTHING)
    );
  }
}

/**
 * Values of a setting that says which operations may be pending in the covering configuration although they are done in
 * the covered one.
 */
const NOTHING = 0;
const WHAT_LEAVES_IT_DEAD = 1;
const ANYTHING_TOTAL = 2;

/**
 * Returns whether configuration `a` covers `b`: every continuation that is possible from `b` is also possible from `a`.
 */
export function isAtLeast<S, I>(moment: Moment<S, I>, a: Configuration<S>, b: Configuration<S>): boolean {
  if (!spendsNoMore(a.spent, b.spent)) return false;
  if (!b.isDead) return a.state === b.state && coversLanes(moment, a, b, NOTHING);
  const free = moment.outlook?.isAsGoodAsDead(a.state, moment.at) ? ANYTHING_TOTAL : WHAT_LEAVES_IT_DEAD;
  if (free === WHAT_LEAVES_IT_DEAD && !a.isDead) return false;
  return coversLanes(moment, a, b, free);
}

function coversLanes<S, I>(
  { open, outlook, at, since }: Moment<S, I>,
  a: Configuration<S>,
  b: Configuration<S>,
  free: number,
): boolean {
  for (let lane = 0; lane < open.length; lane++) {
    const mark = a.lanes[lane] ?? PENDING;
    if (mark === (b.lanes[lane] ?? PENDING) || mark === EITHER) continue;
    const operation = open[lane];
    const action = operation?.action;
    if (!action) return false;
    if (mark === DONE) {
      if (action.isPure || outlook?.isBetterDone(operation, a.lanes, at, since)) continue;
    } else if (free === ANYTHING_TOTAL ? action.isTotal : free > 0 && leavesDead(action.kind)) continue;
    return false;
  }
  return true;
}

function leavesDead(kind: number): boolean {
  return kind === UPDATE || kind === ATTEMPT;
}
