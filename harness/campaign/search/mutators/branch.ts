/** Repeats a parent exactly until it has reached a rare feature, and draws the rest of the run anew. */
import { addBranch } from '../../../../nemesis/branching.ts';
import { logUniform } from '../../../plan/faults/draw.ts';
import { repeatPlanAsSeed } from '../../strategy.ts';
import type { ParentSeed } from '../corpus.ts';
import type { Mutator } from './mutator.ts';

/** After this share of the run, too little is left for new faults to matter. */
const LATEST_BRANCH_SHARE = 0.65;
const MAX_BRANCHES = 4;

export const branchMutator: Mutator = {
  name: 'branch',
  weight: 1.5,
  propose({ corpus, hasRoom, seed, random }) {
    const parent = corpus.pick(random, (one) => canBranch(one) && hasRoom(one.candidate));
    if (parent === undefined) return undefined;
    const { candidate, feature, start } = parent;
    const { space, variation, plan } = candidate;
    const at = Math.ceil(feature.time ?? start + plan.time * logUniform(0.1, LATEST_BRANCH_SHARE, random));
    return {
      candidate: { space, variation, plan: addBranch(repeatPlanAsSeed(plan, seed), { at, seed }) },
      parent: candidate,
    };
  },
};

function canBranch({ candidate: { plan }, feature: { time = 0 }, isRepeatable, start }: ParentSeed): boolean {
  return (
    isRepeatable &&
    time <= start + LATEST_BRANCH_SHARE * plan.time &&
    (plan.branches?.length ?? 0) < MAX_BRANCHES
  );
}
