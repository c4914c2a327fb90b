/** Learns the outcomes from the references, and measures whether the orders repeat them, also after the races. */
import { groupBy } from './collections.ts';
import { differencesOf } from './differences.ts';
import type { Obstacle } from './obstacles.ts';
import { Outcomes } from './outcomes.ts';
import { completeOrdersOf, labelOf, orderOf, repeatsOf, type Scenario, type Trial } from './trials.ts';
import { isAlike, keyOf } from './views.ts';

/** The repeats of each complete order after the first race: before a violation, to see that they have changed, and at most. */
export const LATE_REPEATS = { least: 3, unchanging: 8, most: 40 } as const;
/** With so many repeats of each order, values that still give new outcomes are taken for a random choice. */
const RANDOM_REPEATS = 24;
/** The share of references whose outcome occurred once estimates the chance of a new outcome (Good and Turing). */
const MAX_SINGLETON_SHARE = 0.03;

/** Returns whether the service has stopped working, going by the references after its races. */
export const endsBroken = (late: readonly Trial[], isBroken: (trial: Trial) => boolean): boolean =>
  late.length >= LATE_REPEATS.least && late.slice(-LATE_REPEATS.least).every(isBroken);

export interface Repetition {
  readonly outcomes: Outcomes;
  /** The number of references with all racers, and the fewest that one such order has after the first race. */
  readonly completeCount: number;
  readonly lateCount: number;
  /** Set while the references give new outcomes. */
  readonly unsettled: Obstacle | undefined;
  /** Set if some order has given none of its first outcomes in its latest round. */
  readonly change: { readonly obstacle: Obstacle; readonly isFinal: boolean } | undefined;
}

export function learnOutcomes(
  scenario: Scenario,
  references: readonly Trial[],
  raceStart: number,
  hidesRandom = false,
): Repetition {
  // One repeat cannot show which values are generated.
  const repeated = references.filter((trial) => repeatsOf(orderOf(trial)!, references).length > 1);
  const outcomes = new Outcomes(scenario, repeated, hidesRandom);
  const outcomeOf = (trial: Trial): string => keyOf(outcomes.viewOf(trial));
  const orders = completeOrdersOf(scenario).map((order) => {
    const repeats = repeatsOf(order, references);
    const late = repeats.filter(({ start }) => start >= raceStart);
    const latest = late.filter(({ round }) => round === late.at(-1)!.round);
    return { repeats, late, latest, groups: groupBy(repeats, outcomeOf) };
  });

  const completeCount = orders.reduce((sum, { repeats }) => sum + repeats.length, 0);
  const singletons = orders.flatMap(({ groups }) => groups).filter((group) => group.length === 1).length;
  const isUnsettled = singletons > MAX_SINGLETON_SHARE * completeCount;
  if (isUnsettled && !hidesRandom && completeCount >= RANDOM_REPEATS * orders.length)
    return learnOutcomes(scenario, references, raceStart, true);

  const varying = orders.find(({ groups }) => groups.length > 1)?.groups;
  const changed = orders.find(
    ({ groups, latest }) =>
      latest.length > 0 &&
      !groups.some((group) => group[0]!.start < raceStart && latest.includes(group.at(-1)!)),
  );
  const hasOneLateOutcome = new Set(changed?.latest.map(outcomeOf)).size === 1;
  return {
    outcomes,
    completeCount,
    lateCount: Math.min(...orders.map(({ late }) => late.length)),
    unsettled: isUnsettled
      ? unrepeatedObstacle(outcomes, [varying![0]![0]!, varying![1]![0]!], false)
      : undefined,
    change: changed && {
      obstacle: unrepeatedObstacle(outcomes, [changed.repeats[0]!, changed.latest[0]!], hasOneLateOutcome),
      isFinal: hasOneLateOutcome && changed.latest.length >= LATE_REPEATS.unchanging,
    },
  };
}

/** `one` and `other` are repeats of one order with different outcomes. */
function unrepeatedObstacle(
  outcomes: Outcomes,
  [one, other]: readonly [Trial, Trial],
  hasChanged: boolean,
): Obstacle {
  const step = outcomes.viewOf(one).findIndex((view, at) => !isAlike(view, outcomes.viewOf(other)[at]!));
  const before = outcomes.viewOf(one)[step]!;
  const after = outcomes.viewOf(other)[step]!;
  const [difference] = differencesOf(before, after);
  const change =
    difference === undefined
      ? `got ${before.status}, and then ${after.status}`
      : `had ${difference.actual} in ${difference.path}, and then ${difference.expected}`;
  return {
    reason: `its orders ${hasChanged ? 'gave other outcomes after the races' : 'do not repeat'}: ${labelOf(outcomes.scenario.steps[step]!)} ${change}`,
    remedy: `limit the request to data with \`{fresh}\`, ${difference === undefined ? '' : 'list the path in `ignore`, '}or raise \`settle\` if the service works in the background`,
    isChange: true,
  };
}
