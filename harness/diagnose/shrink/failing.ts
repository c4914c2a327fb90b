/** A plan that fails, with the failing run. */
import type { Plan } from '../../plan/index.ts';
import { totalTimeOf } from '../../plan/rounds.ts';
import type { TrialRun } from '../../run/plan/trial/trial.ts';
import { loadStartOf } from './load-start.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';

export interface FailingRun {
  readonly plan: Plan;
  readonly run: TrialRun;
}

/** Converts a history time to plan time (ms since the load started). Returns undefined if no client ran. */
export function toPlanTime({ plan, run }: FailingRun, time: number): number | undefined {
  const start = loadStartOf(plan, run.history);
  return start === undefined || !Number.isFinite(start) ? undefined : (time - start) / 1e6;
}

/** Runs a candidate, possibly with other network seeds. Returns the plan and its run if it still fails. */
export type CandidateRunner = (candidate: Plan) => Promise<FailingRun | undefined>;

/** One way to make a failing plan smaller. */
export interface Pass {
  /** Name shown in the report, such as `fewer faults`. */
  readonly name: string;
  /** Minimum number of extra runs of a candidate that does not fail. */
  readonly retries?: number;
  /** `last`: it rarely succeeds, so it waits for a round without progress. `cosmetic`: its success starts no new round either. */
  readonly turn?: 'last' | 'cosmetic';
  /** Returns the smallest failing plan found, or `from` if no candidate failed. The same answers must lead to the same candidates. */
  shrink(from: FailingRun, attempt: CandidateRunner): Promise<FailingRun>;
}

export interface PlanSize {
  readonly nodes: number;
  readonly clients: number;
  readonly keys: number;
  /** Number of faults injected. */
  readonly faults: number;
  /** Number of listed client operations (excluding final reads), or of all operations if the plan lists none. */
  readonly ops: number;
  /** Duration of the load, in ms of virtual time. */
  readonly time: number;
}

export function measurePlanSize({ plan, run }: FailingRun): PlanSize {
  const { clients, keys } = plan.workload;
  const experiment = experimentOf(plan);
  return {
    nodes: plan.system.nodes,
    clients,
    keys,
    faults: experiment.isTimed ? (plan.schedule?.length ?? run.schedule.length) : plan.nemesis.length,
    ops: experiment.countListed(plan) ?? run.ops,
    time: totalTimeOf(plan),
  };
}
