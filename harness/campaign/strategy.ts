/** How an exploration chooses the plan of each seed. */
import { subSeed } from '../../nemesis/random.ts';
import type { Plan } from '../plan/index.ts';
import type { JudgedSeed } from './outcome.ts';
import { UnexplorableError, type SearchSpace } from './space/space.ts';
import { drawVariation, planForVariation, type Variation } from './space/variation.ts';

/** The plan of one seed, with what it was generated from. */
export interface Candidate {
  /** The parameter space after the seed's choices from `explore.variants` and `explore.subsets` were applied. */
  readonly space: SearchSpace;
  readonly variation: Variation;
  readonly plan: Plan;
  /** The seed for which `freshCandidate` drew it. Equals the plan's seed unless it was derived from another candidate. */
  readonly originSeed?: number;
}

export interface Strategy {
  candidateFor(seed: number): Candidate;
  /** Called for each seed with a verdict, in seed order. */
  learn(candidate: Candidate, outcome: JudgedSeed): void;
}

/** Number of variations to generate for a seed before giving up on a valid plan. */
const MAX_ATTEMPTS = 50;

/** Returns the candidate that `seed` alone determines. `source` selects other candidates for the same seed. */
export function freshCandidate(root: SearchSpace, seed: number, source = seed): Candidate {
  const space = root.configure?.(source) ?? root;
  const vary = (salted: number): Variation => drawVariation(space, salted === seed ? source : salted);
  return { ...validCandidate(space, seed, vary), originSeed: seed };
}

/** Lets the seed of a program go on past a violation, unless the user has decided that. A simulated seed is cheap to lose. */
export function goingPastFindings(
  candidate: Candidate,
  { isProgram, isOnViolationFixed }: SearchSpace,
): Candidate {
  if (!isProgram || isOnViolationFixed === true) return candidate;
  return { ...candidate, plan: { ...candidate.plan, onViolation: 'continue' } };
}

/** Returns a plan that has the number `seed`, but runs like `plan`. */
export function repeatPlanAsSeed(plan: Plan, seed: number): Plan {
  const originalSeed = plan.seed;
  const seeds = {
    workload: originalSeed,
    faults: originalSeed,
    network: originalSeed,
    disks: originalSeed,
    nodes: originalSeed,
    ...plan.seeds,
  };
  return { ...plan, seed, seeds };
}

/** Calls `vary` with `seed`, and again with other numbers while the plan is invalid. Throws `UnexplorableError`. */
export function validCandidate(
  space: SearchSpace,
  seed: number,
  vary: (seed: number) => Variation,
): Candidate {
  for (let attempt = 0; ; attempt++) {
    const variation = vary(attempt === 0 ? seed : subSeed(seed, `attempt ${attempt}`));
    const plan = planForVariation(space, variation, seed);
    const problem = space.whyInvalid?.(plan);
    if (problem === undefined) return { space, variation, plan };
    if (attempt === MAX_ATTEMPTS)
      throw new UnexplorableError(`the explore section gives no valid plan: ${problem}`);
  }
}
