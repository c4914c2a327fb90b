/**
 * The check `races`: two requests that were sent together must have an outcome that some order of them gives. The service is its
 * own specification, as in Line-Up (Burckhardt et al., PLDI 2010). `trials.ts` describes the history.
 *
 * `details`: `RacesDetails`.
 */
import type { Op } from '../../history/op.ts';
import { joinWithAnd, plural } from '../../history/wording.ts';
import { withCaveats, type OwnCaveat } from '../caveats.ts';
import { CHANCE, DEFECT, INVALID, valid } from '../conclusion.ts';
import type { Checker, CheckResult } from '../types.ts';
import { Coverage, type MaskedPath } from './coverage.ts';
import { proofRowsOf, type ProofRow } from './differences.ts';
import { UNFINISHED, type Obstacle } from './obstacles.ts';
import { haveOverlapped, judgeScenario, type JudgedTrial, type ScenarioResult } from './scenario.ts';
import { TrialReader, type Scenario, type Timing, type Trial } from './trials.ts';

/** An `offset` is the one that was observed, which timers can make differ from the planned one. */
export type ProofTiming =
  | Exclude<Timing, { kind: 'inside' }>
  | { readonly kind: 'inside'; readonly offset: number };

export type RaceProof = {
  /** The name of the scenario, and its position among those of the run. */
  readonly scenario: string;
  readonly position: number;
  readonly fault: string | null;
  /** The fresh name of the trial that is shown. */
  readonly trial: string;
  readonly timing: ProofTiming;
  /** The nearest order. */
  readonly order: readonly number[];
  readonly rows: readonly ProofRow[];
  /** In how many of how many trials no order gave the outcome, and the number of references. */
  readonly hits: number;
  readonly trials: number;
  readonly references: number;
  /** From the start of the first racer to the end of the last, in ns. */
  readonly from: number;
  readonly until: number;
  /** The wait after the race, in ms. */
  readonly pause: number;
  /** For how long the difference was read again, in ms. */
  readonly lasted: number;
  readonly hasDamaged: boolean;
};

export type ScenarioReport = {
  readonly name: string;
  readonly verdict: CheckResult['verdict'];
  readonly trials: number;
  /** The trials whose requests overlapped, or that a fault struck. */
  readonly overlapped: number;
  readonly obstacle?: Obstacle;
};

export type RacesDetails = {
  readonly proofs: readonly RaceProof[];
  readonly scenarios: readonly ScenarioReport[];
  readonly masked: readonly MaskedPath[];
};

const AFTER_DAMAGE: Obstacle = {
  reason: 'an earlier race had damaged the service',
  remedy: 'fix that race first',
};

export class RacesChecker implements Checker {
  readonly #reader = new TrialReader();
  readonly #coverage = new Coverage();
  readonly #proofs: RaceProof[] = [];
  readonly #judged: { readonly scenario: Scenario; readonly report: ScenarioReport }[] = [];
  #planned: readonly string[] = [];
  #isDamaged = false;
  #isVolatile = false;

  push(op: Op): void {
    if (op.process === 'runner' && op.f === 'scenarios') this.#planned = op.value as readonly string[];
    if (op.process === 'runner' && op.f === 'scenario') this.#endScenario();
    this.#reader.push(op);
  }

  finish(): CheckResult {
    this.#endScenario();
    const scenarios = this.#reports();
    const details: RacesDetails = { proofs: this.#proofs, scenarios, masked: this.#coverage.masked };
    const undecided = undecidedCaveats(scenarios);
    const caveats = this.#coverage.caveats();

    if (this.#proofs.length > 0) {
      const anomalies = this.#proofs.map((proof) => ({
        kind: proof.scenario,
        summary: summaryOf(proof),
        formerKind: this.#judged[proof.position]!.scenario.longName,
        ...(proof.hasDamaged && { stopsService: true as const }),
      }));
      const result = { checker: 'races', ...INVALID, summary: anomalies[0]!.summary, anomalies, details };
      return withCaveats(result, [...undecided, ...caveats]);
    }

    if (scenarios.length === 0)
      return {
        checker: 'races',
        ...DEFECT,
        summary: 'the history has no trials of the workload `requests`',
        details,
      };
    if (undecided.length > 0) {
      const [{ reason, remedy }, ...others] = undecided as [OwnCaveat, ...OwnCaveat[]];
      const isChance = scenarios.every(({ obstacle }) => obstacle === undefined || obstacle.isChance);
      const result = {
        checker: 'races',
        ...(isChance ? CHANCE : DEFECT),
        summary: `${reason}; ${remedy}`,
        details,
      };
      return withCaveats(result, [
        ...others,
        ...caveats.filter((one) => !undecided.some(({ reason }) => reason.endsWith(one.reason))),
      ]);
    }
    return withCaveats({ checker: 'races', ...this.#pass(scenarios), details }, caveats);
  }

  #pass(scenarios: readonly ScenarioReport[]) {
    const sum = (hasFault: boolean, field: 'trials' | 'overlapped'): number =>
      scenarios.reduce(
        (total, one, at) =>
          total + ((this.#judged[at]!.scenario.fault !== undefined) === hasFault ? one[field] : 0),
        0,
      );
    const struck = sum(true, 'trials');
    const counts = `the requests overlapped in ${sum(false, 'overlapped')} of ${plural(sum(false, 'trials'), 'trial')}`;
    return {
      ...valid(sum(false, 'trials') + struck),
      summary: `${plural(scenarios.length, 'scenario')} had only outcomes that some order gives; ${counts}${struck > 0 ? `, and a fault struck in ${struck} more` : ''}`,
    };
  }

  #reports(): readonly ScenarioReport[] {
    const judged = this.#judged.map(({ scenario, report }): ScenarioReport => {
      const obstacle = report.verdict === 'valid' ? this.#coverage.obstacleOf(scenario) : undefined;
      return obstacle === undefined ? report : { ...report, verdict: 'unknown', obstacle };
    });
    const obstacle = this.#isDamaged ? AFTER_DAMAGE : UNFINISHED;
    // The scenarios with a crash come last, and a caveat says why the rest of them is left out.
    const skipped = this.#isVolatile ? [] : this.#planned.slice(judged.length);
    return [
      ...judged,
      ...skipped.map((name) => ({ name, verdict: 'unknown' as const, trials: 0, overlapped: 0, obstacle })),
    ];
  }

  #endScenario(): void {
    const { scenario, trials } = this.#reader;
    if (scenario === undefined) return;
    this.#coverage.addRequests(scenario, trials);
    if (scenario.racers.length === 0) return;

    const result = judgeScenario(scenario, trials);
    const { proof, obstacle, judged } = result;
    this.#coverage.addResult(scenario, result);
    this.#isDamaged ||= result.isDamaged;
    this.#isVolatile ||= result.isVolatile;
    if (proof !== undefined && !this.#proofs.some((earlier) => earlier.scenario === scenario.name))
      this.#proofs.push(proofOf(scenario, this.#judged.length, result, proof));

    const report: ScenarioReport = {
      name: scenario.name,
      verdict: proof ? 'invalid' : obstacle ? 'unknown' : 'valid',
      trials: judged.length,
      overlapped: judged.filter(({ trial }) => trial.wasStruck || haveOverlapped(scenario, trial)).length,
      ...(!proof && obstacle && { obstacle }),
    };
    this.#judged.push({ scenario, report });
  }
}

function proofOf(
  scenario: Scenario,
  position: number,
  result: ScenarioResult,
  { trial, comparison, first }: JudgedTrial,
): RaceProof {
  const racers = scenario.racers.map((step) => trial.exchanges[step]!);
  const waits = trial.exchanges.map((one) =>
    one?.first ? one.completion.time - one.first.completion.time : 0,
  );
  const until = Math.max(...racers.map(({ completion }) => completion.time));
  const next = trial.exchanges.slice(scenario.racers.at(-1)! + 1).find(Boolean);
  return {
    scenario: scenario.name,
    position,
    fault: scenario.fault ?? null,
    trial: trial.name,
    timing: proofTimingOf(scenario, trial),
    order: comparison.order,
    rows: proofRowsOf(scenario, trial, comparison, first),
    hits: result.differing.length,
    trials: result.judged.length,
    references: result.references.length,
    from: Math.min(...racers.map(({ invocation }) => invocation.time)),
    until,
    pause: next === undefined ? 0 : Math.round(((next.first ?? next).invocation.time - until) / 1e6),
    lasted: Math.round(waits.reduce((longest, wait) => Math.max(longest, wait), 0) / 1e6),
    hasDamaged: result.isDamaged,
  };
}

function proofTimingOf(scenario: Scenario, trial: Trial): ProofTiming {
  const { timing, exchanges } = trial;
  if (timing.kind === 'inside' && !haveOverlapped(scenario, trial))
    return { kind: 'no pause', order: [timing.first, 1 - timing.first] };
  if (timing.kind !== 'inside' && timing.kind !== 'ending together' && timing.kind !== 'sweep') return timing;

  const [a, b] = scenario.racers.map((step) => exchanges[step]!.invocation.time);
  return { kind: timing.kind, offset: Number(((b! - a!) / 1e6).toFixed(2)) };
}

export function summaryOf({ scenario, fault, hits, trials }: RaceProof): string {
  const problem = fault === null ? 'no order gives the outcome of' : 'the request was not atomic in';
  return `${scenario}: ${problem} ${hits} of ${plural(trials, 'trial')}`;
}

/** Returns one caveat for each reason, because one failing request stops every scenario that needs it. */
function undecidedCaveats(scenarios: readonly ScenarioReport[]): readonly OwnCaveat[] {
  const obstacles = new Map(
    scenarios.flatMap(({ obstacle }) => (obstacle ? [[obstacle.reason, obstacle] as const] : [])),
  );
  return [...obstacles.values()].map(({ reason, remedy }) => {
    const names = scenarios.filter(({ obstacle }) => obstacle?.reason === reason).map(({ name }) => name);
    return {
      cause: 'not-judged',
      part: names[0],
      reason: `no verdict for ${joinWithAnd(names, 1)}, because ${reason}`,
      remedy,
    };
  });
}
