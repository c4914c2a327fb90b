/** The reasons why the trials of a scenario cannot decide it, each with the next step. */
import { differencesOf } from './differences.ts';
import type { Outcomes } from './outcomes.ts';
import {
  labelOf,
  hasSucceeded,
  isConcurrent,
  statusOf,
  type Exchange,
  type Scenario,
  type Step,
  type Trial,
} from './trials.ts';

const MAX_QUOTED_LENGTH = 120;

export type Obstacle = {
  readonly reason: string;
  readonly remedy: string;
  /** Set if another run may not meet it. */
  readonly isChance?: true;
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

const isExpected = ({ ok = [], refused = [] }: Step, status: number | string): boolean =>
  [...ok, ...refused].includes(Number(status));

/** Returns why the steps before the race have not prepared it. */
export function setupObstacle({ steps, racers }: Scenario, trial: Trial): Obstacle | undefined {
  const sent = trial.timing.kind === 'order' ? trial.timing.order.map((racer) => racers[racer]!) : racers;
  const setup = [...steps.keys()].slice(0, racers[0] ?? 0);
  const failed = setup.find((step) => {
    const status = statusOf(trial.exchanges[step]);
    const isWrong = steps[step]!.ok !== undefined || status === 'no reply' || Number(status) >= 500;
    return status !== 'not sent' && isWrong && !isExpected(steps[step]!, status);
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

/** Returns the first step that a rate limit has hit. A racer may be told to try again, but only when it races. */
export function findRateLimit(
  { steps, racers }: Scenario,
  trials: readonly Trial[],
): { readonly step: number; readonly obstacle: Obstacle } | undefined {
  const step = steps.findIndex(
    (one, at) =>
      !isExpected(one, 429) &&
      trials.some(
        (trial) => statusOf(trial.exchanges[at]) === 429 && !(isConcurrent(trial) && racers.includes(at)),
      ),
  );
  if (step < 0) return undefined;

  const remedy = "switch off the service's limit, or lower `workload.rate`";
  return { step, obstacle: { reason: `it met a rate limit: ${labelOf(steps[step]!)} got 429`, remedy } };
}

export function unansweredObstacle({ steps }: Scenario, { exchanges }: Trial): Obstacle | undefined {
  const step = exchanges.findIndex((exchange) => statusOf(exchange) === 'no reply');
  if (step < 0) return undefined;
  return {
    reason: `without concurrency, ${describeExchange(steps[step]!, exchanges[step]!)}`,
    remedy: "see the service's log, or raise `workload.opTimeout`",
  };
}

/** `one` and `other` are repeats of one order with different outcomes. */
export function unrepeatedObstacle(
  { steps }: Scenario,
  outcomes: Outcomes,
  [one, other]: readonly [Trial, Trial],
  hasChanged: boolean,
): Obstacle {
  const step = steps.findIndex((_, at) => outcomes.outcomeOf(one, [at]) !== outcomes.outcomeOf(other, [at]));
  const before = outcomes.viewOf(one)[step]!;
  const after = outcomes.viewOf(other)[step]!;
  const [difference] = differencesOf(before, after);
  const change =
    difference === undefined
      ? `got ${before.status}, and then ${after.status}`
      : `had ${difference.actual} in ${difference.path}, and then ${difference.expected}`;
  return {
    reason: `its orders ${hasChanged ? 'gave other outcomes after the races' : 'do not repeat'}: ${labelOf(steps[step]!)} ${change}`,
    remedy: `limit the request to data with \`{fresh}\`, ${difference === undefined ? '' : 'list the path in `ignore`, '}or raise \`settle\` if the service works in the background`,
  };
}
