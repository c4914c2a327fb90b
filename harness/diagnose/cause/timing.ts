/**
 * Decides whether a failure is one of timing: a timeout or a sleep ended while another thread was merely late.
 *
 * That a longer timer cures the failure is not enough, because a thread that wakes from a sleep can also run into a race.
 * A race needs the other thread at one place, so it disappears if that thread is delayed earlier instead.
 */
import {
  lateEventText,
  type Actor,
  type HeldThread,
  type Operation,
  type OrderWindow,
  type TimerRecord,
} from '../../../tracer/index.ts';
import type { Proof, TimingCause } from '../../store/cause.ts';
import { actorKey, actorName, isBy, delaysEvent, libraryCallOf, ownStack } from './operations.ts';
import { deadlineOf, firstOfPeers, isRepeated, suspectTimers, type Suspect } from './suspect-timers.ts';
import { refuseTiming } from './refusals.ts';
import type { Trial, TrialResult, Trials } from './trials.ts';

const MAX_LATE_ACTORS = 3;
const PROOF_RUNS = 4;
/** Covers the slack of timers and the steps that follow their expiry, in ms. */
const MARGIN_MS = 2;
/** A hold is attributed to the goroutine that set a timer only if it begins within this many ms. Later, the thread may run another goroutine. */
const OWNER_DELAY_MS = 0.02;
/** How many steps before the timer or the hold the late thread may be delayed. */
const EARLIER_STEPS = 12;
/** A window that has more points before the late thread's first is narrowed, which costs one run. */
const MAX_IDLE_POINTS = 500;

const lengthening = ({ number, withPeers }: Suspect, by: number): Trial['lengthens'] => ({
  timer: number,
  by,
  withPeers,
});
const endOf = ({ time, lasted }: HeldThread): number => time + lasted;

/** Examines the timers that were pending during `span`. `failing` must have its step times. */
export async function findTiming(
  trials: Trials,
  failing: TrialResult,
  span: OrderWindow,
): Promise<TimingCause | undefined> {
  const { timers } = await trials.run({ timers: span });
  const heldTime = failing.held.reduce((sum, { lasted }) => sum + lasted, 0);
  const suspects = suspectTimers(timers, [span.until, ...failing.held.map(endOf)]);
  for (const timer of [...suspects, ...firstOfPeers(suspects)]) {
    const by = Math.ceil(heldTime + 2 * MARGIN_MS);
    const lengthened = { lengthens: lengthening(timer, by) };
    if (await trials.fails(lengthened)) {
      trials.refuse('the failure stays with a longer timer');
      continue;
    }
    trials.timerExpiry = Math.min(trials.timerExpiry ?? Infinity, deadlineOf(timer));
    const late =
      failing.held.length > 0 && failing.held.every(delaysEvent)
        ? await findLateEvent(trials, failing, timer, by)
        : ((await findLateActor(trials, failing, timer, heldTime)) ??
          (await findLateOwner(trials, failing, timer, by)));
    if (late === undefined) {
      trials.refuse('no single delay causes the failure');
      continue;
    }
    const { place } =
      (await trials.run({ timers: span, locates: { timer: timer.number } })).timers.find(
        ({ number }) => number === timer.number,
      ) ?? {};
    const { duration, actor } = timer;
    return {
      kind: 'timing',
      signature: trials.signature,
      timer: {
        actor: actorName(actor, late.actor),
        call: libraryCallOf(place),
        duration,
        lengthened: duration + late.lengthenedBy,
        ...(isRepeated(timer, timers) && { isRepeated: true }),
        stack: ownStack(place),
      },
      late: { actor: late.event ?? actorName(late.actor, actor), stack: late.stack },
      proof: late.proof,
    };
  }
  return undefined;
}

interface LateActor {
  readonly actor: Actor;
  /** Set if data or a file call is late instead of a thread. */
  readonly event?: string;
  readonly stack: TimingCause['late']['stack'];
  readonly proof: Proof;
  readonly lengthenedBy: number;
}

/** Returns the late event that `timer` did not wait for. */
async function findLateEvent(
  trials: Trials,
  { held }: TrialResult,
  timer: Suspect,
  by: number,
): Promise<LateActor | undefined> {
  const late = held.findLast(
    (one) => one.time <= deadlineOf(timer) && endOf(one) + MARGIN_MS >= deadlineOf(timer),
  );
  if (late === undefined) return undefined;
  const proof = await proveTiming(trials, {}, Math.max(timer.time, late.time), lengthening(timer, by));
  return proof && { actor: timer.actor, event: lateEventText(late.hold), stack: [], proof, lengthenedBy: by };
}

/**
 * Returns the thread that set `timer`, if it was held until the timer had expired. A `select` then picks at random among
 * its ready cases, so the failure may need exactly this schedule.
 */
async function findLateOwner(
  trials: Trials,
  { held }: TrialResult,
  timer: Suspect,
  by: number,
): Promise<LateActor | undefined> {
  const { actor, time } = timer;
  const hold = held.find(
    (one) => !delaysEvent(one) && one.pid === actor.pid && one.thread === actor.thread && one.time >= time,
  );
  if (hold === undefined || hold.time > time + OWNER_DELAY_MS || endOf(hold) < deadlineOf(timer))
    return undefined;
  const proof = await proveTiming(trials, {}, endOf(hold), lengthening(timer, by));
  return proof && { actor, stack: [], proof, lengthenedBy: by };
}

/** A run without the holds during a timer, which lists the operations from shortly before those until the timer has expired. */
interface Listing extends Trial {
  readonly window: OrderWindow;
}

interface DelaySearch {
  readonly timer: Suspect;
  /** The sum of all holds of the failing run. */
  readonly heldTime: number;
  /** The time at which the timer was set or its first hold began. */
  readonly start: number;
}

/** Replaces the holds during `timer` by one pause, as early as possible, and returns its thread if the failure remains. */
async function findLateActor(
  trials: Trials,
  { held, stepTimes }: TrialResult,
  timer: Suspect,
  heldTime: number,
): Promise<LateActor | undefined> {
  const during = held.filter((one) => endOf(one) >= timer.time && one.time <= deadlineOf(timer));
  const start = Math.min(timer.time, ...during.map(({ time }) => time));
  const until = Math.max(deadlineOf(timer), ...during.map(endOf)) + MARGIN_MS;
  const listingFrom = (from: number): Listing => ({
    holds: held.filter((one) => endOf(one) < start).map(({ hold }) => hold),
    window: { from, until },
    listsFrom: from,
    // With a longer timer, the run also shows a thread that had not started when the failure ended it.
    ...(during.length === 0 && { lengthens: lengthening(timer, MARGIN_MS) }),
  });
  const wide = listingFrom(stepTimes[stepTimes.findIndex((time) => time >= start) - EARLIER_STEPS] ?? 0);
  const listed = await trials.run({ ...wide, listsSteps: true });
  const { operations } = listed;
  const wasHeld = during.flatMap(({ pid, thread, time }) => {
    const own = operations.filter(({ actor }) => actor.pid === pid && actor.thread === thread);
    return own.findLast((operation) => operation.time <= time) ?? own[0] ?? [];
  });
  const others = operations.filter((operation) => operation.time >= start && !isBy(timer.actor)(operation));
  const actors = new Map([...wasHeld, ...others].map(({ actor }) => [actorKey(actor), actor]));
  for (const actor of [...actors.values()].slice(0, MAX_LATE_ACTORS)) {
    const first = operations.find((operation) => operation.point >= 0 && isBy(actor)(operation));
    if (first === undefined) continue;
    // Each point costs time in every run, and those before the actor's first step may be the whole start of the program.
    const from = first.point > MAX_IDLE_POINTS ? listed.stepTimes[first.step - 1] : undefined;
    const listing = from === undefined ? wide : listingFrom(from);
    const log = listing === wide ? operations : (await trials.run(listing)).operations;
    const late = await proveDelayOf(trials, actor, listing, log, { timer, heldTime, start });
    if (late !== undefined) return late;
  }
  return undefined;
}

/** Pauses `actor` at its earliest point in `log` at which the timer still expires. */
async function proveDelayOf(
  trials: Trials,
  actor: Actor,
  listing: Listing,
  log: readonly Operation[],
  { timer, heldTime, start }: DelaySearch,
): Promise<LateActor | undefined> {
  const { holds, window } = listing;
  const { until } = window;
  const own = log.filter((operation) => operation.point >= 0 && isBy(actor)(operation));
  const delayedAt = (index: number): Trial => ({
    holds,
    window,
    pauses: [{ point: own[index]!.point, quiet: 0, until }],
    timers: { from: own[index]!.time, until },
  });
  /** A delay that is too early only postpones the timer. */
  const expiredTimer = async (index: number): Promise<TimerRecord | undefined> => {
    const { timers } = await trials.run(delayedAt(index));
    return timers
      .filter((other) => deadlineOf(other) < until && isAlike(other, timer, heldTime))
      .sort((one, other) => Math.abs(one.time - timer.time) - Math.abs(other.time - timer.time))[0];
  };
  const isLateEnough = async (index: number): Promise<boolean> =>
    own[index]!.time > timer.time || (await expiredTimer(index)) !== undefined;
  const earliest = 1 + (await trials.bisect(-1, own.length, isLateEnough, true));
  if (earliest === own.length || !(await trials.fails(delayedAt(earliest)))) return undefined;
  const expired = await expiredTimer(earliest);
  if (expired === undefined) return undefined;
  const lengthenedBy = Math.ceil(until - start + 2 * MARGIN_MS);
  const proof = await proveTiming(
    trials,
    delayedAt(earliest),
    Math.max(expired.time, own[earliest]!.time),
    lengthening({ ...timer, number: expired.number }, lengthenedBy),
  );
  if (proof === undefined) return undefined;
  // A new thread starts in library code, so the first of its own frames may come much later.
  const indices = [0, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512]
    .flatMap((offset) => own[earliest + offset] ?? [])
    .map((one) => log.indexOf(one));
  const located = (await trials.run({ ...listing, locates: { operations: indices } })).operations;
  const stack =
    indices.map((index) => ownStack(located[index]?.place)).find(({ length }) => length > 0) ?? [];
  return { actor, stack, proof, lengthenedBy };
}

/** A hold between reading the clock and waiting shortens the wait. The id of a goroutine depends on the schedule. */
function isAlike(one: TimerRecord, other: TimerRecord, heldTime: number): boolean {
  const difference = Math.abs(one.duration - other.duration);
  return isBy(one.actor)(other)
    ? difference <= other.duration / 4 + heldTime
    : one.actor.goroutine !== undefined && difference <= other.duration / 4;
}

async function proveTiming(
  trials: Trials,
  delayed: Trial,
  after: number,
  lengthens: Trial['lengthens'],
): Promise<Proof | undefined> {
  const proof = await trials.prove(
    { trial: delayed, after },
    { trial: { ...delayed, lengthens }, after },
    { runs: PROOF_RUNS, needed: PROOF_RUNS - 1 },
  );
  return proof === undefined || trials.refuses(refuseTiming(proof, trials.isOnlyFinding)) ? undefined : proof;
}
