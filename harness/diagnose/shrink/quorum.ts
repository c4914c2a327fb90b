/**
 * Keeps the nodes that writes need. A cluster below its quorum can show the same finding, but it is misconfigured, and its plan
 * could not pass even once the bug is fixed.
 */
import { isServed } from '../../../checkers/run/outages/meter.ts';
import { isWriteOp } from '../../../checkers/run/reads.ts';
import { isClientOp, type Op, type ProcessId } from '../../../history/op.ts';
import type { Plan } from '../../plan/index.ts';
import type { TrialRun } from '../../run/plan/trial/trial.ts';
import type { FailingRun } from './failing.ts';

/** A generated load that has had no success in this many ms without faults will have none. */
const MAX_PROBE_MS = 10_000;

/**
 * Returns a function that tells whether the cluster of a failing candidate can serve writes, if the original can. Only if the
 * candidate's own run does not show that, it runs the original load without faults, once for each number of nodes.
 */
export function quorumGuard(
  original: FailingRun,
  run: (plan: Plan) => Promise<TrialRun | undefined>,
): (candidate: FailingRun) => Promise<boolean> {
  const answers = new Map<number, Promise<boolean>>();

  const probe = async ({ system }: Plan): Promise<boolean> => {
    const { schedule: _, startup: __, enoughAfter: ___, rounds: ____, ...plan } = original.plan;
    const time = plan.workload.operations === undefined ? Math.min(plan.time, MAX_PROBE_MS) : plan.time;
    const faultless = await run({ ...plan, system, nemesis: [], time, onViolation: 'continue' });
    return faultless !== undefined && hasServedWrite(faultless.history);
  };

  const canWrite = async ({ plan, run: { history } }: FailingRun): Promise<boolean> => {
    if (hasServedWrite(history)) return true;
    return answers.getOrInsertComputed(plan.system.nodes, () => probe(plan));
  };

  return async (candidate) =>
    candidate.plan.system.nodes === original.plan.system.nodes ||
    (await canWrite(candidate)) ||
    !(await canWrite(original));
}

function hasServedWrite(history: readonly Op[]): boolean {
  const isWriting = new Map<ProcessId, boolean>();
  return history.some((op) => {
    if (!isClientOp(op)) return false;
    if (op.type === 'invoke') isWriting.set(op.process, isWriteOp(op));
    return isServed(op) && isWriting.get(op.process) === true;
  });
}
