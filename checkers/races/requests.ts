/** Collects how each request of the list has fared in the sequential trials of a run. */
import { formatWithCommas, plural } from '../../history/wording.ts';
import type { OwnCaveat } from '../caveats.ts';
import { describeExchange, notJudged, type Obstacle } from './obstacles.ts';
import {
  hasSucceeded,
  isConcurrent,
  isListedStatus,
  labelOf,
  type Exchange,
  type Scenario,
  type ScenarioRecord,
  type Step,
} from './trials.ts';

interface Tally {
  readonly isRead: boolean;
  count: number;
  /** The trials in which it has succeeded. */
  readonly successes: Set<string>;
  firstFailure?: string;
  serverErrors: number;
  firstServerError?: string;
  /** Whether it has had one in the list's own order. */
  failsInOrder?: boolean;
  /** Why its body could not be decoded. */
  undecoded?: string | undefined;
}

const neverSucceeded = ({ firstFailure }: Tally): Obstacle => ({
  reason: `a request never succeeded: ${firstFailure}`,
  remedy: 'correct that request, or list its status in `ok`',
});

export class RequestTallies {
  readonly #tallies = new Map<string, Tally>();

  /** The reads whose bodies could not be decoded. */
  get undecodedReads(): readonly string[] {
    return [...this.#tallies].flatMap(([label, { isRead, undecoded }]) =>
      isRead && undecoded !== undefined ? label : [],
    );
  }

  add({ scenario, trials }: ScenarioRecord): void {
    for (const trial of trials.filter((one) => !isConcurrent(one))) {
      // The pass after a fault may still meet a broken connection.
      const countsErrors = scenario.fault === undefined || trial.timing.kind === 'order';
      for (const [at, exchange] of trial.exchanges.entries())
        if (exchange !== undefined)
          this.#addExchange(scenario.steps[at]!, exchange, trial.name, countsErrors);
    }
  }

  /** Adds the passes in the list's own order. Call this first. */
  addFirstPasses(record: ScenarioRecord): void {
    this.add(record);
    for (const tally of this.#tallies.values()) tally.failsInOrder = tally.serverErrors > 0;
  }

  /** A write that fails in every trial, for example for lack of a login, makes its scenarios pass without testing anything. */
  obstacleOf({ steps, racers }: Scenario): Obstacle | undefined {
    const failedWritesOf = (some: readonly Step[]): readonly Tally[] =>
      some
        .flatMap((step) => (step.isRead ? [] : (this.#tallies.get(labelOf(step)) ?? [])))
        .filter(({ firstFailure }) => firstFailure !== undefined);

    const failed = failedWritesOf(steps.slice(0, (racers.at(-1) ?? -1) + 1)).find(
      ({ successes }) => successes.size === 0,
    );
    if (failed !== undefined) return neverSucceeded(failed);

    const spent = failedWritesOf(racers.map((step) => steps[step]!)).find(
      ({ successes }) => successes.size === 1,
    );
    if (spent === undefined) return undefined;
    return {
      reason: `a request succeeded in only one trial, and then ${spent.firstFailure}`,
      remedy: 'use `{fresh}` in names that must be new',
    };
  }

  caveats(): readonly OwnCaveat[] {
    return [...this.#tallies].flatMap(([label, tally]): readonly OwnCaveat[] => {
      const { count, successes, serverErrors, firstServerError, undecoded } = tally;
      if (successes.size === 0)
        return [{ stance: 'unchecked', cause: 'not-judged', part: label, ...neverSucceeded(tally) }];

      const errors: OwnCaveat = {
        stance: 'scope',
        cause: 'tolerated',
        part: `errors of ${label}`,
        reason: `${formatWithCommas(serverErrors)} of ${plural(count, 'request')} had a server error without concurrency${tally.failsInOrder ? '' : ', after a request of the list was moved, repeated or left out'}: ${firstServerError}`,
        remedy: "see the service's log, or list the status in `ok`",
      };
      const unread = notJudged(
        `body of ${label}`,
        `the body of ${label} was not compared, because it could not be decoded (${undecoded})`,
        'send the header `accept-encoding: identity`',
      );
      return [...(serverErrors > 0 ? [errors] : []), ...(undecoded === undefined ? [] : [unread])];
    });
  }

  #addExchange(step: Step, exchange: Exchange, trial: string, countsErrors: boolean): void {
    const label = labelOf(step);
    const tally = this.#tallies.getOrInsert(label, {
      isRead: step.isRead,
      count: 0,
      successes: new Set(),
      serverErrors: 0,
    });

    tally.count++;
    tally.undecoded ??= exchange.reply?.undecoded;
    if (hasSucceeded(step, exchange)) tally.successes.add(trial);
    else tally.firstFailure ??= describeExchange(step, exchange);

    const status = exchange.reply?.status ?? 0;
    if (status < 500 || isListedStatus(step, status) || !countsErrors) return;
    tally.serverErrors++;
    tally.firstServerError ??= describeExchange(step, exchange);
  }
}
