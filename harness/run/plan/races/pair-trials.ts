/**
 * The trials of a pair, a burst or a struck write. A pair of a plain list starts with two references of each complete order. The orders
 * with fewer racers follow only if a trial differs, or if a mask is in doubt. A difference is confirmed without the unrelated steps.
 */
import { RACES_PER_ROUND, ROUNDS } from '../../../../checkers/races/depth.ts';
import { differingPathsOf } from '../../../../checkers/races/differences.ts';
import { findDurations, hasOtherBody } from '../../../../checkers/races/durations.ts';
import { Form } from '../../../../checkers/races/forms.ts';
import { isStale, judgeTrial } from '../../../../checkers/races/judged-trial.ts';
import type { JudgedForm, Judgement } from '../../../../checkers/races/judgement.ts';
import { secondActorObstacle, setupObstacle } from '../../../../checkers/races/obstacles.ts';
import { fits, Outcomes } from '../../../../checkers/races/outcomes.ts';
import { ruleOf } from '../../../../checkers/races/rules.ts';
import { CLOCK_TICK_MS } from '../../../../checkers/races/samples.ts';
import { hasOverlap, hasUsualSetup } from '../../../../checkers/races/scenario.ts';
import {
  completeOrdersOf,
  orderOf,
  ordersOf,
  raceErrorOf,
  repeatsOf,
  statusOf,
  type Scenario,
  type ScenarioRecord,
  type Timing,
  type Trial,
} from '../../../../checkers/races/trials.ts';
import { contentOf } from '../../../plan/requests/arrangements.ts';
import { seesCallsToOthers } from '../../../plan/requests/moments.ts';
import type { PlannedScenario } from '../../../plan/requests/scenarios.ts';
import type { Survey } from './first-passes.ts';
import type { TrialParts } from './pass.ts';
import { ScenarioTrials } from './scenario-trials.ts';
import { cutAtNextWrite, narrowedFor, onlyRelatedSteps } from './short-forms.ts';
import type { Strikes } from './strikes.ts';
import { durationsOf, occurrences, raceTimings } from './timings.ts';
import { TrialRunner, type TrialOptions } from './trial-runner.ts';

/** In a list with more requests, a short trial also leaves out unrelated steps, and only the first rounds have a whole trial. */
export const LONG_LIST = 12;
const BURSTS = 2;
/** The factor for the pauses of a burst's slow reference. */
const SLOW_PACE = 3;
/** Each of a request's first statements, up to this number, gets a trial in which the other request starts there. Later ones are sampled. */
const DENSE_STATEMENTS = 24;
/** A reply is held back for at most so many times the usual duration of the other racer. */
const HOLD_FACTOR = 4;
/** Those trials are many, so they wait until every pair has had its first round. */
const ROUND_OF_HOLDS = 2;
/**
 * A pair that changes shared data runs each of these groups of rounds without another pair in between. The second group begins at
 * `ROUNDS.least`, so the pair has enough rounds for a verdict as soon as the other pairs do.
 */
const LONG_TURNS = [
  [1, 2, 3],
  [4, 5, 6, 7, 8],
];

type Orders = readonly (readonly number[])[];

export class PairTrials extends ScenarioTrials {
  readonly #parts: TrialParts;
  readonly #planned: PlannedScenario;
  readonly #survey: Survey;
  readonly #runner: TrialRunner;
  readonly #isLong: boolean;
  /** Whether every order is learnt before the first race. */
  readonly #isThorough: boolean;
  /** Whether every trial sends the same write to existing data, such as `DELETE /queue`. */
  readonly #changesSharedData: boolean;
  /** Whether a measured duration may be the same in every reference, and has not been looked for. */
  #mayHideDurations: boolean;
  /** Whether the trials that confirm a difference may omit the steps that are unrelated to it. That is attempted only once. */
  #mayNarrow: boolean;

  constructor(parts: TrialParts, planned: PlannedScenario, survey: Survey, report: (news: string) => void) {
    super(report);
    const { list } = parts;
    this.#parts = parts;
    this.#planned = planned;
    this.#survey = survey;
    this.#changesSharedData = planned.scenario.steps.some(({ isRead, isConstant }, at) => {
      const request = planned.requests[at]!;
      return !isRead && isConstant && request.take === undefined && !survey.additions.has(contentOf(request));
    });
    this.#mayHideDurations =
      parts.stage.host.stepClocks !== undefined && planned.scenario.racers.length === 2;
    this.#isThorough = list.namesRaces || planned.scenario.racers.length < 2;
    this.#isLong = !this.#isThorough && list.length > LONG_LIST;
    // A write to shared data may reset what each trial uses up, although no read shows that.
    this.#mayNarrow = !this.#isThorough && !this.#isLong && !this.#changesSharedData;

    const shortened = this.#isLong
      ? onlyRelatedSteps(planned, list, survey)
      : cutAtNextWrite(planned, survey);
    this.#runner = new TrialRunner(parts, this.#isThorough ? planned : shortened);
    if (planned.scenario.fault === undefined) this.#runner.round = 1;
  }

  get record(): ScenarioRecord {
    return this.#runner.record;
  }

  get #scenario(): Scenario {
    return this.#runner.scenario;
  }

  /**
   * Whether the pair runs several rounds in a row. After another pair has changed their shared data, it needs a warm-up trial, and one
   * in every round could use up the service's stock or quota.
   */
  get #takesLongTurns(): boolean {
    return this.#changesSharedData && this.#scenario.kind === 'pair';
  }

  override roundsDueAt(round: number): readonly number[] {
    if (!this.#takesLongTurns || round > ROUNDS.usual) return [round];
    return LONG_TURNS.find(([first]) => first === round) ?? [];
  }

  async begin(): Promise<void> {
    if (!this.#takesLongTurns) await this.#takeFirstReferences();
  }

  async runRound(round: number): Promise<void> {
    this.#runner.round = round;
    if (round === 1 && this.#takesLongTurns) await this.#takeFirstReferences();
    await this.#takeOver();
    if (round === 1 && !(await this.#learnOrders())) return;

    const durations = durationsOf(this.#scenario, this.record.trials);
    const hasWholeTrial = !this.#isLong || round <= RACES_PER_ROUND;
    const timings = raceTimings(round, durations, this.#parts.random);
    let isUnusual = false;
    let needsReferences = false;
    const race = async (timing: Timing, isShort: boolean): Promise<Trial> => {
      // A narrowed form serves only to confirm. The search for another race needs the other steps.
      const trial = await this.#race(timing, isShort && this.#scenario.narrowedFor === undefined);
      if (!this.#isUnusual(trial)) return trial;
      if (this.#mayHideDurations) await this.#learnDurations(trial);
      isUnusual ||= this.#mayShowNewFinding(trial);
      needsReferences ||= this.#mayBeOutOfStep(trial);
      return trial;
    };

    if (round === ROUND_OF_HOLDS && seesCallsToOthers(this.#parts.plan))
      await this.#raceInside(durations, (timing) =>
        race(timing, this.#isLong || this.#scenario.kind !== 'pair'),
      );
    // A background job also races with the next request, even if that waits for the first reply.
    const unpaused = this.#scenario.kind === 'pair' ? completeOrdersOf(this.#scenario)[round - 1] : undefined;
    if (unpaused !== undefined) await race({ kind: 'no pause', order: unpaused }, this.#isLong);
    // The whole trial comes last, so that it shows any damage before the next scenario meets that.
    for (const timing of timings) await race(timing, !hasWholeTrial || timing !== timings.at(-1));

    if (needsReferences) await this.#repeat(completeOrdersOf(this.#scenario));
    if (isUnusual || needsReferences) await this.examine();
  }

  async end(): Promise<void> {
    if (this.#hasFinding) return;
    await this.#repeat(completeOrdersOf(this.#scenario));
    await this.examine();
  }

  async runStrikes(strikes: Strikes): Promise<void> {
    await this.begin();
    if (!(await this.#learnOrders())) return;
    await strikes.strikeWrite(this.#runner, this.#formOf(false).outcomes!);
    await this.end();
  }

  async runBursts(): Promise<void> {
    await this.begin();
    if (!(await this.#learnOrders())) return;
    for (let burst = 0; burst < BURSTS; burst++)
      if (this.#isUnusual(await this.#race({ kind: 'together', offset: 0 }, false))) {
        await this.#learnPace();
        break;
      }
    await this.end();
  }

  protected async meet(
    { kind, isShort, hits }: NonNullable<Judgement['need']>,
    repetition: number,
  ): Promise<void> {
    const { round } = this.#runner;
    const complete = completeOrdersOf(this.#scenario);
    const partial = ordersOf(this.#scenario).filter((order) => order.length < this.#scenario.racers.length);
    const repeats = (order: readonly number[]): readonly Trial[] =>
      repeatsOf(order, this.#formOf(isShort).form.trialsOf(this.record.trials));
    if (kind === 'all orders') {
      await this.#repeat(
        partial.filter((order) => repeats(order).length === 0),
        { isShort },
      );
      await this.#repeat(complete, { isShort, gap: CLOCK_TICK_MS });
      return this.#repeat(partial, { isShort });
    }

    if (hits.length > 0 && (await this.#narrow(this.#formOf(isShort)))) return;

    // What the service shows may have moved on since an earlier round, as a clock of minutes does.
    await this.#repeat(
      partial.filter((order) => hits.length > 0 && repeats(order).at(-1)?.round !== round),
      { isShort },
    );
    if (hits.every(({ isBrief }) => isBrief)) this.#runner.forgetLastingDifferences();

    // Races with the timing that has differed show sooner whether the difference comes from concurrency.
    const timings =
      this.#scenario.fault === undefined ? hits.slice(-RACES_PER_ROUND).map(({ timing }) => timing) : [];
    // An order may start from what the trial before it has left, so each also follows itself.
    const sequence = this.#changesSharedData ? complete.flatMap((order) => [order, order]) : complete;
    for (let nth = 0; nth < (repetition < 2 ? 2 : RACES_PER_ROUND); nth++) {
      if (timings.length > 0) await this.#race(timings[nth % timings.length]!, isShort);
      await this.#repeat(sequence, { isShort });
    }
  }

  /** The first use of a request differs, because caches are cold and tables empty. */
  async #takeFirstReferences(): Promise<void> {
    if (this.#isThorough && this.#scenario.copies === undefined) await this.#runner.run({ kind: 'warm-up' });
    else await this.#takeOver();
    await this.#repeat(this.#isThorough ? ordersOf(this.#scenario) : completeOrdersOf(this.#scenario));
  }

  /** The trials of another scenario may have left shared data as no trial of this one does. */
  async #takeOver(): Promise<void> {
    if (this.#changesSharedData && !this.#parts.reader.isLatest(this.record))
      await this.#runner.run({ kind: 'warm-up' });
  }

  /** Repeats the orders after a clock of whole seconds has ticked. Returns whether they have outcomes to compare with. */
  async #learnOrders(): Promise<boolean> {
    const { pacer, stage } = this.#parts;
    const scenario = this.#scenario;
    const references = this.record.trials.filter((trial) => orderOf(trial) !== undefined);
    const isHopeless = secondActorObstacle(scenario, references) !== undefined;
    if (!isHopeless && !references.every((trial) => setupObstacle(scenario, trial))) {
      await pacer.sleep(references.at(-1)!.end / 1e6 + CLOCK_TICK_MS - stage.timeline.now());
      await this.#repeat(completeOrdersOf(scenario), { gap: this.#isThorough ? CLOCK_TICK_MS : 0 });
      if (this.#isThorough && scenario.copies === undefined) await this.#repeat(ordersOf(scenario));
      // This shows whether any read sees the write.
      else if (scenario.kind === 'pair' && scenario.isDuplicate) await this.#repeat([[]]);
    }

    if (this.#isLong && !(await this.#isShortFormAlike()))
      this.#runner.define(cutAtNextWrite(this.#planned, this.#survey));
    await this.examine();
    return this.judgement!.forms.every(({ outcomes }) => outcomes !== undefined) && this.takesRound(1);
  }

  /** A confirmation may take a hundred trials, so it gets a narrower short form. Returns whether that has worked. */
  async #narrow(judged: JudgedForm): Promise<boolean> {
    if (!this.#mayNarrow || this.#hasFinding) return false;
    this.#mayNarrow = false;

    const wide = { ...this.#planned, scenario: this.#scenario };
    const narrowed = narrowedFor(judged, wide, this.#parts.list, this.#survey);
    if (narrowed === undefined) return false;

    this.#runner.define(narrowed);
    if (await this.#isShortFormAlike()) return true;
    this.#runner.define(wide);
    return false;
  }

  /** Returns whether the orders give the same outcomes without the optional steps, and the trials to confirm still differ. */
  async #isShortFormAlike(): Promise<boolean> {
    const form = new Form(this.#scenario, true);
    const orders = completeOrdersOf(form.scenario);
    const trials = form.trialsOf(this.record.trials);
    const references = orders.flatMap((order) => repeatsOf(order, trials));
    if (references.length < 2 * orders.length) return false;

    const outcomes = new Outcomes(form.scenario, references);
    const hits = trials.filter(({ name }) => form.scenario.narrowedFor?.includes(name));
    if (hits.some((trial) => fits(outcomes.compare(trial)))) return false;

    const setupOf = ({ exchanges }: Trial): string =>
      exchanges.slice(0, form.scenario.racers[0]).map(statusOf).join();
    for (const order of orders) {
      const trial = form.cut(await this.#runner.run({ kind: 'warm-up', order }, { isShort: true }));
      const { differences, forgiven } = outcomes.compare(trial);
      const isAlike = differences.length === 0 && forgiven.every((rule) => ruleOf(rule).isRoutine);
      if (!isAlike || setupOf(trial) !== setupOf(references[0]!)) return false;
    }
    return true;
  }

  /** One racer runs between each two statements of the other. */
  async #raceInside(durations: readonly number[], race: (timing: Timing) => Promise<Trial>): Promise<void> {
    for (const first of this.#scenario.isDuplicate || this.#scenario.target ? [0] : [0, 1]) {
      const hold = Math.ceil(HOLD_FACTOR * durations[1 - first]!);
      for (const nth of occurrences(DENSE_STATEMENTS, this.#parts.random))
        if (!hasOverlap(this.#scenario, await race({ kind: 'inside', first, nth, hold }))) break;
    }
  }

  /** After a wrong result, every trial has the form that has shown it. A server error leaves that result to be searched for. */
  #race(timing: Timing, isShort: boolean): Promise<Trial> {
    const violated = this.judgement!.forms.find(({ isViolation }) => isViolation && this.#hasFound('result'));
    const { form, outcomes } = violated ?? this.#formOf(isShort);
    return this.#runner.run(timing, { isShort: form.isShort, outcomes });
  }

  /** If a racer has an unusual body, sends the orders with a fast clock, and records which numbers of the racers' replies follow that. */
  async #learnDurations(unusual: Trial): Promise<void> {
    const { form, outcomes } = this.#formOf(unusual.isShort);
    if (outcomes === undefined || !hasOtherBody(form.scenario, outcomes.compare(form.cut(unusual)))) return;
    this.#mayHideDurations = false;

    // No racer waits for longer than both take in turn.
    const [a, b] = durationsOf(this.#scenario, this.record.trials);
    const options = { isShort: form.isShort, clockStep: Math.ceil(a! + b!) };

    for (const order of completeOrdersOf(this.#scenario).slice(0, this.#scenario.isDuplicate ? 1 : 2)) {
      const trial = await this.#runner.run({ kind: 'warm-up', order }, options);
      for (const [{ step, path }, places] of findDurations(outcomes, form.cut(trial))) {
        const at = form.positions[step]!;
        this.#runner.amendStep(at, { durations: { ...this.#scenario.steps[at]!.durations, [path]: places } });
      }
    }
  }

  /** Behind a throttle, the effect of copies depends on their pace. Sends them more slowly, and records the paths that then differ. */
  async #learnPace(): Promise<void> {
    const trial = await this.#runner.run({ kind: 'warm-up' }, { pause: SLOW_PACE * this.#parts.pause });
    const { actual, expected, differences } = this.#formOf(false).outcomes!.compare(trial);
    for (const step of differences.filter((at) => actual[at]!.status === expected[at]!.status))
      this.#runner.amendStep(step, {
        paced: differingPathsOf(actual[step]!.content, expected[step]!.content),
      });
  }

  #formOf(isShort: boolean): JudgedForm {
    return this.judgement!.forms.at(isShort ? 0 : -1)!;
  }

  #isUnusual(whole: Trial): boolean {
    const { form, outcomes, references, hasAllOrders } = this.#formOf(whole.isShort);
    const trial = form.cut(whole);
    if (outcomes === undefined || !hasUsualSetup(form.scenario, references)(trial)) return true;

    const judged = judgeTrial(trial, outcomes);
    const { comparison, forgiven } = judged;
    const isLimited = trial.exchanges.some((exchange) => statusOf(exchange) === 429);
    return (
      !fits(comparison) ||
      isStale(form.scenario, judged) ||
      raceErrorOf(this.record, whole) !== undefined ||
      isLimited ||
      forgiven.includes('overload') ||
      (!hasAllOrders && forgiven.includes('list order'))
    );
  }

  get #hasFinding(): boolean {
    return this.#hasFound('result') || this.#hasFound('error');
  }

  /** A server error and a wrong result are two findings. */
  #hasFound(kind: 'result' | 'error'): boolean {
    return (
      this.judgement?.findings.some(({ error }) => (error === undefined) === (kind === 'result')) === true
    );
  }

  #mayShowNewFinding(unusual: Trial): boolean {
    if (raceErrorOf(this.record, unusual) === undefined) return !this.#hasFound('result');
    if (!this.#hasFound('error')) return true;

    // A request that ended with a server error may have been applied in part, which would be a second finding.
    const { form, outcomes } = this.#formOf(unusual.isShort);
    const comparison = outcomes?.compare(form.cut(unusual), undefined, outcomes.replies.forgivingErrors());
    return !this.#hasFound('result') && !(comparison !== undefined && fits(comparison));
  }

  /**
   * Returns whether a trial differs only in two fields whose values were equal in the references. Those may be the serial IDs of two
   * tables, which stay apart once one has skipped a number. New references show that, also if the pair has a finding already.
   */
  #mayBeOutOfStep(trial: Trial): boolean {
    const { form, outcomes } = this.#formOf(trial.isShort);
    const comparison = outcomes?.compare(form.cut(trial));
    return (
      comparison?.differences.length === 0 &&
      comparison.shortfalls.some(({ fields }) => fields?.[0] !== fields?.[1])
    );
  }

  async #repeat(orders: Orders, options?: TrialOptions): Promise<void> {
    for (const order of orders) await this.#runner.run({ kind: 'order', order }, options);
  }
}
