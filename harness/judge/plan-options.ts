/** Derives the options for checking a run's history from its plan. */
import type { Caveat } from '../../checkers/caveats.ts';
import type { Goals } from '../../checkers/run/goals.ts';
import type { Requirements } from '../../checkers/run/non-vacuity.ts';
import { joinWithAnd } from '../../history/wording.ts';
import type { SystemTraits } from '../../systems/contract.ts';
import { workloads } from '../../workloads/index.ts';
import type { Workload } from '../../workloads/types.ts';
import { resolveExecutionMode } from '../hosts/execution.ts';
import type { Plan } from '../plan/index.ts';
import { hosts, runsPrograms } from '../hosts/registry.ts';
import { isSystemPath } from '../hosts/system-path.ts';
import { planTopology } from '../plan/node-names.ts';
import { seeingSecrets } from '../plan/secrets/status-secrets.ts';
import { hasInvariants } from '../plan/system/chosen-invariants.ts';
import { hasReplicasWithStatus } from '../plan/system/replica-groups.ts';
import type { JudgeOptions } from './judge.ts';
import { CHECK_TIMEOUT_MS } from './limits.ts';
import type { FinalChecks } from '../../checkers/run/final-omissions.ts';

/** `system` and `workload` must be the ones that the plan names. */
export function planJudgeOptions(
  plan: Plan,
  system: Pick<SystemTraits, 'name' | 'invariants' | 'operations'>,
  workload: Workload,
): JudgeOptions {
  return {
    workload,
    invariants: {
      system: system.name,
      invariants: seeingSecrets(system.invariants ?? [], plan.system),
      isOptional: plan.require.comparisons === false,
    },
    checks: plan.checks,
    caveats: [...unusedInvariants(plan, system), ...unusedOperations(plan, system, workload)],
    ...sharedOptionsOf(plan),
    expect: plan.expect,
    ...(plan.isolation && { level: plan.isolation }),
    timeout: plan.checkTimeout ?? CHECK_TIMEOUT_MS,
    isTimeoutDefault: plan.checkTimeout === undefined,
  };
}

/** A plan that lists its `checks` gets no others. */
function unusedInvariants(
  { checks, system: { name, described } }: Plan,
  { invariants = [] }: Pick<SystemTraits, 'invariants'>,
): readonly Caveat[] {
  const hasRules = hasInvariants(described) || (isSystemPath(name) && invariants.length > 0);
  if (!hasRules || checks.includes('invariants')) return [];
  return [
    {
      check: 'invariants',
      cause: 'not-judged',
      reason: "the system's invariants were not checked",
      remedy: 'add `invariants` to `checks`',
    },
  ];
}

/** A system may offer the operations of other workloads too, but a name that no workload knows is probably misspelled. */
function unusedOperations(
  plan: Plan,
  { operations }: Pick<SystemTraits, 'operations'>,
  workload: Workload,
): readonly Caveat[] {
  if (!isSystemPath(plan.system.name)) return [];

  const namesOf = ({ functions, needs, words = {} }: Workload): readonly string[] => [
    ...Object.keys(functions),
    ...needs,
    ...Object.values(words),
  ];
  const known = new Set(['local', ...[workload, ...Object.values(workloads)].flatMap(namesOf)]);
  const unused = operations.filter((name) => !known.has(name)).map((name) => `${name}()`);
  if (unused.length === 0) return [];
  return [
    {
      check: 'workload',
      part: 'operations',
      cause: 'not-exercised',
      reason: `no client invokes ${joinWithAnd(unused)}`,
      remedy: `the workload has ${joinWithAnd(Object.keys(workload.functions))}`,
    },
  ];
}

/** The options that `run` and `check` both take from a plan, so that they reach the same verdict. */
export function sharedOptionsOf(
  plan: Plan,
): Pick<
  JudgeOptions,
  'require' | 'finalChecks' | 'goals' | 'logPattern' | 'durableAfter' | 'delivery' | 'guard'
> {
  const { logPattern, durableAfter, delivery, guard } = plan;
  const goals = goalsOf(plan);
  return {
    require: requirementsOf(plan),
    finalChecks: finalChecksOf(plan),
    ...(goals && { goals }),
    logPattern,
    durableAfter,
    delivery,
    guard,
  };
}

function finalChecksOf(plan: Plan): FinalChecks {
  const {
    settle,
    host,
    system: { described },
  } = plan;
  const { isVirtual } = resolveExecutionMode(plan);
  const { runs } = hosts[host];
  return {
    settle,
    hasStateRules: plan.checks.includes('settled-state'),
    hasWorkers: !hasReplicasWithStatus(plan) && Object.keys(described?.kinds ?? {}).length > 1,
    isUsersModule: runs === 'modules' && isSystemPath(plan.system.name),
    isUndisturbed:
      isVirtual &&
      plan.sim.loss === 0 &&
      !plan.network?.loss &&
      !plan.holds &&
      !plan.startup &&
      plan.require.faults !== 'some',
    findsStalls: isVirtual,
  };
}

/** The minimum that a run of this plan must show to be valid. */
function requirementsOf(plan: Plan): Requirements {
  const { require, workload } = plan;
  return {
    okOps: require.okOps,
    faults: (plan.schedule ?? plan.nemesis).length,
    ...(require.faults && { lanes: require.faults }),
    ...(require.marks && { marks: require.marks }),
    workload: {
      isScripted: workload.operations !== undefined,
      operations: workload.operations?.length ?? (workload.rate * plan.time) / 1000,
      ...((runsPrograms(plan.host) || hosts[plan.host].runs === 'running') && {
        nodes: planTopology(plan).clientNodes,
      }),
    },
  };
}

/**
 * Returns the plan's goals for messages, latency and availability. Maelstrom runs report these measurements even if the
 * plan sets no limit.
 */
function goalsOf({ host, require: { messagesPerOp, stable, availability } }: Plan): Goals | undefined {
  const isAsked = [messagesPerOp, stable, availability].some((goal) => goal !== undefined);
  return isAsked || hosts[host].runs === 'maelstrom' ? { messagesPerOp, stable, availability } : undefined;
}
