/** Classifies a node's connectivity from the links that are cut. */
import type { BrokenLink } from '../../../../nemesis/index.ts';
import type { NodeId } from '../../../../systems/contract.ts';

/** `deaf` cannot receive from any node, `mute` cannot send to any node, and `isolated` is both. */
export type Connectivity = 'whole' | 'partly' | 'deaf' | 'mute' | 'isolated';

export function connectivityOf(
  node: NodeId,
  nodes: readonly NodeId[],
  links: readonly BrokenLink[],
): Connectivity {
  const others = nodes.filter((other) => other !== node);
  const isCut = (from: NodeId, to: NodeId): boolean =>
    links.some(({ link, cut }) => cut !== undefined && link.from === from && link.to === to);
  const lost = others.filter((other) => isCut(other, node)).length;
  const cutCount = others.filter((other) => isCut(node, other)).length;
  const [deaf, mute] = [lost, cutCount].map((count) => count > 0 && count === others.length);
  if (deaf && mute) return 'isolated';
  if (deaf) return 'deaf';
  if (mute) return 'mute';
  return lost + cutCount > 0 ? 'partly' : 'whole';
}
