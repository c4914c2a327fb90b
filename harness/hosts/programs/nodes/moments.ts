/**
 * Watches the nodes until one node reaches a *moment*: a point in its execution that triggers a fault, such as
 * just before it syncs a given file.
 */
import { isThreadMoment, type HeldNode, type Moment } from '../../../../nemesis/moments/moment.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { MomentWatch } from './backend.ts';

/** Resolves with the first node to reach `moment`, or with undefined if `signal` aborts first. */
export function holdFirstNodeAtMoment(
  nodes: readonly NodeId[],
  watch: (node: NodeId) => MomentWatch,
  moment: Moment,
  signal: AbortSignal,
): Promise<HeldNode | undefined> {
  if (signal.aborted) return Promise.resolve(undefined);
  const watches = nodes
    .filter((node) => (moment.node ?? node) === node)
    .map((node) => ({ node, ...watch(node) }));
  return new Promise((resolve) => {
    let isDecided = false;
    const finish = (heldNode?: HeldNode): void => {
      if (isDecided) return;
      isDecided = true;
      signal.removeEventListener('abort', abort);
      for (const { node, release } of watches) if (node !== heldNode?.node) void release();
      resolve(heldNode);
    };
    const abort = (): void => finish();
    signal.addEventListener('abort', abort);
    for (const { node, whenReached, release } of watches) {
      void whenReached.then((at) => {
        if (at !== null) finish({ node, at, release });
        else if (isThreadMoment(moment)) finish({ node, release });
      });
    }
  });
}
