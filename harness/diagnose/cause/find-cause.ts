/**
 * Finds by experiment why a seed of `exec` or `go-test` fails: a timer that is too short, or a race. README.md has the policy
 * and a scenario.
 *
 * This file chooses where to look. A run has too many operations to try them all, so it follows *leads*, the most specific
 * first: a descriptor whose number was reused, the holds that shrinking has left, a path that two threads use, and last the
 * step after which every schedule fails. At each place it tests timers before races, because pausing a thread also cures a
 * timeout.
 */
import type { HeldThread, Hold, Operation } from '../../../tracer/index.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import type { Cause, RaceCause } from '../../store/cause.ts';
import type { SeedRecording } from '../recording/seed-recording.ts';
import { findDecisiveStep, suspectOperations } from './decisive-step.ts';
import { findFileConflicts, type FileConflict } from './file-conflicts.ts';
import { actorKey, isBy, delaysEvent, uses } from './operations.ts';
import { explainSwap } from './race.ts';
import { findReuses, type Reuse } from './reused-descriptors.ts';
import { findSwap, type SwapSearch } from './swap.ts';
import { findTiming } from './timing.ts';
import { OutOfTimeError } from '../recording/deadline.ts';
import { Trials, type TrialLimits, type TrialResult } from './trials.ts';

/** Values of `Pause.quiet`: enough for a thread to wake another, and then for short sleeps. */
const QUIET_TIMES = [0.4, 12] as const;
/** How many holds are examined, how many suspects of each kind, and how many reused descriptors. */
const MAX_HOLDS = 4;
const MAX_SUSPECTS = 8;
const MAX_REUSES = 20;
const MAX_FILES = 3;
/** Holds that remain at more sites than this only keep the schedule as it was, and do not point to the race. */
const MAX_TELLING_SITES = 32;
/** The steps that are listed before a window, those that lead up to a call, and those of the window around a decisive step. */
const STEPS = { listed: 60, lead: 4, before: 40, after: 160 } as const;
/** A thread may have to wait this long for its turn after its hold, in ms. */
const TURN_MS = 2;

export interface CauseOptions extends TrialLimits {
  /** The fewest holds with which the seed shows the finding. */
  readonly holds: readonly Hold[];
  readonly isTimingOnly?: boolean | undefined;
}

export interface CauseResult {
  readonly cause?: Cause | undefined;
  /** Why there is no cause. Undefined if the seed has one thread, or is beyond these experiments. */
  readonly lack?: 'every schedule' | 'unproved' | 'unfinished' | 'other finding' | 'error' | undefined;
  readonly error?: string;
}

export async function findCause(
  recording: SeedRecording,
  finding: Finding,
  options: CauseOptions,
): Promise<CauseResult> {
  if (recording.reorder === undefined) return {};
  const trials = new Trials(recording, finding, options.holds, options);
  try {
    // A program must not hang however late a thread is.
    return await search(trials, { timing: !isHang(finding), races: options.isTimingOnly !== true });
  } catch (error) {
    if (error instanceof OutOfTimeError || options.signal.aborted) return { lack: 'unfinished' };
    // The failure itself must still be reported.
    return { lack: 'error', error: (error as Error).message };
  }
}

const isHang = ({ checker, summary }: Finding): boolean =>
  checker === 'stall' || /all goroutines are asleep|test timed out after/.test(summary);

const siteOf = ({ hold }: HeldThread): string => `${hold.binary} ${hold.at}`;

async function search(
  trials: Trials,
  wanted: Readonly<Record<'timing' | 'races', boolean>>,
): Promise<CauseResult> {
  const failing = await trials.run({ listsSteps: true });
  const { held, stepTimes, outcome, threadCount } = failing;
  if (outcome !== 'failed' || threadCount < 2) return {};
  // If only spurious wakeups remain, their own description is the cause.
  if (held.length > 0 && held.every(({ hold }) => hold.at === 'wakeup')) return {};
  const isLateOnly = held.length > 0 && held.every(delaysEvent);
  const calls = wanted.races ? (await trials.run({ listsCalls: true })).operations : [];
  // The points and timers of an interpreter are not the program's, but its file calls are.
  if (failing.hasManagedThreads)
    return isLateOnly ? {} : { cause: await findRaceOnFiles(trials, failing, calls) };
  const betweenCalls =
    (await findRaceAtReuses(trials, failing, calls)) ??
    (held.length === 0 ? await findRaceOnFiles(trials, failing, calls) : undefined);
  if (betweenCalls !== undefined) return { cause: betweenCalls };
  if (held.length > 0 && new Set(held.map(siteOf)).size <= MAX_TELLING_SITES) {
    const span = { from: held[0]!.time, until: Math.max(...held.map(({ time, lasted }) => time + lasted)) };
    // A late event delays data instead of a thread. Unless it outlasts a timer, its own description is the cause.
    if (isLateOnly) {
      const timing = wanted.timing ? await findTiming(trials, failing, span) : undefined;
      return { cause: timing ?? (await findRaceOnFiles(trials, failing, calls)) };
    }
    const cause =
      (wanted.timing ? await findTiming(trials, failing, span) : undefined) ??
      (wanted.races ? await findRaceAtHolds(trials, failing) : undefined) ??
      (await findRaceOnFiles(trials, failing, calls));
    if (cause !== undefined) return { cause };
  }
  const step = await findDecisiveStep(trials, stepTimes);
  if (step === undefined) return { lack: held.length === 0 ? 'every schedule' : 'unproved' };
  const span = { from: stepTimes[step - STEPS.before] ?? 0, until: stepTimes[step]! };
  const cause =
    (wanted.timing ? await findTiming(trials, failing, span) : undefined) ??
    (wanted.races ? await findRaceAtStep(trials, failing, step) : undefined);
  return cause === undefined ? { lack: 'unproved' } : { cause };
}

/** Prepares a search with this `quiet`. Resolves with undefined if it is not worth making. */
type Lead = (quiet: number) => Promise<SwapSearch | undefined>;

function findRaceOnFiles(
  trials: Trials,
  failing: TrialResult,
  calls: readonly Operation[],
): Promise<RaceCause | undefined> {
  const leads = findFileConflicts(calls, MAX_FILES).flatMap((conflict) => {
    const firstOfEachActor = new Map(conflict.calls.toReversed().map((call) => [actorKey(call.actor), call]));
    // The side that came second has usually entered the other's critical section.
    return [...firstOfEachActor.values()]
      .sort((a, b) => b.step - a.step)
      .slice(0, 2)
      .map(
        (first): Lead =>
          (quiet) =>
            searchOnFile(trials, failing, conflict, first, quiet),
      );
  });
  return firstRace(trials, failing, leads);
}

/** The early operation is `first`, or a later call of its actor on the file. */
async function searchOnFile(
  trials: Trials,
  { stepTimes }: TrialResult,
  { object, calls }: FileConflict,
  first: Operation,
  quiet: number,
): Promise<SwapSearch> {
  const window = {
    from: stepTimes[first.step - STEPS.lead] ?? -1,
    until: calls.at(-1)!.time + TURN_MS,
    isStepwise: true,
  };
  const { operations } = await trials.run({ window, listsFrom: window.from });
  const own = operations.filter(
    (one) =>
      one.point >= 0 && one.step >= first.step && one.step <= calls.at(-1)!.step && isBy(first.actor)(one),
  );
  return { window, quiet, object, points: [...new Set(own.map(({ point }) => point))] };
}

function findRaceAtReuses(
  trials: Trials,
  failing: TrialResult,
  calls: readonly Operation[],
): Promise<RaceCause | undefined> {
  const leads = findReuses(calls, MAX_REUSES).map(
    (reuse): Lead =>
      (quiet) =>
        searchAtReuse(trials, failing, reuse, quiet),
  );
  // If the stale use needs a longer pause, a hold or a sleep has delayed it, and the other searches look there.
  return firstRace(trials, failing, leads, [QUIET_TIMES[0]]);
}

/** The early operation is one of the calls that the new owner has made on the descriptor. */
async function searchAtReuse(
  trials: Trials,
  { stepTimes }: TrialResult,
  { opening, staleUse, object }: Reuse,
  quiet: number,
): Promise<SwapSearch | undefined> {
  const window = {
    from: stepTimes[opening.step - 1] ?? 0,
    until: stepTimes[staleUse.step + 1] ?? stepTimes.at(-1)!,
  };
  if (await trials.fails({ window, pauses: [{ point: 0, quiet }] })) return undefined;
  const { operations } = await trials.run({ window, listsFrom: window.from });
  const points = operations
    .filter(
      (one) => one.point >= 0 && one.step <= staleUse.step && isBy(opening.actor)(one) && uses(object)(one),
    )
    .map(({ point }) => point);
  return { window, quiet, object, points: [...new Set(points)] };
}

function findRaceAtHolds(trials: Trials, failing: TrialResult): Promise<RaceCause | undefined> {
  const lastOfEachSite = new Map(failing.held.map((held) => [siteOf(held), held]));
  const holds = new Set([
    ...failing.held.slice(-1),
    ...[...lastOfEachSite.values()].reverse(),
    ...failing.held.toReversed(),
  ]);
  return firstRace(
    trials,
    failing,
    [...holds]
      .filter((held) => !delaysEvent(held) || held.hold.at === 'file')
      .slice(0, MAX_HOLDS)
      .map((held) => (quiet) => searchDuring(trials, held, quiet)),
  );
}

async function searchDuring(
  trials: Trials,
  { time, lasted, pid, thread }: HeldThread,
  quiet: number,
): Promise<SwapSearch> {
  const window = { from: time, until: time + lasted + TURN_MS };
  const { operations, pointCount } = await trials.run({
    window: { ...window, endsWith: { pid, thread } },
    listsFrom: time,
  });
  const resumed = operations.find(
    ({ actor, point }) => actor.pid === pid && actor.thread === thread && point >= 0,
  );
  const points = Array.from({ length: resumed?.point ?? pointCount }, (_, point) => point);
  return { window, points, quiet, held: { thread: { pid, thread }, until: resumed?.time ?? time + lasted } };
}

async function findRaceAtStep(
  trials: Trials,
  failing: TrialResult,
  step: number,
): Promise<RaceCause | undefined> {
  const { stepTimes } = failing;
  const from = stepTimes[step - STEPS.before] ?? 0;
  const until = stepTimes[step + STEPS.after] ?? stepTimes.at(-1)!;
  const { operations } = await trials.run({ window: { from, until }, listsFrom: from });
  const leads = suspectOperations(operations, step, MAX_SUSPECTS).map((suspect): Lead => async (quiet) => {
    // Each point costs time in every run, so the window starts anew at the suspect's step.
    const window = { from: stepTimes[suspect.step - 1] ?? 0, until };
    const first = Math.max(
      0,
      suspect.point - operations.find((one) => one.step === suspect.step && one.point >= 0)!.point,
    );
    const { outcome, pauses } = await trials.run({ window, pauses: [{ point: first, quiet }] });
    if (outcome === 'failed' || pauses[0] === undefined) return undefined;
    const own = (await trials.run({ window, listsFrom: window.from })).operations.filter(
      isBy(pauses[0].actor),
    );
    return {
      window,
      quiet,
      points: [...new Set(own.map(({ point }) => point))].filter((point) => point >= first),
    };
  });
  return firstRace(trials, failing, leads);
}

async function firstRace(
  trials: Trials,
  { stepTimes }: TrialResult,
  leads: readonly Lead[],
  quietTimes: readonly number[] = QUIET_TIMES,
): Promise<RaceCause | undefined> {
  for (const quiet of quietTimes) {
    for (const lead of leads) {
      const place = await lead(quiet);
      const swap = place && (await findSwap(trials, place));
      if (place === undefined || swap === undefined) continue;
      const listsFrom =
        stepTimes[stepTimes.findIndex((time) => time >= place.window.from) - STEPS.listed] ??
        Math.min(0, place.window.from);
      const cause = await explainSwap(trials, swap, listsFrom, place.object);
      if (cause !== undefined) return cause;
    }
  }
  return undefined;
}
