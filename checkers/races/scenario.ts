/**
 * Judges the trials of one form of a scenario. The runner adds trials for as long as the result needs them.
 *
 * An outcome that no reference has may only be rare. So it counts as a violation once chance is an unlikely reason: the references
 * have stopped giving new outcomes, and it has occurred too often, or they have been repeated too often, for them to have missed it.
 */
import { differsByChoices } from './choices.ts';
import { describeCopies } from './copies.ts';
import { isSignificant, ROUNDS } from './depth.ts';
import { differingStepsOf, isStale, judgeTrial, type JudgedTrial } from './judged-trial.ts';
import {
  damageObstacle,
  findRateLimit,
  NO_OVERLAP,
  secondActorObstacle,
  setupObstacle,
  unansweredObstacle,
  UNCONFIRMED,
  UNFINISHED,
  type Obstacle,
} from './obstacles.ts';
import { isSurplus, type Shortfall } from './order.ts';
import { fits, type Outcomes } from './outcomes.ts';
import { endsBroken, LATE_REPEATS, learnOutcomes, type Repetition } from './repetition.ts';
import {
  completeOrdersOf,
  hasNewError,
  haveOverlapped,
  isConcurrent,
  isExtraKind,
  kindOf,
  orderOf,
  ordersOf,
  repeatsOf,
  statusOf,
  type Scenario,
  type Trial,
} from './trials.ts';

/** `all orders`: the references with fewer racers, and with a gap. `references`: more of the complete orders. */
export type Need = 'all orders' | 'references';

export interface ScenarioResult {
  /** Undefined if some complete order has too few references. */
  readonly outcomes?: Outcomes;
  readonly references: readonly Trial[];
  /** The concurrent trials whose setup has worked. */
  readonly judged: readonly JudgedTrial[];
  /** Those of them that no order explains. */
  readonly differing: readonly JudgedTrial[];
  /** Whether `differing` is a violation. */
  readonly isViolation: boolean;
  readonly obstacle?: Obstacle | undefined;
  readonly need?: Need | undefined;
  readonly hasAllOrders: boolean;
  /** Whether the service has stopped working during the races. */
  readonly isDamaged: boolean;
  /** Whether a crash long after the write loses it, so that a crash inside the write says nothing. */
  readonly isVolatile: boolean;
}

const NOTHING: ScenarioResult = {
  references: [],
  judged: [],
  differing: [],
  isViolation: false,
  hasAllOrders: false,
  isDamaged: false,
  isVolatile: false,
};

/** Returns whether the racers of a trial were in progress at the same time. */
export const hasOverlap = ({ racers }: Scenario, { exchanges, copies }: Trial): boolean =>
  copies.length > 1
    ? haveOverlapped(copies[0], copies[1])
    : haveOverlapped(exchanges[racers[0]!], exchanges[racers[1] ?? -1]);

export function judgeForm(whole: Scenario, trials: readonly Trial[]): ScenarioResult {
  // The steps before a limited one can still show a violation.
  const limit = isOwnLimit(whole, trials) ? undefined : findRateLimit(whole, trials);
  if (limit !== undefined && limit.step <= whole.racers.at(-1)!)
    return { ...NOTHING, obstacle: limit.obstacle };
  const scenario = { ...whole, steps: whole.steps.slice(0, limit?.step) };

  const refusal = secondActorObstacle(scenario, trials);
  if (refusal !== undefined) return { ...NOTHING, obstacle: refusal };

  const references = sortReferences(scenario, trials);
  const { early, late, usable, failure, isDamaged } = references;
  if (completeOrdersOf(scenario).some((order) => repeatsOf(order, early).length < 2))
    return { ...NOTHING, obstacle: failure ?? UNFINISHED };

  const repetition = learnOutcomes(scenario, usable, references.raceStart);
  const { outcomes } = repetition;
  const isPrepared = hasUsualSetup(scenario, usable);
  const all = trials
    .filter((trial) => isConcurrent(trial) && isPrepared(trial))
    .map((trial) => judgeTrial(trial, outcomes));
  const judged = all.filter(
    ({ trial }) => trial.timing.kind !== 'restart' && (scenario.fault === undefined || trial.wasStruck),
  );
  const result = {
    ...NOTHING,
    outcomes,
    references: usable,
    judged,
    differing: judged.filter(({ comparison }) => !fits(comparison)),
    hasAllOrders: outcomes.orders.length === ordersOf(scenario).length,
    isDamaged,
    isVolatile: all.some(({ trial, comparison }) => trial.timing.kind === 'restart' && !fits(comparison)),
  };

  if (isDamaged) return judgeDamage(scenario, result, late.at(-1)!);
  if (!result.hasAllOrders && (result.differing.length > 0 || isDoubtful(result))) {
    const wereTried = ordersOf(scenario).every((order) => repeatsOf(order, trials).length >= 2);
    return {
      ...result,
      obstacle: (wereTried && failure) || UNFINISHED,
      need: wereTried ? undefined : 'all orders',
    };
  }

  if (references.raceStart === Infinity) return { ...result, obstacle: limit?.obstacle ?? UNFINISHED };

  const decided = decide(scenario, trials, { result, references, repetition });
  return decided ?? { ...result, obstacle: limit?.obstacle ?? lackOfRaces(scenario, trials, judged) };
}

interface References {
  /** The time of the first concurrent trial. */
  readonly raceStart: number;
  /** Those before it that have worked, and all after it. */
  readonly early: readonly Trial[];
  readonly late: readonly Trial[];
  readonly usable: readonly Trial[];
  /** Why the first that has not worked is of no use. */
  readonly failure: Obstacle | undefined;
  readonly isDamaged: boolean;
}

function sortReferences(scenario: Scenario, trials: readonly Trial[]): References {
  const obstacleOf = (trial: Trial): Obstacle | undefined =>
    setupObstacle(scenario, trial) ?? unansweredObstacle(scenario, trial);
  const raceStart = trials.find(isConcurrent)?.start ?? Infinity;
  const sequential = trials.filter((trial) => orderOf(trial) !== undefined);
  const early = sequential.filter((trial) => trial.start < raceStart && obstacleOf(trial) === undefined);
  const late = sequential.filter((trial) => trial.start >= raceStart);

  // Damage that lasts must not be learnt as allowed.
  const isBroken = (trial: Trial): boolean => obstacleOf(trial) !== undefined || hasNewError(trial, early);
  const complete = late.filter((trial) => orderOf(trial)!.length === scenario.racers.length);
  const isDamaged = endsBroken(complete, isBroken);
  const usable = [...early, ...(isDamaged ? [] : late.filter((trial) => obstacleOf(trial) === undefined))];
  return { raceStart, early, late, usable, failure: sequential.map(obstacleOf).find(Boolean), isDamaged };
}

/** A limit that each trial meets after the same number of copies belongs to the trial's data, and a burst must keep it. */
function isOwnLimit({ copies }: Scenario, trials: readonly Trial[]): boolean {
  const references = trials.filter((trial) => !isConcurrent(trial));
  const isLimited = (exchange: Trial['exchanges'][number]): boolean => statusOf(exchange) === 429;
  return (
    copies !== undefined &&
    new Set(references.map((trial) => describeCopies(trial, []))).size === 1 &&
    references[0]!.copies.some(isLimited) &&
    !references[0]!.copies.every(isLimited)
  );
}

/** Returns whether the complete orders alone might hide a difference. */
function isDoubtful({ outcomes, references, judged }: ScenarioResult): boolean {
  const { scenario, orders, replies, hasDoubtfulMask } = outcomes!;
  const [withoutRacers] = repeatsOf([], references);
  const hasTwoWrites = kindOf(scenario) === 'pair' && !scenario.isDuplicate;
  const hasReads = scenario.steps.slice(scenario.racers.at(-1)! + 1).some(({ isRead }) => isRead);
  return (
    hasDoubtfulMask ||
    (hasTwoWrites && judged.some(({ forgiven }) => forgiven.includes('list order'))) ||
    (hasReads && withoutRacers !== undefined && !replies.readsDiffer(withoutRacers, orders[0]!))
  );
}

/** The trials beyond the usual rounds of the pairs are many. They can use up a stock or a quota, after which a correct service refuses them. */
const isBeyondUsual = (scenario: Scenario, { round = 0 }: Trial): boolean =>
  isExtraKind(kindOf(scenario)) || round > ROUNDS.usual;

function judgeDamage(scenario: Scenario, result: ScenarioResult, last: Trial): ScenarioResult {
  const obstacle = damageObstacle(scenario, last);
  if (isBeyondUsual(scenario, last) && obstacle.isChange) return { ...result, differing: [], obstacle };

  const differing = result.judged.filter(
    ({ comparison, forgiven }) => !fits(comparison) || forgiven.includes('overload'),
  );
  const isViolation = differing.some(({ trial }) => !trial.isBrief);
  return { ...result, differing, isViolation, obstacle: isViolation ? undefined : obstacle };
}

/** Returns undefined if the references are steady and explain every trial. */
function decide(
  scenario: Scenario,
  trials: readonly Trial[],
  parts: {
    readonly result: ScenarioResult;
    readonly references: References;
    readonly repetition: Repetition;
  },
): ScenarioResult | undefined {
  const { result, references, repetition } = parts;
  const { judged, differing } = result;
  const attempts = Math.min(
    ...completeOrdersOf(scenario).map((order) => repeatsOf(order, references.late).length),
  );
  const isExhausted = attempts >= LATE_REPEATS.most;
  const undecided = (obstacle: Obstacle): ScenarioResult => ({
    ...result,
    obstacle,
    need: isExhausted ? undefined : 'references',
  });

  const [hits = [], races = []] = [differing, judged].map((some) => some.map(({ trial }) => trial));
  const isNoChance = isSignificant(hits, races, repetition.completeCount);
  const isRare = isExhausted && !isNoChance && differing.length > 0;
  if (isRare && differing.every((one) => mayBeChance(repetition.outcomes, one))) {
    const excused = judged.map((one) =>
      differing.includes(one) ? { ...one, forgiven: ['rare' as const] } : one,
    );
    return { ...result, judged: excused, differing: [], obstacle: repetition.unsettled };
  }
  // The trial in which it ran out is like no order.
  if (repetition.change?.isFinal && differing.length === 1 && isBeyondUsual(scenario, differing[0]!.trial))
    return { ...result, differing: [], obstacle: repetition.change.obstacle };
  if (differing.length > 0) {
    if (differing.every(({ trial, isUnread }) => trial.isBrief || isUnread)) return undecided(UNCONFIRMED);
    if (repetition.unsettled !== undefined) return undecided(isExhausted ? repetition.unsettled : UNFINISHED);

    const isConfirmed = repetition.lateCount >= LATE_REPEATS.least && (isExhausted || isNoChance);
    return isConfirmed ? { ...result, isViolation: true } : undecided(references.failure ?? UNFINISHED);
  }

  // A random choice that no reference has made yet also goes away when it is read again.
  const stale = judged.filter((one) => isStale(scenario, one)).map(({ trial }) => trial);
  const isSettled = repetition.unsettled === undefined && repetition.lateCount >= LATE_REPEATS.least;
  if (
    stale.length > 0 &&
    !isExhausted &&
    !(isSettled && isSignificant(stale, races, repetition.completeCount))
  )
    return undecided(UNFINISHED);

  // In rounds, each trial that fits shows that the races before it have left the service intact.
  const last = trials.findLast(
    (trial) => isConcurrent(trial) || orderOf(trial)?.length === scenario.racers.length,
  )!;
  const hasWorked =
    judged.at(-1)?.trial === last ||
    (references.usable.includes(last) && !hasNewError(last, references.early));
  const isIntact =
    last.round === undefined ? repetition.lateCount > 0 : hasWorked || (isExhausted && isConcurrent(last));
  if (!isIntact) return undecided(references.failure ?? UNFINISHED);
  if (repetition.change?.isFinal) return { ...result, obstacle: repetition.change.obstacle };
  return repetition.change && undecided(repetition.change.obstacle);
}

/** Returns whether the rule `rare` covers a difference that the greatest number of repeats has neither confirmed nor explained. */
function mayBeChance(outcomes: Outcomes, { trial, comparison }: JudgedTrial): boolean {
  const { scenario } = outcomes;
  // A real race, such as two winners of one prize, can look like a rare combination. So the usual rounds of a pair of writes get no such excuse.
  if (isBeyondUsual(scenario, trial) && differsByChoices(outcomes, comparison)) return true;

  // A token that is signed with the current second is usually the same throughout a trial, and now and then is not.
  const mayBeTick = (one: Shortfall): boolean =>
    isSurplus(one) || (kindOf(scenario) === 'reads' && one.fields?.[0] !== one.fields?.[1]);
  if (comparison.differences.length === 0 && comparison.shortfalls.every(mayBeTick)) return true;

  // Data that all trials share may take a rare step, as a count of pages does, and hundreds of trials are likely to meet one.
  const isShared = differingStepsOf(comparison).every((step) => scenario.steps[step]!.baseline !== undefined);
  return isShared && (isBeyondUsual(scenario, trial) || trial.follows !== undefined);
}

export function hasUsualSetup(scenario: Scenario, references: readonly Trial[]): (trial: Trial) => boolean {
  const statusesOf = ({ exchanges }: Trial): string =>
    exchanges.slice(0, scenario.racers[0]).map(statusOf).join();
  const usual = new Set(references.map(statusesOf));
  return (trial) => setupObstacle(scenario, trial) === undefined && usual.has(statusesOf(trial));
}

function lackOfRaces(
  scenario: Scenario,
  trials: readonly Trial[],
  judged: readonly JudgedTrial[],
): Obstacle | undefined {
  if (scenario.fault !== undefined || judged.some(({ trial }) => hasOverlap(scenario, trial)))
    return undefined;

  return (
    trials
      .filter(isConcurrent)
      .map((trial) => setupObstacle(scenario, trial))
      .find(Boolean) ?? NO_OVERLAP
  );
}
