/**
 * Judges the trials of one scenario. The runner calls this too, and adds trials for as long as the result asks for them.
 *
 * An outcome that no reference has may only be rare. So it counts as a violation once chance is an unlikely reason: the references
 * have stopped giving new outcomes, and it has occurred too often, or they have been repeated too often, for them to have missed it.
 */
import { differencesOf, withoutReadCounts } from './differences.ts';
import {
  findRateLimit,
  NO_OVERLAP,
  setupObstacle,
  unansweredObstacle,
  UNCONFIRMED,
  UNFINISHED,
  unrepeatedObstacle,
  type Obstacle,
} from './obstacles.ts';
import { fits, Outcomes, type Comparison } from './outcomes.ts';
import type { RuleName } from './rules.ts';
import { addTo } from './samples.ts';
import { isConcurrent, labelOf, orderOf, ordersOf, statusOf, type Scenario, type Trial } from './trials.ts';

/** The repeats of each complete order after the first race: before a violation, to see that they have changed, and at most. */
const LATE_REPEATS = { least: 3, unchanging: 8, most: 40 } as const;
/** With so many repeats of each order, values that still give new outcomes are taken for a random choice. */
const RANDOM_REPEATS = 24;
/** The share of references whose outcome occurred once estimates the chance of a new outcome (Good and Turing). */
const MAX_SINGLETON_SHARE = 0.03;
const SIGNIFICANCE = 0.001;

export interface JudgedTrial {
  readonly trial: Trial;
  readonly comparison: Comparison;
  /** The comparison before any read was repeated. */
  readonly first: Comparison;
  readonly forgiven: readonly RuleName[];
}

export interface ScenarioResult {
  /** Undefined if some order has no references. */
  readonly outcomes?: Outcomes;
  readonly references: readonly Trial[];
  /** The concurrent trials whose setup has worked. */
  readonly judged: readonly JudgedTrial[];
  /** Those of them that no order explains. */
  readonly differing: readonly JudgedTrial[];
  /** Set if `differing` is a violation. */
  readonly proof?: JudgedTrial | undefined;
  readonly obstacle?: Obstacle | undefined;
  /** Whether further references could decide it. */
  readonly needsReferences: boolean;
  /** Whether the service has stopped working during the races. */
  readonly isDamaged: boolean;
  /** Whether a crash long after the write loses it, so that a crash inside the write says nothing. */
  readonly isVolatile: boolean;
}

export function haveOverlapped({ racers }: Scenario, { exchanges }: Trial): boolean {
  const [a, b] = racers.map((step) => exchanges[step]);
  if (a === undefined || b === undefined) return false;
  return a.invocation.index < b.completion.index && b.invocation.index < a.completion.index;
}

export function judgeScenario(whole: Scenario, trials: readonly Trial[]): ScenarioResult {
  const nothing = {
    references: [],
    judged: [],
    differing: [],
    needsReferences: false,
    isDamaged: false,
    isVolatile: false,
  };

  // The steps before a limited one can still show a violation.
  const limit = findRateLimit(whole, trials);
  if (limit !== undefined && limit.step <= (whole.racers.at(-1) ?? -1))
    return { ...nothing, obstacle: limit.obstacle };
  const scenario = { ...whole, steps: whole.steps.slice(0, limit?.step) };

  const obstacleOf = (trial: Trial): Obstacle | undefined =>
    setupObstacle(scenario, trial) ??
    unansweredObstacle(scenario, { ...trial, exchanges: trial.exchanges.slice(0, limit?.step) });
  const raceStart = trials.find(isConcurrent)?.start ?? Infinity;
  const sequential = trials.filter((trial) => orderOf(trial) !== undefined);
  const early = sequential.filter((trial) => trial.start < raceStart && obstacleOf(trial) === undefined);
  if (ordersOf(scenario).some((order) => repeatsOf(order, early).length < 2))
    return { ...nothing, obstacle: sequential.map(obstacleOf).find(Boolean) ?? UNFINISHED };

  // Damage that lasts must not be learnt as allowed.
  const late = sequential.filter((trial) => trial.start >= raceStart);
  const isBroken = (trial: Trial): boolean => obstacleOf(trial) !== undefined || hasNewError(trial, early);
  const lastFew = late.slice(-LATE_REPEATS.least);
  const isDamaged = lastFew.length === LATE_REPEATS.least && lastFew.every(isBroken);
  const references = [
    ...early,
    ...(isDamaged ? [] : late.filter((trial) => obstacleOf(trial) === undefined)),
  ];

  const repetition = learnOutcomes(scenario, references, raceStart);
  const { outcomes } = repetition;
  const isPrepared = hasUsualSetup(scenario, references);
  const all = trials
    .filter((trial) => isConcurrent(trial) && isPrepared(trial))
    .map((trial) => judgeTrial(trial, outcomes));
  const isVolatile = all.some(
    ({ trial, comparison }) => trial.timing.kind === 'restart' && !fits(comparison),
  );
  const judged = all.filter(
    ({ trial }) => trial.timing.kind !== 'restart' && (scenario.fault === undefined || trial.wasStruck),
  );
  const differing = judged.filter(({ comparison }) => !fits(comparison));
  const result = { outcomes, references, judged, differing, isDamaged, isVolatile, needsReferences: false };

  const proof = chooseProof(differing);
  if (isDamaged)
    return { ...result, proof, obstacle: proof ? undefined : damageObstacle(scenario, late.at(-1)!) };

  const completeOrders = ordersOf(scenario).filter((order) => order.length === scenario.racers.length);
  const attempts = Math.min(...completeOrders.map((order) => repeatsOf(order, late).length));
  const isExhausted = attempts >= LATE_REPEATS.most;
  const undecided = (obstacle: Obstacle): ScenarioResult => ({
    ...result,
    obstacle,
    needsReferences: !isExhausted,
  });
  if (differing.length > 0) {
    if (proof === undefined) return undecided(UNCONFIRMED);

    const chance = chanceOfMissing(differing.length, judged.length, repetition.completeCount);
    if (repetition.unsettled !== undefined) return undecided(isExhausted ? repetition.unsettled : UNFINISHED);
    const isConfirmed = repetition.lateCount >= LATE_REPEATS.least && (chance < SIGNIFICANCE || isExhausted);
    return isConfirmed ? { ...result, proof } : undecided(late.map(obstacleOf).find(Boolean) ?? UNFINISHED);
  }

  if (repetition.lateCount === 0) return undecided(late.map(obstacleOf).find(Boolean) ?? UNFINISHED);
  if (repetition.change?.isFinal) return { ...result, obstacle: repetition.change.obstacle };
  if (repetition.change !== undefined) return undecided(repetition.change.obstacle);
  return { ...result, obstacle: limit?.obstacle ?? lackOfRaces(scenario, trials, judged) };
}

const repeatsOf = (order: readonly number[], trials: readonly Trial[]): readonly Trial[] =>
  trials.filter((trial) => orderOf(trial)?.join() === order.join());

function hasNewError({ exchanges }: Trial, early: readonly Trial[]): boolean {
  return exchanges.some((exchange, step) => {
    const status = statusOf(exchange);
    return Number(status) >= 500 && early.every((trial) => statusOf(trial.exchanges[step]) !== status);
  });
}

function damageObstacle(scenario: Scenario, trial: Trial): Obstacle {
  const step = trial.exchanges.findIndex(
    (exchange) => statusOf(exchange) === 'no reply' || Number(statusOf(exchange)) >= 500,
  );
  const symptom =
    step < 0
      ? setupObstacle(scenario, trial)!.reason
      : `${labelOf(scenario.steps[step]!)} got ${statusOf(trial.exchanges[step])}`;
  return {
    reason: `the service stopped working during its races: ${symptom}`,
    remedy: "see the service's log and data",
  };
}

function hasUsualSetup(scenario: Scenario, references: readonly Trial[]): (trial: Trial) => boolean {
  const statusesOf = ({ exchanges }: Trial): string =>
    exchanges.slice(0, scenario.racers[0]).map(statusOf).join();
  const usual = new Set(references.map(statusesOf));
  return (trial) => setupObstacle(scenario, trial) === undefined && usual.has(statusesOf(trial));
}

function judgeTrial(trial: Trial, outcomes: Outcomes): JudgedTrial {
  const comparison = outcomes.compare(trial);
  if (trial.exchanges.every((exchange) => exchange?.first === undefined))
    return { trial, comparison, first: comparison, forgiven: comparison.forgiven };

  const first = outcomes.compare({ ...trial, exchanges: trial.exchanges.map((one) => one?.first ?? one) });
  const settled = isCausedByReading(trial, first, comparison)
    ? { ...comparison, differences: [] }
    : comparison;
  const wasLate = fits(settled) && !fits(first);
  return {
    trial,
    comparison: settled,
    first,
    forgiven: wasLate ? [...settled.forgiven, 'late'] : settled.forgiven,
  };
}

/** Returns whether all that differs after the repetitions of a read is caused by them. */
export function isCausedByReading({ exchanges }: Trial, first: Comparison, last: Comparison): boolean {
  return last.differences.every((step) => {
    const lasting = differencesOf(last.actual[step]!, last.expected[step]!);
    return (
      exchanges[step]?.first !== undefined &&
      lasting.length > 0 &&
      withoutReadCounts(lasting, first.actual[step]!, last.expected[step]!).length === 0
    );
  });
}

/** Chooses a trial with the most common difference, among those that were read again for long enough. */
function chooseProof(differing: readonly JudgedTrial[]): JudgedTrial | undefined {
  const byDifference = new Map<string, JudgedTrial[]>();
  for (const one of differing) addTo(byDifference, differenceKeyOf(one.comparison), one);

  const groups = [...byDifference.values()].sort((a, b) => b.length - a.length);
  return groups.flat().find(({ trial }) => !trial.isBrief);
}

/** Is the same for two trials that differ in the same steps. */
export const differenceKeyOf = ({ differences, shortfalls }: Comparison): string =>
  (differences.length > 0 ? differences : shortfalls.map(({ step }) => step)).join();

/** The chance that an outcome which does not depend on concurrency occurs `hits` times, all of them in races (Fisher's exact test). */
function chanceOfMissing(hits: number, races: number, references: number): number {
  let chance = 1;
  for (let nth = 0; nth < hits; nth++) chance *= (races - nth) / (races + references - nth);
  return chance;
}

interface Repetition {
  readonly outcomes: Outcomes;
  /** The number of references with all racers, and the fewest that one such order has after the first race. */
  readonly completeCount: number;
  readonly lateCount: number;
  /** Set while the references give new outcomes. */
  readonly unsettled: Obstacle | undefined;
  /** Set if some order has given none of its earlier outcomes since the first race. */
  readonly change: { readonly obstacle: Obstacle; readonly isFinal: boolean } | undefined;
}

function learnOutcomes(
  scenario: Scenario,
  references: readonly Trial[],
  raceStart: number,
  hidesRandom = false,
): Repetition {
  const outcomes = new Outcomes(scenario, references, hidesRandom);
  const orders = ordersOf(scenario)
    .filter((order) => order.length === scenario.racers.length)
    .map((order) => {
      const repeats = repeatsOf(order, references);
      const byOutcome = new Map<string, Trial[]>();
      for (const trial of repeats) addTo(byOutcome, outcomes.outcomeOf(trial), trial);
      return {
        repeats,
        groups: [...byOutcome.values()],
        late: repeats.filter(({ start }) => start >= raceStart),
      };
    });

  const completeCount = orders.reduce((sum, { repeats }) => sum + repeats.length, 0);
  const singletons = orders.flatMap(({ groups }) => groups).filter((group) => group.length === 1).length;
  const isUnsettled = singletons > MAX_SINGLETON_SHARE * completeCount;
  if (isUnsettled && !hidesRandom && completeCount >= RANDOM_REPEATS * orders.length)
    return learnOutcomes(scenario, references, raceStart, true);

  const varying = orders.find(({ groups }) => groups.length > 1)?.groups;
  const changed = orders.find(
    ({ groups, late }) =>
      late.length > 0 &&
      !groups.some((group) => group[0]!.start < raceStart && group.at(-1)!.start >= raceStart),
  );
  const hasOneLateOutcome = new Set(changed?.late.map((trial) => outcomes.outcomeOf(trial))).size === 1;
  return {
    outcomes,
    completeCount,
    lateCount: Math.min(...orders.map(({ late }) => late.length)),
    unsettled: isUnsettled
      ? unrepeatedObstacle(scenario, outcomes, [varying![0]![0]!, varying![1]![0]!], false)
      : undefined,
    change: changed && {
      obstacle: unrepeatedObstacle(
        scenario,
        outcomes,
        [changed.repeats[0]!, changed.late[0]!],
        hasOneLateOutcome,
      ),
      isFinal: hasOneLateOutcome && changed.late.length >= LATE_REPEATS.unchanging,
    },
  };
}

function lackOfRaces(
  scenario: Scenario,
  trials: readonly Trial[],
  judged: readonly JudgedTrial[],
): Obstacle | undefined {
  if (scenario.fault !== undefined || judged.some(({ trial }) => haveOverlapped(scenario, trial)))
    return undefined;
  return (
    trials
      .filter(isConcurrent)
      .map((trial) => setupObstacle(scenario, trial))
      .find(Boolean) ?? NO_OVERLAP
  );
}
