/** Removes nodes, trying pairs first: a majority is three for both five and four nodes, but two for three nodes. */
import { nodeNames } from '../../../plan/index.ts';
import { withoutNodes } from '../change.ts';
import type { FailingRun, Pass } from '../failing.ts';
import { firstFailingCandidate } from './fewer.ts';

/** Returns the pass that removes nodes. `minNodes` is the system's minimum number of nodes. */
export const fewerNodes = (leastOfSystem: number): Pass => ({
  name: 'fewer nodes',
  async shrink(from, attempt) {
    // What a plan tolerates need not hold for a smaller cluster, once it is no minority of that.
    const minNodes = Math.max(leastOfSystem, 2 * (from.plan.system.tolerates ?? 0) + 1);
    for (let best: FailingRun = from; ;) {
      const { nodes } = best.plan.system;
      const all = nodeNames(best.plan).toReversed();
      const removalCandidates = [
        ...(nodes - 2 >= minNodes
          ? all.flatMap((one, i) => all.slice(i + 1).map((other) => [one, other]))
          : []),
        ...(nodes - 1 >= minNodes ? all.map((one) => [one]) : []),
      ];
      const { plan } = best;
      const next = await firstFailingCandidate(
        best,
        removalCandidates.map((names) => withoutNodes(plan, names)),
        attempt,
      );
      if (next === undefined) return best;
      best = next;
    }
  },
});
