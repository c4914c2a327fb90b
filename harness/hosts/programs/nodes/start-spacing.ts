/**
 * Keeps the starts of nodes apart in virtual time, where a start takes no time. Nodes that start at the same instant and
 * seed their election timeouts from the clock would split every vote.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { uniformRandom } from '../../../../platform/os/random.ts';

/** The range of the time between two starts, in ms. It exceeds a sync and a round trip, which a vote needs. */
const MIN_GAP = 10;
const MAX_GAP = 30;
/** More nodes than this get shorter gaps. */
const SMALL_CLUSTER_SIZE = 10;

/** Returns a function that resolves when the next node may start. */
export function createStartSpacer(seed: number, nodes: number): () => Promise<void> {
  const draw = uniformRandom(seed);
  let next = -Infinity;
  return async () => {
    const wait = Math.max(0, next - performance.now());
    const gap = (MIN_GAP + draw() * (MAX_GAP - MIN_GAP)) * Math.min(1, SMALL_CLUSTER_SIZE / nodes);
    next = performance.now() + wait + gap;
    if (wait > 0) await sleep(wait);
  };
}
