/**
 * Chooses the plan of each seed, for simulations and programs alike. A mutator proposes the plan, often from a parent in
 * the corpus. The features that the seed then reaches decide whether it becomes a parent.
 *
 * The search learns in seed order and never reads a clock, so the same outcomes always give the same plans.
 */
import { randomStream, subSeed } from '../../../nemesis/random.ts';
import { chance, pickWeighted } from '../../plan/faults/draw.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import { resolveExecutionMode } from '../../hosts/execution.ts';
import type { JudgedSeed } from '../outcome.ts';
import { sumMutatorResults, type MutatorResult } from '../report/mutator-results.ts';
import { roundOf } from '../space/rounds.ts';
import type { SearchSpace } from '../space/space.ts';
import { goingPastFindings, type Candidate, type Strategy } from '../strategy.ts';
import { triage } from '../triage.ts';
import { Budget } from './budget.ts';
import { Corpus, type FeatureShares, type ParentSeed } from './corpus.ts';
import { estimateCpuCost, featuresOf } from './feedback.ts';
import { Lineages } from './lineages.ts';
import { mutatorsFor } from './mutators/index.ts';
import type { Mutator, Proposal, ProposalRequest } from './mutators/mutator.ts';
import { Pace } from './pace.ts';
import { ParentRoles } from './parents.ts';
import { StepLimits } from './step-limits.ts';
import { wasteByRound, WasteTracker } from './waste.ts';
import { isLeftOut } from '../ablation.ts';

/** While many seeds are wasted, a seed is chosen from this many proposals. */
const PROPOSALS_PER_SEED = 5;
/** The percentage of seeds that are never steered away, since a new bug may need the same faults as a known one. */
const UNSTEERED_PERCENT = 15;
/** The weight of a proposed plan is divided by this for each earlier finding that it is expected to repeat. */
const REPEAT_PENALTY = 20;
/** A finding that no earlier seed showed is worth as much as about 250 new features. */
const FINDING_GAIN = 8;

type Parent = Omit<ParentSeed, 'feature'>;
type MutatorProposal = Proposal & { readonly mutator: Mutator };
type ChosenProposal = MutatorProposal & { readonly isSteered: boolean };

/** Stand-ins for the mutator of a case that an earlier campaign has made. */
const EARLIER_CASES = {
  finding: { name: 'earlier finding', weight: 0, propose: () => undefined },
  parent: { name: 'earlier parent', weight: 0, propose: () => undefined },
} as const satisfies Record<string, Mutator>;

export class Search implements Strategy {
  readonly #space: SearchSpace;
  readonly #knownSignatures: KnownSignatures;
  readonly #mutators: readonly Mutator[];
  readonly corpus: Corpus;
  readonly pace = new Pace();
  /** How many parents of an earlier campaign have run again, and how many were kept. */
  readonly earlierParents = { rerun: 0, kept: 0 };
  readonly #lineages = new Lineages();
  readonly #wasteTracker = new WasteTracker();
  readonly #budget = new Budget();
  readonly #stepLimits = new StepLimits();
  readonly #proposals = new WeakMap<Candidate, MutatorProposal>();
  readonly #signatures = new Set<string>();
  #results: readonly MutatorResult[] = [];
  readonly #parentRoles = new ParentRoles();
  #learnedCount = 0;

  constructor(
    space: SearchSpace,
    knownSignatures: KnownSignatures,
    mutators = mutatorsFor(space),
    earlier?: FeatureShares,
  ) {
    this.corpus = new Corpus(earlier);
    this.#space = space;
    this.#knownSignatures = knownSignatures;
    this.#mutators = mutators;
  }

  get results(): readonly MutatorResult[] {
    return this.#mutators.flatMap(({ name }) => this.#results.filter((result) => result.name === name));
  }

  candidateFor(seed: number): Candidate {
    const space = isLeftOut('pace') ? this.#space : this.pace.fit(this.#space);
    let chosen!: ChosenProposal;
    const candidate = this.#budget.complete(space, seed, (fitted) => {
      chosen = this.#chooseProposal(fitted, seed);
      const named = withMutatorName(chosen);
      // After the first finding, a seed that stopped at a violation would mostly stop at the same one.
      const last = this.#signatures.size > 0 ? goingPastFindings(named, this.#space) : named;
      const isWanted = (round: Candidate): boolean => !this.#wasteTracker.isRiskier(round, last);
      return { candidate: this.#stepLimits.apply(last), isWanted: chosen.isSteered ? isWanted : undefined };
    });
    this.#lineages.add(candidate, chosen.parent);
    this.#proposals.set(candidate, chosen);
    return candidate;
  }

  #chooseProposal(space: SearchSpace, seed: number): ChosenProposal {
    const random = randomStream(seed, 'explore', 'steer');
    const { hasRoom } = this.#lineages;
    const request = { space, corpus: this.corpus, hasRoom, seed, source: seed, random };
    const first = this.#firstProposal(request);
    const isSteered =
      this.#wasteTracker.isWasteCommon && !isLeftOut('waste') && !chance(UNSTEERED_PERCENT, random);
    const chosen = isSteered ? this.#avoidWastefulProposal(first, request) : first;
    chosen.onChosen?.();
    return { ...chosen, isSteered };
  }

  /** Makes the search learn from a case of an earlier campaign, which runs instead of a proposal. */
  adopt(candidate: Candidate, role: keyof typeof EARLIER_CASES): Candidate {
    this.#lineages.add(candidate, undefined);
    this.#proposals.set(candidate, { candidate, mutator: EARLIER_CASES[role] });
    return candidate;
  }

  learn(candidate: Candidate, outcome: JudgedSeed): void {
    const { mutator, onOutcome } = this.#proposals.get(candidate)!;
    const { status, failures } = triage(outcome, this.#knownSignatures, candidate.space.documentedFindings);
    const unseen = failures.map(signatureOf).filter((signature) => !this.#signatures.has(signature));
    for (const signature of unseen) this.#signatures.add(signature);
    const { reachedIn = {} } = outcome.observed ?? {};
    this.#wasteTracker.add(wasteByRound(candidate, outcome));
    this.#budget.add(candidate, outcome);
    this.#stepLimits.add(candidate, outcome);
    this.pace.add(outcome, candidate.plan.system.nodes);

    const features = featuresOf(outcome);
    const novelty = this.corpus.recordFeatures(features);
    // Everything is new to the first seed, which says nothing about its mutator.
    const isFirst = ++this.#learnedCount === 1;
    const gain = isFirst ? 0 : Math.log2(1 + novelty) + FINDING_GAIN * unseen.length;
    const cost = estimateCpuCost(outcome);
    const result = { name: mutator.name, seeds: 1, gain, cost, findings: unseen.length };
    this.#results = sumMutatorResults([...this.#results, result]);
    onOutcome?.(outcome);

    const role = this.#parentRoles.assign(candidate, outcome, status);
    // A child gets other rounds before that of its parent.
    const isRepeatable =
      (outcome.fallback ?? candidate.plan.rounds) === undefined &&
      resolveExecutionMode(candidate.plan).isDeterministic;
    const isEarlier = mutator === EARLIER_CASES.parent;
    const parents = new Map<number | undefined, Parent>();
    const parentFor = (feature = ''): Parent =>
      parents.getOrInsertComputed(reachedIn[feature], (nth) => ({
        candidate: this.#asParent(candidate, nth),
        isRepeatable,
        isEarlier,
      }));
    // An earlier campaign's counts tell which features of the first seed are rare.
    const telling = isFirst && !isEarlier ? [] : features;
    const byRound = role === 'parent' ? Map.groupBy(telling, ({ name }) => parentFor(name)) : [];
    const isKept = [...byRound]
      .map(([parent, reached]) => this.corpus.keepSeed(parent, reached))
      .includes(true);
    if (isEarlier) this.earlierParents.rerun++;
    if (isEarlier && isKept) this.earlierParents.kept++;
    for (const one of this.#mutators)
      one.learn?.(outcome, role === 'none' ? undefined : parentFor(), parentFor);
  }

  /** A parent is one round, without what the budget has added to it. */
  #asParent(candidate: Candidate, nth: number | undefined): Candidate {
    const { space, plan } = candidate;
    if (plan.rounds === undefined && plan.fromCopy === space.base.fromCopy) return candidate;

    const round = roundOf(candidate, nth);
    const parent = { ...round, plan: { ...round.plan, fromCopy: space.base.fromCopy } };
    this.#lineages.share(parent, candidate);
    return parent;
  }

  /** Asks the mutators until one has a proposal. The mutator `fresh` always has one. */
  #firstProposal(request: ProposalRequest): MutatorProposal {
    const urgent = this.#mutators.filter((mutator) => mutator.isUrgent?.(request) === true);
    for (let left = this.#mutators; ;) {
      const mutator = urgent.shift() ?? pickWeighted(left, ({ weight }) => weight, request.random);
      const proposal = mutator.propose(request);
      if (proposal !== undefined) return { ...proposal, mutator };
      left = left.filter((other) => other !== mutator);
    }
  }

  /** All alternatives come from the same mutator, or one that always adds a restart would lose its share of the seeds. */
  #avoidWastefulProposal(first: MutatorProposal, request: ProposalRequest): MutatorProposal {
    const { mutator } = first;
    const proposals = [first];
    for (let nth = 1; nth < PROPOSALS_PER_SEED; nth++) {
      const proposal = mutator.propose({ ...request, source: subSeed(request.seed, `proposal ${nth}`) });
      if (proposal !== undefined) proposals.push({ ...proposal, mutator });
    }
    return pickWeighted(
      proposals,
      ({ candidate }) => REPEAT_PENALTY ** -this.#wasteTracker.expectedRepeatsOf(candidate),
      request.random,
    );
  }
}

function withMutatorName({ candidate, mutator: { name } }: MutatorProposal): Candidate {
  if (name === 'fresh') return candidate;
  const { plan } = candidate;
  return { ...candidate, plan: { ...plan, scenarios: [...new Set([...(plan.scenarios ?? []), name])] } };
}
