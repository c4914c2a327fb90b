/**
 * Ends a round once its faults are healed, so that the next round cannot hide what this one has done: a write could replace a lost
 * value, and a restart could repair a stuck node.
 *
 * A round has no verdict of its own. If a step does not succeed within `settle`, no further round follows, and the ending of the run
 * judges with its longer waits.
 */
import { errorKind, isInternalError } from '../../../../checkers/run/error-kind.ts';
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import type { Plan } from '../../../plan/plan.ts';
import { stateRulesOf } from '../../../plan/system/fields/invariant-fields.ts';
import { awaitProgress } from '../convergence/calm.ts';
import { Convergence } from '../convergence/convergence.ts';
import { remainingMembers } from '../convergence/members.ts';
import { Patience } from '../convergence/patience.ts';
import { clientNodesOf } from './closing-questions.ts';
import { calmCluster } from './final-calm.ts';
import { areAllUp, untilAborted, type FinalPhase } from './final-context.ts';
import { offersOf } from './final-steps.ts';
import { nextWrite, withRecording } from './final-write.ts';

const FIRST_PAUSE_MS = 50;

interface RoundEnd extends FinalPhase {
  readonly plan: Plan;
  readonly limit: number;
}

/** Each step resolves with whether it has succeeded. */
const STEPS: readonly (readonly [obstacle: string, step: (end: RoundEnd) => Promise<boolean>])[] = [
  ['a node is down', awaitNodes],
  ['the idle nodes did not catch up', awaitIdleProgress],
  ['a read failed or lacked data', read],
  ['a rule on the settled state did not hold', awaitRules],
  ['a write failed or did not reach every node', converge],
  ['a node did not answer a write', writeThroughEachNode],
];

/** Resolves with what keeps the run from another round, if anything. */
export async function endRound(plan: Plan, phase: FinalPhase): Promise<string | undefined> {
  const { load, timeline, signal } = phase;
  const end = { ...phase, plan, limit: plan.settle ?? SETTLE_MS };
  await untilAborted(load.drain(), signal, timeline);
  for (const [obstacle, step] of STEPS)
    if ((await untilAborted(step(end), signal, timeline)) !== true) return obstacle;
  return undefined;
}

async function awaitNodes({ host }: RoundEnd): Promise<boolean> {
  await host.awaitSteadyNodes?.();
  return areAllUp(host);
}

async function awaitIdleProgress(end: RoundEnd): Promise<boolean> {
  const { plan, timeline, history, limit } = end;
  const cluster = plan.calm === 'idle' && end.excuses().length === 0 ? calmCluster(plan, end) : undefined;
  if (cluster === undefined) return true;

  const timeout = new AbortController();
  const cancel = timeline.setTimer(limit, () => timeout.abort('over'));
  const signal = AbortSignal.any([end.signal, timeout.signal]);
  history.record({ process: 'runner', type: 'info', f: 'workload.paused' });
  await awaitProgress({ ...cluster, pace: 0, maxWatch: 0, isServing: () => true, timeline, signal });
  cancel();
  if (!end.signal.aborted) history.record({ process: 'runner', type: 'info', f: 'workload.resumed' });
  return !signal.aborted;
}

/** The other final operations, such as draining a queue, may take place only once. */
async function read({ load, writes, timeline, limit }: RoundEnd): Promise<boolean> {
  const backlog = new Patience(timeline, { idle: limit, firstPause: FIRST_PAUSE_MS });
  const unanswered = await load.finalReads(limit, limit, backlog, writes.isRead);
  return unanswered.length === 0 && !backlog.hasGivenUp;
}

function awaitRules(end: RoundEnd): Promise<boolean> {
  const { plan, host } = end;
  return repeatUntilTrue(end, async () => {
    for (const rule of stateRulesOf(plan.system.described ?? plan.system.extension))
      if ((await host.offendingRows!(rule).catch(() => undefined))?.length !== 0) return false;
    return true;
  });
}

async function converge(end: RoundEnd): Promise<boolean> {
  const { plan, host, load, history, limit } = end;
  const convergence = new Convergence(plan, {
    ...end,
    members: remainingMembers(plan, host, end.excuses()),
    comparesCopies: offersOf(plan, end).copies !== 'none',
    writers: withRecording(load, history),
    isVirtual: resolveExecutionMode(plan).isVirtual,
  });

  await convergence.begin();
  const write = await convergence.write(limit);
  if (write === undefined) return true;
  if (write.completion.type !== 'ok') return false;
  const { lagging, report } = await convergence.awaitMembers();
  return lagging.length === 0 && !report?.differences.length;
}

/** A refusal is an answer. Only a node that has served clients must give one. */
function writeThroughEachNode(end: RoundEnd): Promise<boolean> {
  const { plan, load, history, writes, servingNodes } = end;
  const writers = withRecording(load, history);
  const waiting = new Set<NodeId>(clientNodesOf(plan, end));
  return repeatUntilTrue(end, async () => {
    for (const node of waiting) {
      const invocation = end.signal.aborted ? undefined : nextWrite(load.clientProcessNumbers[0]!, writes);
      if (invocation === undefined) return true;
      const [completion] = await writers.invokeUnrecorded([{ client: 0, invocation, node }]);
      writes.generator.completed?.(invocation, completion!);
      const isBroken =
        completion!.type !== 'ok' && (errorKind(completion!) === 'no answer' || isInternalError(completion!));
      if (!isBroken || servingNodes.serviceOf(node) === undefined) waiting.delete(node);
    }
    return waiting.size === 0;
  });
}

async function repeatUntilTrue(
  { timeline, limit, signal }: RoundEnd,
  attempt: () => Promise<boolean>,
): Promise<boolean> {
  const patience = new Patience(timeline, { idle: limit, total: limit, firstPause: FIRST_PAUSE_MS });
  while (!(await attempt())) {
    if (patience.isExhausted || signal.aborted) return false;
    await patience.pause(signal);
  }
  return true;
}
