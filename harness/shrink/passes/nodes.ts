/** Removes nodes, trying pairs first: a majority is three for both five and four nodes, but two for three nodes. */
import { nodeNames } from '../../plan/index.ts';
import { withoutNodes } from '../change.ts';
import type { FailingRun, Pass } from '../failing.ts';
import { firstStillFailing } from './fewer.ts';

/** Returns the pass that removes nodes. `least` is the system's minimum number of nodes. */
export const fewerNodes = (least: number): Pass => ({
  name: 'fewer nodes',
  async shrink(from, attempt) {
    for (let best: FailingRun = from; ;) {
      const { nodes } = best.plan.system;
      const all = nodeNames(best.plan).toReversed();
      const gone = [
        ...(nodes - 2 >= least ? all.flatMap((one, i) => all.slice(i + 1).map((other) => [one, other])) : []),
        ...(nodes - 1 >= least ? all.map((one) => [one]) : []),
      ];
      const { plan } = best;
      const next = await firstStillFailing(
        best,
        gone.map((names) => withoutNodes(plan, names)),
        attempt,
      );
      if (next === undefined) return best;
      best = next;
    }
  },
});
