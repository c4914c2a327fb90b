/** Plans and fake runs for shrinking tests. Each test decides which plans fail. */
import type { Plan, PlanOperation } from '../../../plan/index.ts';
import { normalizeScheduledFault } from '../../../plan/index.ts';
import type { SimulationResult } from '../../../run/plan/run-in-memory.ts';
import type { CandidateRunner, FailingRun } from '../failing.ts';

export type Fault = NonNullable<Plan['schedule']>[number];

export const listedOperation = (
  at: number,
  client: number,
  key: string,
  value = `v${at}`,
): PlanOperation => ({
  at,
  client,
  f: 'put',
  key,
  value,
});

/** Returns a partition that cuts both directions between each pair, such as `n1-n2`. */
export function partitionBetween(at: number, until: number, ...pairs: string[]): Fault {
  const links = pairs.flatMap((pair) => {
    const [from, to] = pair.split('-');
    return [
      { from: from!, to: to! },
      { from: to!, to: from! },
    ];
  });
  return normalizeScheduledFault({
    at,
    until,
    effect: { fault: 'partition', about: '', isolated: [], links, mode: 'stall' },
  });
}

export function pauseFault(at: number, until: number, ...nodes: string[]): Fault {
  return normalizeScheduledFault({ at, until, effect: { fault: 'pause', about: '', nodes } });
}

export function planOf({
  operations,
  schedule,
  ...rest
}: Partial<Plan> & { operations?: readonly PlanOperation[] } = {}): Plan {
  return {
    name: 'small',
    system: {
      name: 'raft-kv',
      nodes: 5,
      bugs: ['stale-read'],
      options: { electionTimeout: 300, preVote: true },
      durations: ['electionTimeout'],
    },
    host: 'sim',
    sim: {
      latency: { min: 0.2, max: 3 },
      loss: 0.01,
      duplicate: 0,
      reorder: 0.1,
      fsync: { min: 0.2, max: 4 },
    },
    workload: {
      name: 'kv',
      clients: 10,
      rate: 500,
      keys: 10,
      ops: { get: 5, put: 3 },
      opTimeout: 1000,
      ...(operations && { operations }),
    },
    nemesis: [],
    ...(schedule && { schedule }),
    time: 10_000,
    seed: 1,
    seeds: {},
    checks: ['linearizable'],
    require: { okOps: 1 },
    expect: 'invalid',
    onViolation: 'stop',
    ...rest,
  };
}

/** Returns a fake run that contains only a checker's verdict. */
export function fakeSimulationResult(
  plan: Plan,
  verdict: 'valid' | 'invalid' | 'unknown',
  checker = 'linearizable',
): SimulationResult {
  return {
    verdict,
    ops: plan.workload.operations?.length ?? 0,
    checks: [{ checker, verdict, summary: verdict, details: null }],
    history: [],
    schedule: [],
    marks: {},
    virtual: plan.time,
    events: 0,
    onlineViolation: undefined,
  };
}

/** Returns an `Attempt` that fails according to `fails`, and the list of plans tried, for testing one pass. */
export function recordingAttempt(fails: (plan: Plan) => boolean): {
  attempt: CandidateRunner;
  triedPlans: Plan[];
} {
  const triedPlans: Plan[] = [];
  return {
    triedPlans,
    attempt: (plan) => {
      triedPlans.push(plan);
      return Promise.resolve(fails(plan) ? failingRun(plan) : undefined);
    },
  };
}

export function failingRun(plan: Plan): FailingRun {
  return { plan, run: fakeSimulationResult(plan, 'invalid') };
}
