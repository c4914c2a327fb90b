/** Draws some settings or faults of a parent again, and runs the result with a new seed. */
import { validCandidate } from '../../strategy.ts';
import { mutate } from '../../space/variation.ts';
import type { ParentSeed } from '../corpus.ts';
import { withTracing, type Mutator } from './mutator.ts';

export const variationMutator: Mutator = {
  name: 'vary',
  weight: 3,
  propose({ corpus, hasRoom, seed, source, random }) {
    const parent = corpus.pick(random, (one) => isWorthVarying(one) && hasRoom(one.candidate));
    if (parent === undefined) return undefined;
    const { space, variation } = parent.candidate;
    const candidate = validCandidate(space, seed, (salted) =>
      mutate(space, variation, salted === seed ? source : salted),
    );
    return { candidate: withTracing(candidate), parent: parent.candidate };
  },
};

/**
 * A program's rare log lines and file operations mostly come from seeds with so many faults that few operations succeed.
 * Variations of those find less than fresh seeds do.
 */
function isWorthVarying({ candidate, feature, isEarlier }: ParentSeed): boolean {
  return !candidate.space.isProgram || feature.kind === 'mark' || isEarlier === true;
}
