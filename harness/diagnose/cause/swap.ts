/**
 * Finds two operations whose order decides a failure. The *early* one comes first in the failing run, and the *late* one
 * belongs to the thread that was overtaken.
 *
 * A pause before the early operation lets the late thread go first, and the failure disappears; a pause after it comes too
 * late. A second pause then stops the late thread, to find how far it must get. See README.md.
 */
import type { OrderWindow, Pause, SharedObject, ThreadName } from '../../../tracer/index.ts';
import type { Proof } from '../../store/cause.ts';
import { conflictOf } from './operations.ts';
import { refuseHold, refuseLaterPause } from './refusals.ts';
import type { Schedules, Trial, Trials } from './trials.ts';

const PROOF_RUNS = 5;
/** How many more schedules must fail in one order than in the other. */
const MIN_DIFFERENCE = 3;
const MAX_CONFLICTS = 3;

export interface SwapSearch {
  readonly window: OrderWindow;
  /** The points among which the early operation is, in order. */
  readonly points: readonly number[];
  /** See `Pause.quiet`. */
  readonly quiet: number;
  /** The thread that is held during these points, and the time at which it continues. */
  readonly held?: { readonly thread: ThreadName; readonly until: number };
  /** Set if only a race on this object is sought. */
  readonly object?: SharedObject;
}

/** Two runs that are the same until the early and the late operation are both next. */
export interface Swap {
  readonly failing: Trial;
  readonly passing: Trial;
  /** The number that the point of the late operation has in `passing`. */
  readonly latePoint: number;
  /** A failing run in which the late thread goes on right after the early operation. Undefined if no point follows that. */
  readonly tooLate: Trial | undefined;
  /** If a thread is held: the order of `passing` with the whole hold, and that of `failing` with a hold that ends early. */
  readonly crossed: { readonly long: Trial; readonly short: Trial } | undefined;
}

export async function findSwap(
  trials: Trials,
  { window, points, quiet, held }: SwapSearch,
): Promise<Swap | undefined> {
  const pauseAt = (index: number): Pause => ({ point: points[index]!, quiet, releases: held?.thread });
  const withPauses = (...pauses: Pause[]): Trial => ({ window, pauses });
  if (points.length === 0) return undefined;
  if (await trials.fails(withPauses(pauseAt(0))))
    return trials.refuse('the failure stays after the first pause');
  const early = await trials.bisect(0, points.length, (index) => trials.fails(withPauses(pauseAt(index))));
  const first = pauseAt(early);
  const { pauses, pointCount } = await trials.run(withPauses(first));
  const end = pauses[0]?.resumedAt ?? pointCount;
  const stoppedAt = (point: number): Trial =>
    point === end ? withPauses(first) : withPauses(first, { point, quiet, until: held?.until });
  if (first.point + 1 >= end) return trials.refuse('no operation of another thread decides');
  const lastFailingFrom = async (start: number): Promise<number | undefined> => {
    const last = await trials.bisect(
      start,
      end,
      async (point) => !(await trials.fails(stoppedAt(point))),
      true,
    );
    return (await trials.fails(stoppedAt(last))) ? last : undefined;
  };
  let late = await lastFailingFrom(first.point + 1);
  // If both threads check and then act, the run fails only while the late thread is between its check and its action.
  // Bisection can skip so short an interval, so it is restarted from a point where the threads conflict and the run fails.
  for (const point of late === undefined ? await conflictingPoints(trials, window, first) : [])
    if (late === undefined && (await trials.fails(stoppedAt(point)))) late = await lastFailingFrom(point);
  if (late === undefined) return trials.refuse('no operation of another thread decides');
  return {
    failing: stoppedAt(late),
    passing: stoppedAt(late + 1),
    latePoint: late,
    tooLate: early + 1 < points.length ? withPauses(pauseAt(early + 1)) : undefined,
    crossed: held && {
      long: withPauses({ point: first.point, quiet, until: held.until + quiet }),
      short: withPauses(first, { point: late, quiet }),
    },
  };
}

/**
 * While one thread is paused before an operation, other threads may use the same memory, descriptor or path. Returns the
 * points of the last such uses, latest first.
 */
async function conflictingPoints(
  trials: Trials,
  window: OrderWindow,
  pause: Pause,
): Promise<readonly number[]> {
  const { operations, pauses } = await trials.run({ window, pauses: [pause], listsFrom: window.from });
  const end = pauses[0]?.resumedAt;
  if (end === undefined) return [];
  const paused = operations.filter(({ point }) => point === end);
  const points = operations
    .filter(({ point }) => point > pause.point && point < end)
    .filter((operation) => paused.some((one) => conflictOf(one, operation) !== undefined))
    .map(({ point }) => point);
  return [...new Set(points)].reverse().slice(0, MAX_CONFLICTS);
}

/**
 * Any pause changes the rest of the schedule, so one passing run may be chance. Runs both orders with several schedules.
 * Unless the operations are seen to use the same object, every run must agree.
 */
export async function proveSwap(
  trials: Trials,
  { failing, passing, tooLate, crossed }: Swap,
  sharesObject: boolean,
): Promise<Proof | undefined> {
  if (crossed !== undefined) {
    const failsWithLongHold = await trials.fails(crossed.long);
    const failsWithShortHold = failsWithLongHold && sharesObject && (await trials.fails(crossed.short));
    if (trials.refuses(refuseHold({ sharesObject, failsWithLongHold, failsWithShortHold }))) return undefined;
  }
  const afterLastPause = async (trial: Trial): Promise<Schedules> => ({
    trial,
    after: (await trials.run(trial)).pauses.at(-1)?.time ?? 0,
  });
  const proof = await trials.prove(await afterLastPause(failing), await afterLastPause(passing), {
    runs: PROOF_RUNS,
    needed: sharesObject ? MIN_DIFFERENCE : PROOF_RUNS,
  });
  if (proof === undefined || sharesObject || tooLate === undefined) return proof;
  return (await trials.tally(await afterLastPause(tooLate), PROOF_RUNS, refuseLaterPause)) && proof;
}
