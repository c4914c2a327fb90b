/** Decides which trials a scenario gets: references, then races or faults, then references until the check has what it needs. */
import { setupObstacle } from '../../../../checkers/races/obstacles.ts';
import { fits, Outcomes } from '../../../../checkers/races/outcomes.ts';
import { CLOCK_TICK_MS } from '../../../../checkers/races/samples.ts';
import { haveOverlapped, judgeScenario, type ScenarioResult } from '../../../../checkers/races/scenario.ts';
import { orderOf, ordersOf, statusOf, type Scenario, type Trial } from '../../../../checkers/races/trials.ts';
import type { Random } from '../../../../nemesis/random.ts';
import type { PlannedScenario } from '../../../plan/requests/scenarios.ts';
import type { Pacer } from './pacer.ts';
import { durationsOf, occurrences, raceTimings } from './timings.ts';
import type { TrialRunner } from './trial-runner.ts';

const RACE_COUNT = 24;
/** The trials of a race that has no difference: a warm-up, 12 references, the races, both orders without a pause, and both again. */
export const USUAL_TRIAL_COUNT = 1 + 12 + RACE_COUNT + 2 + 2;
/** The pauses that are tried, in ms. The first that suffices is doubled. */
const TRIED_PAUSES = [0, 25, 100, 400];
const MIN_PAUSE_MS = 20;
const REPEATS_PER_PAUSE = 3;
/** Two references may agree on a random choice. With so many, a difference comes from the pause. */
const MAX_SLOW_PASSES = 5;
/** After so many failed setups in a row, further races would show nothing. */
const MAX_FAILED_SETUPS = 3;
const ROUNDS_PER_JUDGEMENT = 3;
const PASSES_PER_REPORT = 4;
/** Each of a request's first statements, up to this number, gets a trial in which the other request starts there. Later ones are sampled. */
const DENSE_STATEMENTS = 24;
/** A reply is held back for at most so many times the usual duration of the other racer. */
const HOLD_FACTOR = 4;

export interface TrialContext {
  readonly runner: TrialRunner;
  readonly pacer: Pacer;
  readonly random: Random;
  /** Whether the service calls other nodes, and the host can hold back their replies. */
  readonly holdsReplies: boolean;
  /** Performs the trials of a scenario with a fault. */
  readonly strikeWrite: (scenario: Scenario, outcomes: Outcomes) => Promise<void>;
}

/** Finds the shortest pause after a write with which the list gives the same outcome as with the `longest`. */
export async function learnPause(
  planned: PlannedScenario,
  longest: number,
  runner: TrialRunner,
): Promise<number> {
  runner.begin(planned);
  await runner.run({ kind: 'warm-up' });

  const references: Trial[] = [];
  const addReference = async (): Promise<void> =>
    void references.push(await runner.run({ kind: 'order', order: [] }, { pause: longest }));
  await addReference();
  await addReference();

  for (const pause of TRIED_PAUSES.filter((one) => 2 * one < longest)) {
    const trials: Trial[] = [];
    while (trials.length < REPEATS_PER_PAUSE) trials.push(await runner.run({ kind: 'warm-up' }, { pause }));

    // A longer pause does not help against a rate limit, and those scenarios get no verdict anyway.
    const end = planned.scenario.steps.findIndex((_, step) =>
      trials.some(({ exchanges }) => statusOf(exchanges[step]) === 429),
    );
    const suffices = (): boolean => {
      const outcomes = new Outcomes(planned.scenario, references, true);
      return trials.every((trial) => fits(outcomes.compare(trial, end < 0 ? undefined : end)));
    };
    while (!suffices() && references.length < MAX_SLOW_PASSES) await addReference();
    if (suffices()) return Math.max(MIN_PAUSE_MS, 2 * pause);
  }
  return longest;
}

export async function runScenario(
  planned: PlannedScenario,
  context: TrialContext,
  report: (news: string) => void,
): Promise<ScenarioResult> {
  const { runner } = context;
  const { scenario } = planned;
  const judge = (): ScenarioResult => judgeScenario(scenario, runner.trials);
  runner.begin(planned);

  await learnOrders(scenario, context);
  const { outcomes } = judge();
  if (outcomes === undefined) return judge();

  await (scenario.fault === undefined
    ? race(scenario, outcomes, context)
    : context.strikeWrite(scenario, outcomes));
  await repeatCompleteOrders(scenario, runner);

  let result = judge();
  for (let pass = 0; result.needsReferences; pass++) {
    if (pass % PASSES_PER_REPORT === 0)
      report(`${runner.trials.length} trials so far; repeating the orders to rule out chance`);
    if (result.differing.every(({ trial }) => trial.isBrief)) runner.forgetLastingDifferences();

    // Races with the timing that has differed show sooner whether the difference comes from concurrency.
    const hits = scenario.fault === undefined ? result.differing.slice(-ROUNDS_PER_JUDGEMENT) : [];
    for (let round = 0; round < ROUNDS_PER_JUDGEMENT; round++) {
      const hit = hits[round % hits.length];
      if (hit !== undefined) await runner.run(hit.trial.timing, { outcomes: result.outcomes });
      await repeatCompleteOrders(scenario, runner);
    }
    result = judge();
  }
  return result;
}

const completeOrdersOf = (scenario: Scenario): readonly (readonly number[])[] =>
  ordersOf(scenario).filter((order) => order.length === scenario.racers.length);

async function repeatCompleteOrders(scenario: Scenario, runner: TrialRunner, gap = 0): Promise<void> {
  for (const order of completeOrdersOf(scenario)) await runner.run({ kind: 'order', order }, { gap });
}

/** The first use of a request differs, because caches are cold and tables empty. A gap lets a clock of whole seconds tick. */
async function learnOrders(scenario: Scenario, { runner, pacer }: TrialContext): Promise<void> {
  const repeatAllOrders = async (): Promise<void> => {
    for (const order of ordersOf(scenario)) await runner.run({ kind: 'order', order });
  };

  await runner.run({ kind: 'warm-up' });
  await repeatAllOrders();
  if (runner.trials.every((trial) => orderOf(trial) === undefined || setupObstacle(scenario, trial))) return;

  if (scenario.racers.length < 2) await pacer.sleep(CLOCK_TICK_MS);
  await repeatCompleteOrders(scenario, runner, CLOCK_TICK_MS);
  await repeatAllOrders();
}

async function race(scenario: Scenario, outcomes: Outcomes, context: TrialContext): Promise<void> {
  const { runner, random, holdsReplies } = context;
  const durations = durationsOf(scenario, runner.trials);
  // A background job also races with the next request, even if that waits for the first reply.
  const timings = [
    ...raceTimings(RACE_COUNT, durations, random),
    ...completeOrdersOf(scenario).map((order) => ({ kind: 'no pause' as const, order })),
  ];

  let failedSetups = 0;
  for (const timing of timings) {
    const trial = await runner.run(timing, { outcomes });
    failedSetups = setupObstacle(scenario, trial) === undefined ? 0 : failedSetups + 1;
    if (failedSetups === MAX_FAILED_SETUPS) return;
  }
  if (!holdsReplies) return;

  // One racer runs between each two statements of the other.
  for (const first of scenario.isDuplicate ? [0] : [0, 1]) {
    const hold = Math.ceil(HOLD_FACTOR * durations[1 - first]!);
    for (const nth of occurrences(DENSE_STATEMENTS, random)) {
      const trial = await runner.run({ kind: 'inside', first, nth, hold }, { outcomes });
      if (!haveOverlapped(scenario, trial)) break;
    }
  }
}
