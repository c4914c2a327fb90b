/** Draws some settings or faults of a parent again, and runs the result with a new seed. */
import { validCandidate } from '../../strategy.ts';
import { mutate } from '../../space/variation.ts';
import { withTracing, type Mutator } from './mutator.ts';

export const variationMutator: Mutator = {
  name: 'vary',
  weight: 3,
  propose({ corpus, hasRoom, seed, source, random }) {
    const parent = corpus.pick(random, ({ candidate }) => hasRoom(candidate));
    if (parent === undefined) return undefined;
    const { space, variation } = parent.candidate;
    const candidate = validCandidate(space, seed, (salted) =>
      mutate(space, variation, salted === seed ? source : salted),
    );
    return { candidate: withTracing(candidate), parent: parent.candidate };
  },
};
