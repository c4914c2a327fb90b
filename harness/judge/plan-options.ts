/** Derives the options for checking a run's history from its plan. */
import { roundAlone } from '../plan/rounds.ts';
import { formatShare } from '../plan/fields/units.ts';
import { chosenInvariants } from '../../checkers/invariants/choices.ts';
import type { Goals } from '../../checkers/run/goals.ts';
import type { Requirements } from '../../checkers/run/non-vacuity.ts';
import type { OutageOptions } from '../../checkers/run/outages/report.ts';
import type { SystemTraits } from '../../systems/contract.ts';
import type { WorkloadTraits } from '../../workloads/types.ts';
import { resolveExecutionMode } from '../hosts/execution.ts';
import type { Plan } from '../plan/index.ts';
import { hosts, isSimulator, runsPrograms } from '../hosts/registry.ts';
import { isSystemPath } from '../hosts/system-path.ts';
import { planTopology } from '../plan/node-names.ts';
import { hasReplicasWithStatus } from '../plan/system/replica-groups.ts';
import type { JudgeOptions } from './judge.ts';
import { CHECK_TIMEOUT_MS } from './limits.ts';
import type { FinalChecks } from '../../checkers/run/final-omissions.ts';
import { experimentOf } from '../plan/experiment-kind.ts';

/** A search draws shorter timeouts than this in order to provoke them. */
const PATIENT_TIMEOUT_MS = 1000;

/** `system` and `workload` must be the ones that the plan names. */
export function planJudgeOptions(
  plan: Plan,
  system: Pick<SystemTraits, 'name' | 'invariants'> & Partial<Pick<SystemTraits, 'leaderRole'>>,
  workload: WorkloadTraits,
): JudgeOptions {
  return {
    workload,
    invariants: {
      system: system.name,
      invariants: chosenInvariants(system.invariants, plan.system.invariants),
      isOptional: plan.require.comparisons === false || plan.require.comparisons === 'own',
      mustCompareOwn: isSystemPath(plan.system.name) && plan.require.comparisons !== false,
    },
    checks: plan.checks,

    ...sharedOptionsOf(plan, system.leaderRole),
    goesOn: plan.onViolation === 'continue',
    expect: plan.expect,
    ...(plan.isolation && { level: plan.isolation }),
    timeout: plan.checkTimeout ?? CHECK_TIMEOUT_MS,
    isTimeoutDefault: plan.checkTimeout === undefined,
  };
}

/** The options that `run` and `check` both take from a plan, so that they reach the same verdict. */
export function sharedOptionsOf(
  plan: Plan,
  leaderRole?: string,
): Pick<
  JudgeOptions,
  | 'require'
  | 'finalChecks'
  | 'goals'
  | 'outages'
  | 'waived'
  | 'logPattern'
  | 'durableAfter'
  | 'staleness'
  | 'delivery'
  | 'guard'
> {
  const { logPattern, durableAfter, staleness, delivery, guard } = plan;
  const goals = goalsOf(plan);
  return {
    waived: plan.require.comparisons === false ? ['idle-server'] : [],
    require: requirementsOf(plan),
    finalChecks: finalChecksOf(plan),
    ...(goals && { goals }),
    outages: outageOptionsOf(plan, leaderRole),
    logPattern,
    durableAfter,
    staleness,
    delivery,
    guard,
  };
}

export function outageOptionsOf(plan: Plan, leaderRole: string | undefined): OutageOptions {
  const { nodes, kinds, clientNodes } = planTopology(plan);
  const { clients, route } = plan.workload;
  // The client of a program stays with its node while requests time out, so fewer clients than nodes leave some nodes unasked.
  const staysHome = hosts[plan.host].runs !== 'modules' || plan.system.described !== undefined;
  return {
    cluster: {
      kinds: Object.keys(kinds).length > 0 ? Object.values(kinds) : [nodes],
      clientNodes: staysHome && route !== 'any' ? clientNodes.slice(0, clients) : clientNodes,
      tolerates: plan.system.tolerates,
      leaderRole,
    },
    limit: plan.require.outage,
    loss: lossSettingOf(plan),
  };
}

function lossSettingOf(plan: Plan): string | undefined {
  if (resolveExecutionMode(plan).isVirtual && plan.sim.loss > 0)
    return `sim.loss: ${formatShare(plan.sim.loss)}`;
  return plan.network?.loss ? `network.loss: ${formatShare(plan.network.loss)}` : undefined;
}

function finalChecksOf(plan: Plan): FinalChecks {
  const {
    settle,
    host,
    system: { described },
  } = plan;
  const { isVirtual } = resolveExecutionMode(plan);
  const { runs } = hosts[host];
  const isLossy = lossSettingOf(plan) !== undefined;
  return {
    settle,
    hasStateRules: plan.checks.includes('settled-state'),
    hasWorkers: !hasReplicasWithStatus(plan) && Object.keys(described?.kinds ?? {}).length > 1,
    isUsersModule: runs === 'modules' && isSystemPath(plan.system.name),
    isBuiltIn: described === undefined && !isSystemPath(plan.system.name),
    isLossy,
    isAlone: isVirtual && planTopology(plan).nodes.length === 1,
    isUndisturbed:
      isVirtual &&
      !isLossy &&
      !plan.holds &&
      !plan.startup &&
      (plan.require.faults !== 'some' || plan.workload.opTimeout >= PATIENT_TIMEOUT_MS),
    hasProtocol: runs === 'maelstrom',
    endsWithTrials: !experimentOf(plan).isTimed,
  };
}

/** The minimum that a run of this plan must show to be valid. */
function requirementsOf(plan: Plan): Requirements {
  const { require, workload } = plan;
  return {
    okOps: require.okOps,
    faults: (plan.schedule ?? roundAlone(plan).nemesis).length,
    ...(require.faults && { lanes: require.faults }),
    ...(require.marks && { marks: require.marks }),
    workload: {
      isScripted: workload.operations !== undefined,
      operations: workload.operations?.length ?? (workload.rate * plan.time) / 1000,
      ...((runsPrograms(plan.host) ||
        hosts[plan.host].runs === 'running' ||
        (isSimulator(plan.host) && plan.system.described !== undefined)) && {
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
