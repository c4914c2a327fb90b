/** The reasons why the trials of a scenario cannot decide it, each with the next step. */
import type { OwnCaveat } from '../caveats.ts';
import { isOpenReply, OPEN_REPLY_REMEDY } from '../run/error-kind.ts';
import {
  exchangesAt,
  labelOf,
  hasSucceeded,
  isConcurrent,
  isListedStatus,
  orderOf,
  statusOf,
  type Exchange,
  type Scenario,
  type ScenarioRecord,
  type Step,
  type Trial,
} from './trials.ts';

const MAX_QUOTED_LENGTH = 120;
const OUT_OF_STORAGE = 507;

export type Obstacle = {
  readonly reason: string;
  readonly remedy: string;
  /** Set if another run may not meet it. */
  readonly isChance?: true;
  /** Set if the service answers differently than at first, without an error of its own. */
  readonly isChange?: true;
  readonly isLimit?: true;
  /** Set if the service has no such race, so that the run's verdict does not depend on it. */
  readonly isScope?: true;
};

export const UNFINISHED: Obstacle = {
  reason: 'the run ended before its trials did',
  remedy: 'let the run finish, or raise `time`',
  isChance: true,
};

export const UNCONFIRMED: Obstacle = {
  reason: 'a trial differed from every order, but was not read again for long enough',
  remedy: 'run it again',
  isChance: true,
};

export const NO_OVERLAP: Obstacle = {
  reason: 'its requests never overlapped',
  remedy: 'run it on a machine with less load, or on the host `lockstep`',
  isChance: true,
};

export const restartObstacle = (problem: string): Obstacle => ({
  reason: `the service does not work after a restart (${problem})`,
  remedy: 'make it start and serve the list on the data that it has left',
});

export const notJudged = (
  part: string,
  reason: string,
  remedy: string,
  stance: 'scope' | 'unchecked' = 'scope',
): OwnCaveat => ({ stance, cause: 'not-judged', part, reason, remedy });

/** Such as `POST /users got 401: {"error":"no token"}`. */
export function describeExchange(step: Step, { reply, completion }: Exchange): string {
  if (reply === undefined) return `${labelOf(step)} got no reply (${completion.error})`;

  const { json, xml, text } = reply;
  const body =
    typeof text === 'string' ? (text.startsWith('<') ? '' : text) : JSON.stringify(json ?? xml ?? '');
  const line = body
    .slice(0, 4 * MAX_QUOTED_LENGTH)
    .replaceAll(/\s+/g, ' ')
    .trim();
  const quoted = line.length > MAX_QUOTED_LENGTH ? `${line.slice(0, MAX_QUOTED_LENGTH)}…` : line;
  return `${labelOf(step)} got ${reply.status}${quoted === '' || quoted === '""' ? '' : ` (${quoted})`}`;
}

/** Returns why the steps before the race have not prepared it. */
export function setupObstacle({ steps, racers }: Scenario, trial: Trial): Obstacle | undefined {
  const sent = trial.timing.kind === 'order' ? trial.timing.order.map((racer) => racers[racer]!) : racers;
  const setup = [...steps.keys()].slice(0, racers[0] ?? 0);
  const failed = setup.find((step) => {
    const status = statusOf(trial.exchanges[step]);
    const isWrong = steps[step]!.ok !== undefined || status === 'no reply' || Number(status) >= 500;
    return status !== 'not sent' && isWrong && !isListedStatus(steps[step]!, status);
  });
  if (failed !== undefined)
    return {
      reason: `its setup failed: ${describeExchange(steps[failed]!, trial.exchanges[failed]!)}`,
      remedy: 'correct that request, or list its status in `ok`',
    };

  const unsent = [...setup, ...sent].find((step) => trial.exchanges[step] === undefined);
  if (unsent === undefined) return undefined;
  const source = setup.find((step) => trial.exchanges[step]?.completion.error !== undefined);
  if (source === undefined) return UNFINISHED;

  const exchange = trial.exchanges[source]!;
  const lack = hasSucceeded(steps[source]!, exchange) ? `, and ${exchange.completion.error}` : '';
  return {
    reason: `its setup failed: ${describeExchange(steps[source]!, exchange)}${lack}`,
    remedy: 'correct that request or its `take`, and use `{fresh}` in names that must be new',
  };
}

/** A second actor may not be able to prepare, or may have no right to the target. */
export function secondActorObstacle(scenario: Scenario, trials: readonly Trial[]): Obstacle | undefined {
  const { kind, steps, racers } = scenario;
  const step = racers[1]!;
  const references = trials.filter((trial) => orderOf(trial)?.includes(1));
  if (kind !== 'actors' || references.length < 2) return undefined;
  if (references.some(({ exchanges }) => hasSucceeded(steps[step]!, exchanges[step]))) return undefined;

  const refused = references[0]!.exchanges[step];
  return {
    reason: refused ? 'the service refuses a second actor' : 'a second actor could not prepare',
    remedy: 'if two actors can share this target, list a request of each',
    isScope: true,
  };
}

/** A scenario that begins late tests nothing once a write that worked in the first passes fails at its place, or all its reads do. */
export function findSpentStep({
  scenario,
  trials,
}: ScenarioRecord): { readonly step: number; readonly obstacle: Obstacle } | undefined {
  const { kind, steps, racers } = scenario;
  const latest = trials
    .filter((trial) => orderOf(trial) !== undefined && trial.isCold === (kind === 'start'))
    .filter((trial) => racers.length === 0 || orderOf(trial)![0] === 0)
    .slice(-2);
  const fails = (step: Step, at: number): boolean => {
    const exchanges = latest.flatMap((trial) => exchangesAt(trial, at));
    return exchanges.length > 1 && !exchanges.some((one) => hasSucceeded(step, one));
  };
  const step = steps.every(fails)
    ? 0
    : steps.findIndex(
        (one, at) =>
          at <= (racers[0] ?? at) && !one.isRead && !one.isSecond && !one.hasRival && fails(one, at),
      );
  if (step < 0) return undefined;

  const failure = describeExchange(steps[step]!, exchangesAt(latest[0]!, step)[0]!);
  return {
    step,
    obstacle:
      kind === 'start'
        ? {
            reason: `after a restart, ${failure}`,
            remedy: 'make the list work without what an earlier process held',
          }
        : { reason: `${failure}, unlike in the first trials`, remedy: "raise the service's stock or quota" },
  };
}

/** Returns the first step that a rate limit has hit. A racer may be told to try again, but only when it races. */
export function findRateLimit(
  { steps, racers, copies }: Scenario,
  trials: readonly Trial[],
): { readonly step: number; readonly obstacle: Obstacle } | undefined {
  const step = steps.findIndex(
    (one, at) =>
      !isListedStatus(one, 429) &&
      trials.some(
        (trial) =>
          [trial.exchanges[at], trial.partner?.exchanges[at]].some(
            (exchange) => statusOf(exchange) === 429,
          ) && !(isConcurrent(trial) && racers.includes(at)),
      ),
  );
  if (step < 0) return undefined;

  const remedy = `switch off the service's limit, or ${copies === undefined ? 'lower `workload.rate`' : 'set `workload.copies: 0`'}`;
  return {
    step,
    obstacle: { reason: `it met a rate limit: ${labelOf(steps[step]!)} got 429`, remedy, isLimit: true },
  };
}

const isUnanswered = (exchange: Exchange | undefined): boolean => statusOf(exchange) === 'no reply';

export function unansweredObstacle({ steps }: Scenario, trial: Trial): Obstacle | undefined {
  const { exchanges } =
    [trial, trial.partner ?? trial].find((pass) => pass.exchanges.some(isUnanswered)) ?? trial;
  const step = exchanges.slice(0, steps.length).findIndex(isUnanswered);
  if (step < 0) return undefined;
  return {
    reason: `without concurrency, ${describeExchange(steps[step]!, exchanges[step]!)}`,
    remedy: "see the service's log, or raise `workload.opTimeout`",
  };
}

/** Returns the obstacle of a reply that never ends, such as a stream of events. */
export function openReplyObstacle({ steps }: Scenario, { exchanges }: Trial): Obstacle | undefined {
  const step = exchanges.findIndex(staysOpen);
  if (step < 0) return undefined;
  return {
    reason: `${labelOf(steps[step]!)} cannot be compared: ${exchanges[step]!.completion.error}`,
    remedy: OPEN_REPLY_REMEDY,
  };
}

export const staysOpen = (exchange: Exchange | undefined): boolean =>
  exchange !== undefined && isOpenReply(exchange.completion);

/** `trial` is a reference that has failed after the races. */
export function damageObstacle(scenario: Scenario, trial: Trial): Obstacle {
  const step = trial.exchanges.findIndex(
    (exchange) => statusOf(exchange) === 'no reply' || Number(statusOf(exchange)) >= 500,
  );
  const symptom =
    step < 0
      ? (setupObstacle(scenario, trial) ?? UNFINISHED).reason
      : `${labelOf(scenario.steps[step]!)} got ${statusOf(trial.exchanges[step])}`;
  return {
    reason: `the service stopped working during its races: ${symptom}`,
    remedy: "see the service's log and data",
    ...((step < 0 || statusOf(trial.exchanges[step]) === OUT_OF_STORAGE) && { isChange: true }),
  };
}
