/**
 * Asks what the judged steps have left open, after everything else. One success stands there for all nodes, keys and functions.
 * These steps record no operations, so the checks of data see the same history.
 */
import { traitsOfCheck } from '../../../../checkers/catalogue.ts';
import { caveatEntry } from '../../../../checkers/caveats.ts';
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import type { LastingFailure, LastingReport } from '../../../../checkers/run/lasting.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import { planTopology } from '../../../plan/node-names.ts';
import type { Plan } from '../../../plan/plan.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import { compareAnswers } from '../convergence/every-answer.ts';
import { tryEveryFunction, tryCertainOperations } from '../convergence/every-function.ts';
import { awaitOpenRequests } from '../convergence/open-requests.ts';
import { Patience } from '../convergence/patience.ts';
import { readsSets } from '../convergence/replica-reads.ts';
import type { Questions } from '../convergence/questions.ts';
import { areAllUp, untilAborted, type FinalPhase } from './final-context.ts';
import { offersOf, runsServers } from './final-steps.ts';

/** Their operations belong to one connection, or may wait for another client. */
const STATEFUL_WORKLOADS = ['watch', 'lease', 'acked-queue'];

/** `unserving` are the nodes that have been reported already. */
export async function askClosingQuestions(
  plan: Plan,
  phase: FinalPhase,
  unserving: readonly NodeId[],
): Promise<void> {
  const { host, history, timeline, signal, excuses } = phase;
  const isBuiltInModule = !runsServers(plan) && !isSystemPath(plan.system.name);
  if (isBuiltInModule || !areAllUp(host) || excuses().length > 0) return;

  const limit = plan.settle ?? SETTLE_MS;
  for (const caveat of (await untilAborted(awaitOpenRequests(phase, limit), signal, timeline)) ?? [])
    history.record(caveatEntry(caveat));

  // The operations that a plan lists say nothing about what else the system can do.
  if (plan.workload.operations !== undefined) return;
  const questions: Questions = {
    ...phase,
    nodes: clientNodesOf(plan, phase).filter((node) => !unserving.includes(node)),
    patience: new Patience(timeline, { idle: limit, total: limit, firstPause: 100 }),
  };
  const steps = [
    ...(mustAgree(plan, phase) ? [() => compareAnswers(questions, readsSets(plan))] : []),
    ...(STATEFUL_WORKLOADS.includes(plan.workload.name) ? [] : [tryCertainOperations, tryEveryFunction]),
  ];
  const failures: LastingFailure[] = [];
  for (const step of steps) failures.push(...((await untilAborted(step(questions), signal, timeline)) ?? []));

  // A question that was cut short has not waited for as long as the system may take.
  if (failures.length === 0 || signal.aborted) return;
  const value: LastingReport = { isCertain: resolveExecutionMode(plan).isVirtual, failures };
  history.record({ process: 'runner', type: 'info', f: 'lasting', value });
}

/** Returns none if the client cannot be told which node to ask. */
export function clientNodesOf(plan: Plan, { system, host }: FinalPhase): readonly NodeId[] {
  if (runsServers(plan)) return planTopology(plan).clientNodes;
  return system.readsOwnCopies === true || system.delivery?.includes('route') ? host.nodes : [];
}

/** The reads of a user's workload may return anything, such as the name of their node. */
function mustAgree(plan: Plan, phase: FinalPhase): boolean {
  return (
    offersOf(plan, phase).copies === 'none' &&
    !isSystemPath(plan.workload.name) &&
    !plan.checks.some((check) => traitsOfCheck(check).decidesAgreement)
  );
}
