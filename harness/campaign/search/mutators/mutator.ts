/** A mutator is one way to make the plan of a seed. */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import type { Random } from '../../../../nemesis/random.ts';
import type { JudgedSeed } from '../../outcome.ts';
import { withinLimits } from '../../space/fault-limits.ts';
import type { SearchSpace } from '../../space/space.ts';
import { repeatPlanAsSeed, type Candidate } from '../../strategy.ts';
import { drawVariation, planForVariation } from '../../space/variation.ts';
import type { Scenario } from '../../space/scenarios/scene.ts';
import type { Corpus, ParentSeed } from '../corpus.ts';

/** Mutators add no nemesis entry to a plan that has this many. */
export const MAX_NEMESIS_ENTRIES = 10;

export interface Mutator {
  readonly name: string;
  /** Its share of the seeds, relative to the other mutators that have a proposal. With 0, only `isUrgent` counts. */
  readonly weight: number;
  /** Returns undefined if it has nothing to try. Must not change any state, because the search may drop the proposal. */
  propose(request: ProposalRequest): Proposal | undefined;
  /**
   * Called for the seeds of all mutators, in seed order. `parent` is undefined unless later seeds may build on the seed.
   * It is the last round, and `parentFor` returns the round that first reached a feature.
   */
  learn?(
    outcome: JudgedSeed,
    parent: Omit<ParentSeed, 'feature'> | undefined,
    parentFor?: (feature: string) => Omit<ParentSeed, 'feature'>,
  ): void;
  /** Returns whether it must be asked before the others. */
  isUrgent?(request: ProposalRequest): boolean;
}

export interface ProposalRequest {
  readonly space: SearchSpace;
  readonly corpus: Corpus;
  /** Returns whether a seed may have another child. */
  readonly hasRoom: (parent: Candidate) => boolean;
  /** The seed of the plan. */
  readonly seed: number;
  /** The number from which to draw a variation. It differs among the proposals for one seed. */
  readonly source: number;
  readonly random: Random;
}

export interface Proposal {
  readonly candidate: Candidate;
  readonly parent?: Candidate;
  readonly onChosen?: () => void;
  readonly onOutcome?: (outcome: JudgedSeed) => void;
}

/** Returns whether a mutation may add faults to a parent. */
export function canAddFaults({ plan, variation }: Candidate): boolean {
  return plan.schedule === undefined && variation.nemesis.length < MAX_NEMESIS_ENTRIES;
}

/**
 * Returns a repetition of `parent` with further faults, or undefined if that is no valid plan. They may start in the calm
 * period at the end of the run, because that is when the nodes recover from the other faults.
 */
export function withFaults(
  parent: Candidate,
  addedEntries: readonly NemesisEntry[],
  seed: number,
): Candidate | undefined {
  const { space, variation, plan: before } = parent;
  if (!canAddFaults(parent)) return undefined;
  const plan = {
    ...repeatPlanAsSeed(before, seed),
    nemesis: [...before.nemesis, ...addedEntries.map((entry) => withinLimits(entry, space.limits))],
    // A further fault may interrupt or prevent one that the plan injects only once.
    require: { ...before.require, faults: 'some' as const },
  };
  if (space.whyInvalid?.(plan) !== undefined) return undefined;
  return { space, variation: { ...variation, nemesis: [...variation.nemesis, ...addedEntries] }, plan };
}

/** Returns the types of fault that the system is meant to survive. */
export function toleratedFaultTypes({ faults, base }: SearchSpace): readonly NemesisEntry['fault'][] {
  return faults?.families ?? base.nemesis.map(({ fault }) => fault);
}

/** Makes a program's run record what the search learns from. */
export function withTracing(candidate: Candidate): Candidate {
  const { space, plan } = candidate;
  if (!space.isProgram) return candidate;
  const traces = {
    ...(toleratedFaultTypes(space).includes('power-loss') && { traceFiles: true }),
    ...(space.faults?.hasRoles === true && { traceStatus: true }),
  };
  return { ...candidate, plan: { ...traces, ...plan } };
}

/** Returns a fresh plan that has only the scenario `aim`, or undefined if that gives no valid plan with a fault. */
export function aimedCandidate(
  { space: root, seed, source }: ProposalRequest,
  aim: Scenario,
): Candidate | undefined {
  const space = root.configure?.(source) ?? root;
  if (space.faults?.dense === undefined && space.faults?.hasProcedures !== true) return undefined;
  const variation = drawVariation(space, source, aim);
  const plan = planForVariation(space, variation, seed);
  const isValid = variation.nemesis.length > 0 && space.whyInvalid?.(plan) === undefined;
  return isValid ? withTracing({ space, variation, plan }) : undefined;
}
