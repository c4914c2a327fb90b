/** The first node is the master. All other nodes are chunkservers. */
import type { NodeId } from '../contract.ts';

export const MASTER: NodeId = 'n1';
