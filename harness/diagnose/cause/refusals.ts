/**
 * The rules that refuse a proof. A false explanation is worse than none, and almost any change to a run can remove a
 * failure by chance, because it shifts the rest of the schedule. Each rule below excludes one way to be misled.
 *
 * The functions are pure. `swap.ts`, `race.ts` and `timing.ts` make the runs and collect the facts. Each function returns the
 * reason to refuse, or undefined if it has none.
 */
import type { Operation, SharedObject } from '../../../tracer/index.ts';
import type { Proof } from '../../store/cause.ts';
import type { FindingOutcome } from '../recording/recording.ts';
import { conflictOf, isBy, uses } from './operations.ts';

export type Refusal =
  // Every proof compares several schedules with and without a change.
  | 'a run did not reach its end'
  | 'too few schedules fail'
  | 'too many schedules fail after the change'
  // A race.
  | 'the failure stays after the first pause'
  | 'no operation of another thread decides'
  | 'the failing order does not repeat'
  | 'the operations belong to one thread'
  | 'the operations do not use the suspected object'
  | 'a third thread comes between the operations'
  | 'the order only shifts a timer'
  | 'the failure needs only time to pass'
  | 'a later pause removes the failure too'
  | 'one operation is the expiry of a timer'
  | 'both operations are in libraries'
  | 'the order only selects the failing test'
  // Timing.
  | 'the failure stays with a longer timer'
  | 'no single delay causes the failure'
  | 'a longer timer only changes the failure';

/** The outcomes of several schedules. */
export interface Tally extends Readonly<Record<FindingOutcome, number>> {
  /** Whether the tracer could not finish a run. Such a run lacks the failure, and would look like a cure. */
  readonly hasUnknown: boolean;
  /** The signatures of the recording's other findings, once for each run that shows them. */
  readonly others: readonly string[];
}

/** The operation that comes first in the failing run, and the one that it has overtaken. */
export type Pair = readonly [early: Operation, late: Operation];

/**
 * Judges the schedules without the change, of which at least `needed` must fail. `runs` may be more than the tally has so far,
 * and there is then a reason only if the remaining runs cannot remove it.
 */
export function refuseOriginal(tally: Tally, runs: number, needed: number): Refusal | undefined {
  if (tally.hasUnknown) return 'a run did not reach its end';
  return runs - tally.passed - tally.undecided < needed ? 'too few schedules fail' : undefined;
}

/** Judges the schedules with the change, of which at least `needed` fewer must fail. */
export function refuseChanged(changed: Tally, original: Tally, needed: number): Refusal | undefined {
  if (changed.hasUnknown) return 'a run did not reach its end';
  return original.failed - changed.failed < needed ? 'too many schedules fail after the change' : undefined;
}

/** Another finding shares the cause only if the change removes it as clearly as this one. */
export function proofOf(original: Tally, changed: Tally, needed: number): Proof {
  const count = ({ others }: Tally, signature: string): number =>
    others.filter((one) => one === signature).length;
  const alsoRemoves = [...new Set(original.others)].filter(
    (signature) => count(original, signature) - count(changed, signature) >= needed,
  );
  return {
    runs: original.failed + original.passed + original.undecided,
    failed: original.failed,
    failedWithChange: changed.failed,
    failedOtherwise: changed.undecided,
    ...(alsoRemoves.length > 0 && { alsoRemoves }),
  };
}

export interface PairFacts {
  readonly pair: Pair;
  /** The operations of the failing order. The late one is missing if the run ended before it. */
  readonly log: readonly Operation[];
  /** The descriptor or path that led the search here, if one did. */
  readonly suspected: SharedObject | undefined;
  /** The time at which the early operation is next. */
  readonly time: number;
  /** The earliest deadline of a timer whose lengthening removes the failure, if there is one. */
  readonly timerExpiry: number | undefined;
}

/** Judges two operations before their orders are compared. */
export function refusePair({ pair, log, suspected, time, timerExpiry }: PairFacts): Refusal | undefined {
  const [early, late] = pair;
  const sharesObject = conflictOf(early, late) !== undefined;
  if (suspected !== undefined && !pair.every(uses(suspected)))
    return 'the operations do not use the suspected object';
  // Goroutine A blocks, which lets C run, and C changes what B reads next. The race is between C and B, and A only made room.
  const isThirdSide = (other: Operation): boolean =>
    !isBy(early.actor)(other) && !isBy(late.actor)(other) && conflictOf(other, late) !== undefined;
  const between = log.slice(log.indexOf(early), Math.max(0, log.indexOf(late)));
  if (!sharesObject && between.some(isThirdSide)) return 'a third thread comes between the operations';
  // If a timeout is too short, pausing any thread decides when it starts or how much of it is left. Only a thread that wakes
  // from the timer and then meets another on shared data is in a race.
  if (timerExpiry !== undefined && (!sharesObject || time < timerExpiry))
    return 'the order only shifts a timer';
  return undefined;
}

export interface HoldFacts {
  readonly sharesObject: boolean;
  /** Whether the passing order fails if the hold keeps its whole length. */
  readonly failsWithLongHold: boolean;
  /** Whether the failing order fails if the hold ends early. */
  readonly failsWithShortHold: boolean;
}

/**
 * The pause that swaps two operations also ends the hold early. That alone cures a test that, for example, compares two clock
 * readings. If both orders fail with the long hold, the order therefore counts only on a shared object, where a third thread may
 * have taken the paused one's place, and only if the failing order needs no long hold.
 */
export function refuseHold(facts: HoldFacts): Refusal | undefined {
  return facts.failsWithLongHold && !(facts.sharesObject && facts.failsWithShortHold)
    ? 'the failure needs only time to pass'
    : undefined;
}

/** Without a shared object, only this shows that the early operation matters: a pause just after it must never help. */
export function refuseLaterPause({ hasUnknown, passed, undecided }: Tally): Refusal | undefined {
  if (hasUnknown) return 'a run did not reach its end';
  return passed + undecided > 0 ? 'a later pause removes the failure too' : undefined;
}

export interface PlaceFacts {
  readonly sharesObject: boolean;
  readonly proof: Proof;
  /** How many of the two operations are system calls or have a frame of the program's own code. */
  readonly namedCount: number;
  /** Whether one of them is the runtime's delivery of an expired timer. */
  readonly deliversTimer: boolean;
}

/** Judges a proven swap by the code that it is in. */
export function refusePlaces(facts: PlaceFacts): Refusal | undefined {
  const { sharesObject, proof, namedCount, deliversTimer } = facts;
  if (deliversTimer) return 'one operation is the expiry of a timer';
  if (namedCount === 0) return 'both operations are in libraries';
  // Both orders fail, but in different tests, and one side is only the test runner or the runtime. The swap then selects the
  // test that sees the bug, and is not its cause.
  if (!sharesObject && namedCount === 1 && proof.failedOtherwise === proof.runs)
    return 'the order only selects the failing test';
  return undefined;
}

/**
 * `--allow-timing` lets a failure of timing pass, so a timer must not excuse a test that merely fails with another message
 * when it has more time. If the run had other findings, those are expected to remain.
 */
export function refuseTiming(proof: Proof, isOnlyFinding: boolean): Refusal | undefined {
  return isOnlyFinding && proof.failedOtherwise === proof.runs
    ? 'a longer timer only changes the failure'
    : undefined;
}
