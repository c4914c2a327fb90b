/** Decides whether the two operations of a swap are a race. `refusals.ts` has the rules, and `race-steps.ts` the description. */
import type { Operation, SharedObject } from '../../../tracer/index.ts';
import type { RaceCause } from '../../store/cause.ts';
import { callsOnFile } from './file-conflicts.ts';
import { namesPath } from './system-calls.ts';
import { conflictOf, isBy, isCallOf, isNamed, nextOperation, type Places } from './operations.ts';
import { describeRace, type ProvenRace } from './race-steps.ts';
import { refusePair, refusePlaces, type Pair } from './refusals.ts';
import { callsInReverse, relatedOperations } from './related.ts';
import { proveSwap, type Swap } from './swap.ts';
import type { Trial, Trials } from './trials.ts';

/** How Go's scheduler delivers an expired timer. */
const TIMER_FUNCTION = /^time\.(?:sendTime|goFunc)$/;
const LOOKUP_CALL = /^(?:fstat|newfstatat|statx|lseek|ioctl|fcntl|epoll_ctl)\(/;

/** A run, and the operations that it has listed. */
interface Listing {
  readonly trial: Trial;
  readonly log: readonly Operation[];
}

interface ListedSwap {
  readonly pair: Pair;
  /** The time at which the early operation is next. */
  readonly time: number;
  readonly failing: Listing;
  /** The run that has the late operation. It is the passing one if the failure ends the other first. */
  readonly withLate: Listing;
}

/**
 * Resolves with undefined if a rule refuses the proof. The description may begin at the time `listsFrom`. `suspected` is the
 * descriptor or path that led to the swap, if one did.
 */
export async function explainSwap(
  trials: Trials,
  swap: Swap,
  listsFrom: number,
  suspected?: SharedObject,
): Promise<RaceCause | undefined> {
  const listed = await listSwap(trials, swap, listsFrom);
  if (listed === undefined) return undefined;
  const { pair, time, failing, withLate } = listed;
  const { log } = failing;
  if (trials.refuses(refusePair({ pair, log, suspected, time, timerExpiry: trials.timerExpiry })))
    return undefined;
  const [early, late] = pair;
  const sharesObject = conflictOf(early, late) !== undefined;
  const proof = await proveSwap(trials, swap, sharesObject);
  if (proof === undefined) return undefined;

  // Only the stacks tell whether the pair takes a lock, so one run locates the related operations for both cases.
  const related: ProvenRace['related'] = {
    ifLock: relatedOperations(log, early, late, true),
    otherwise:
      suspected?.kind === 'path'
        ? { data: suspected, operations: callsOnFile(log, pair, suspected) }
        : relatedOperations(log, early, late, false),
  };
  const next = [nextOperation(log, early), nextOperation(withLate.log, late)] as const;
  const reversed = callsInReverse(log, early, late);
  const wanted = [
    ...pair,
    ...next,
    ...reversed.flat(),
    ...related.ifLock.operations,
    ...related.otherwise.operations,
  ];
  const places: Places = new Map([
    ...(await locate(trials, failing, wanted)),
    ...(withLate === failing ? [] : await locate(trials, withLate, wanted)),
  ]);
  const refusal = refusePlaces({
    sharesObject,
    proof,
    namedCount: pair.filter(isNamed(places)).length,
    deliversTimer: pair.some(isCallOf(TIMER_FUNCTION, places)),
  });
  if (trials.refuses(refusal)) return undefined;
  const description = describeRace({ pair, log, next, related, reversed, places });
  return { kind: 'race', signature: trials.signature, ...description, proof };
}

/** Runs the failing order, and finds the operations at its two pauses. */
async function listSwap(trials: Trials, swap: Swap, listsFrom: number): Promise<ListedSwap | undefined> {
  const trial = { ...swap.failing, listsFrom };
  const { operations, pauses, outcome } = await trials.run(trial);
  const [first, second] = pauses;
  if (outcome !== 'failed' || first === undefined || second === undefined)
    return trials.refuse('the failing order does not repeat');
  const failing = { trial, log: operations };
  const passing = { ...swap.passing, listsFrom };
  const withLate =
    second.resumedAt === undefined
      ? { trial: passing, log: (await trials.run(passing)).operations }
      : failing;
  const at = ({ log }: Listing, point: number | undefined): readonly Operation[] =>
    log.filter((operation) => operation.point === point);
  const pair = choosePair(at(failing, first.resumedAt), at(withLate, second.resumedAt ?? swap.latePoint));
  return pair === undefined
    ? trials.refuse('the operations belong to one thread')
    : { pair, time: first.time, failing, withLate };
}

/** A point can be followed by system calls, which tell more than the instruction before them. */
function choosePair(early: readonly Operation[], late: readonly Operation[]): Pair | undefined {
  const pairs = early.flatMap((one) =>
    late.filter((other) => !isBy(one.actor)(other)).map((other): Pair => [one, other]),
  );
  const conflicts = pairs.filter(([one, other]) => conflictOf(one, other));
  // A library follows `open` with calls such as `fstat` in the same step, and those say less.
  const isTelling = (operation: Operation): boolean =>
    namesPath(operation) || !LOOKUP_CALL.test(operation.call ?? '');
  return conflicts.findLast((pair) => pair.every(isTelling)) ?? conflicts.at(-1) ?? pairs[0];
}

/** Repeats a run, and takes the stacks of those of its operations that are `wanted`. */
async function locate(
  trials: Trials,
  { trial, log }: Listing,
  wanted: readonly (Operation | undefined)[],
): Promise<Places> {
  const indices = [...log.keys()].filter((index) => wanted.includes(log[index]));
  const { operations } = await trials.run({ ...trial, locates: { operations: indices } });
  return new Map(indices.map((index) => [log[index]!, operations[index]?.place]));
}
