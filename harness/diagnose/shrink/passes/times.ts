/** Passes that remove idle time: move events earlier, round their times, and end the run after the last event. */
import { roundToNanoseconds, type Plan } from '../../../plan/index.ts';
import { shiftEarlier, fitsInRun, eventTimesOf, mapPlanTimes } from '../change.ts';
import type { Pass } from '../failing.ts';
import { firstFailingCandidate } from './fewer.ts';

/** Gaps shorter than this many ms are not worth an attempt. */
const MIN_GAP_MS = 5;
/** Rounding units in ms, coarsest first. */
const ROUNDING_UNITS = [100, 50, 10, 1];
/** Margins to try between the last listed event and the end of the run, in ms. */
const END_MARGINS = [1, 100, 1000];

/** Cuts the plan's duration to the time at which the violation stopped the run. */
export const endAtViolationPass: Pass = {
  name: 'what came after the violation',
  async shrink(from, attempt) {
    const time = Math.ceil(from.run.virtual) + 1;
    if (time > from.plan.time - MIN_GAP_MS || eventTimesOf(from.plan).some((moment) => moment >= time))
      return from;
    return (await attempt({ ...from.plan, time })) ?? from;
  },
};

/**
 * Closes the gaps between events and before the first event, or else removes a half, a quarter or an eighth of a gap.
 * Skips reductions smaller than the fraction `minGapShare` of the run.
 */
export const closeGaps = (minGapShare = 0): Pass => ({
  name: 'gaps',
  async shrink(from, attempt) {
    let best = from;
    for (let index = 0; index < eventTimesOf(best.plan).length; index++) {
      for (let share = 1; share >= 1 / 8;) {
        const moments = eventTimesOf(best.plan);
        const moment = moments[index];
        if (moment === undefined) break;
        const before = index === 0 ? 0 : moments[index - 1]!;
        const gap = moment - before;
        if (gap * share < Math.max(MIN_GAP_MS, minGapShare * best.plan.time)) break;
        const to = share === 1 ? before : Math.max(before, roundToNanoseconds(moment - gap * share));
        const candidate = shiftEarlier(best.plan, moment, to);
        const closer = fitsInRun(candidate) ? await attempt(candidate) : undefined;
        if (closer === undefined) share /= 2;
        else best = closer;
        // The gap is closed completely, so the next gap now has the current index.
        if (closer !== undefined && share === 1) {
          index--;
          break;
        }
      }
    }
    return best;
  },
});

/** Ends the run as soon as possible after the last listed event. */
export const shorterRun: Pass = {
  name: 'a shorter run',
  async shrink(from, attempt) {
    let best = from;
    for (;;) {
      const { plan } = best;
      const end = Math.ceil(eventTimesOf(plan).at(-1) ?? 0);
      const lengths = [...END_MARGINS.map((margin) => end + margin), Math.ceil((end + plan.time) / 2)];
      const shorter = lengths.filter((time) => time < plan.time - MIN_GAP_MS).sort((a, b) => a - b);
      const next = await firstFailingCandidate(
        best,
        shorter.map((time) => ({ ...plan, time })),
        attempt,
      );
      if (next === undefined) return best;
      best = next;
    }
  },
};

/** Rounds all times down to the coarsest of `units` with which the plan still fails. */
export const roundAllTimes = (units: readonly number[]): Pass => ({
  name: 'round times',
  async shrink(from, attempt) {
    const rounded = units
      .map((grid) => mapPlanTimes(from.plan, (time) => roundDown(time, grid)))
      .filter((candidate) => isNew(candidate, from.plan) && fitsInRun(candidate));
    return (await firstFailingCandidate(from, rounded, attempt)) ?? from;
  },
});

/** Rounds all times down to one unit, then each time to the coarsest unit with which the plan still fails. */
export const roundTimes: Pass = {
  name: 'round times',
  async shrink(from, attempt) {
    let best = await roundAllTimes(ROUNDING_UNITS).shrink(from, attempt);
    for (const moment of eventTimesOf(best.plan)) {
      const { plan } = best;
      const candidates = ROUNDING_UNITS.map((grid) =>
        mapPlanTimes(plan, (time) => (time === moment ? roundDown(time, grid) : time)),
      ).filter((candidate) => isNew(candidate, plan) && fitsInRun(candidate));
      best = (await firstFailingCandidate(best, candidates, attempt)) ?? best;
    }
    return best;
  },
};

const isNew = (candidate: Plan, plan: Plan): boolean => JSON.stringify(candidate) !== JSON.stringify(plan);

function roundDown(time: number, grid: number): number {
  return Math.floor(time / grid) * grid;
}
