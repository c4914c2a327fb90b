/** Sends an operation to each node that no final read has reached. One working node can answer all of those, while another stays broken. */
import { errorKind, isInternalError } from '../../../../checkers/run/error-kind.ts';
import { coversNode } from '../../../../checkers/run/fault-excuses.ts';
import type { UnservingNode } from '../../../../checkers/run/unserving.ts';
import { cutsOffPeers } from '../../../../nemesis/faults/index.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import { STILL_STARTING } from '../../../../systems/define/responses.ts';
import { DECLINED_ERRORS } from '../../../../systems/programs/kit/outcome.ts';
import type { FinalPhase } from '../load/final-context.ts';
import { nextWrite } from '../load/final-write.ts';
import { limitsForNodes, Patience } from './patience.ts';

/** With these, a node says that it got no answer from another. */
const GATEWAY_STATUSES = [502, 504];

/** Resolves with the running nodes that fail every attempt for `limit` ms. */
export async function findUnservingNodes(
  phase: FinalPhase,
  limit: number,
): Promise<readonly UnservingNode[]> {
  const { host, system, servingNodes, timeline, signal } = phase;
  const excuses = phase.excuses(limit);
  // Any node of `defineSystem` can say that it is still starting. Of other systems, only those that have served are known to take clients.
  const isAsked = (node: NodeId): boolean =>
    system.readsOwnCopies === true || servingNodes.serviceOf(node) !== undefined;
  let nodes = host.nodes.filter(
    (node) => host.state(node) === 'up' && isAsked(node) && !servingNodes.hasAnsweredFinalRead(node),
  );

  const patience = new Patience(timeline, { ...limitsForNodes(limit), total: limit });
  for (;;) {
    const failing: UnservingNode[] = [];
    for (const node of nodes) {
      const failure = await ask(node, phase);
      const isExcused = excuses.some((excuse) => coversNode(excuse, node));
      if (failure !== undefined && host.state(node) === 'up')
        failing.push({ ...failure, mustServe: failure.mustServe && !isExcused });
    }

    if (failing.length === 0 || patience.isExhausted || signal.aborted) return failing;
    nodes = failing.map(({ node }) => node);
    await patience.pause(signal);
  }
}

/** Resolves with undefined if the node succeeds, or refuses as a working node may. */
async function ask(
  node: NodeId,
  { load, writes, servingNodes, faults }: FinalPhase,
): Promise<UnservingNode | undefined> {
  const service = servingNodes.serviceOf(node);
  const reads = load.finalInvocations.filter(writes.isRead);
  const read = reads.find(({ key }) => key === service?.last.key) ?? reads[0];
  const invocation =
    read !== undefined && service?.isRead !== false ? read : nextWrite(load.clientProcessNumbers[0]!, writes);
  if (invocation === undefined) return undefined;

  const [completion] = await load.invokeUnrecorded([{ client: 0, invocation, node, isRetry: true }]);
  if (completion !== undefined && invocation !== read) writes.generator.completed?.(invocation, completion);
  // Some clients choose their nodes themselves.
  if (completion === undefined || completion.type === 'ok' || completion.node !== node) return undefined;

  const { f } = invocation;
  const { error = 'no answer' } = completion;
  if (completion.failure?.code === STILL_STARTING)
    return { node, f, error: 'its function has not returned', mustServe: service !== undefined };
  if (service === undefined || Object.values<string>(DECLINED_ERRORS).includes(error)) return undefined;

  const lacksPeer =
    GATEWAY_STATUSES.includes(completion.failure?.status ?? 0) &&
    faults.some(({ effect }) => cutsOffPeers(effect));
  const isBroken = errorKind(completion) === 'no answer' || isInternalError(completion) || lacksPeer;
  // A node that served only in a role, such as a former leader, may now refuse.
  if (!isBroken && !service.needsNoRole) return undefined;
  // Only the same function, failing where it needed no role, proves a violation. Anything less is a caveat.
  return { node, f, error, mustServe: isBroken && service.needsNoRole && f === service.last.f };
}
