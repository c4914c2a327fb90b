/** Draws a plan without a parent, so that no region of the space is neglected. */
import { subSeed } from '../../../../nemesis/random.ts';
import { isSimulator } from '../../../hosts/registry.ts';
import type { Plan } from '../../../plan/index.ts';
import type { SearchSpace } from '../../space/space.ts';
import { freshCandidate, type Candidate } from '../../strategy.ts';
import { withTracing, type Mutator, type Proposal, type ProposalRequest } from './mutator.ts';
import { VariantCounts } from './variant-counts.ts';

/** The number of combinations of variants, and then of whole plans, from which the seed of a program is chosen. */
const VARIANT_DRAWS = 100;
const CANDIDATE_DRAWS = 6;

/** A number from which a plan can be generated, and the variants that it selects. */
interface CandidateDraw {
  readonly source: number;
  readonly variants: readonly string[];
}

export class FreshMutator implements Mutator {
  readonly name = 'fresh';
  readonly weight = 10;
  readonly #space: SearchSpace;
  readonly #seenSettingKeys = new Set<string>();
  readonly #variants = new VariantCounts();
  /** The result of `#leastUsedDraws` for the latest request. */
  readonly #drawsByRequest = new WeakMap<ProposalRequest, readonly CandidateDraw[]>();

  constructor(space: SearchSpace) {
    this.#space = space;
  }

  /** Most bugs need only the right variant, so each variant gets a seed before any seed gets a child. */
  isUrgent(request: ProposalRequest): boolean {
    return (
      this.#space.isProgram && this.#variants.countUnused(this.#leastUsedDraws(request)[0]!.variants) > 0
    );
  }

  /** A program has too few seeds for chance to cover its settings, so it gets the draw with the most untried ones. */
  propose(request: ProposalRequest): Proposal {
    const { space, seed, source } = request;
    if (!space.isProgram) return { candidate: freshCandidate(space, seed, source) };
    // Validating all draws would cost a simulation a fifth of its time.
    const { whyInvalid: _, ...unvalidated } = space;
    const drawnFrom = isSimulator(space.base.host) ? unvalidated : space;
    const draws = this.#leastUsedDraws(request).map((draw) => ({
      ...draw,
      candidate: freshCandidate(drawnFrom, seed, draw.source),
    }));
    const chosen = draws.reduce((a, b) =>
      this.#noveltyScore(b.candidate) > this.#noveltyScore(a.candidate) ? b : a,
    );
    const best = drawnFrom === space ? chosen.candidate : freshCandidate(space, seed, chosen.source);

    const onChosen = (): void => {
      for (const setting of candidateSettingKeys(best)) this.#seenSettingKeys.add(setting);
      this.#variants.add(best.space.variants ?? []);
    };
    return { candidate: withTracing(best), onChosen };
  }

  /** An untried cluster size outweighs all other settings, and a small one comes first because it runs faster. */
  #noveltyScore(candidate: Candidate): number {
    const [size, ...others] = candidateSettingKeys(candidate).map((setting) =>
      Number(!this.#seenSettingKeys.has(setting)),
    );
    return (1000 * size!) / candidate.plan.system.nodes + others.reduce((sum, isNew) => sum + isNew, 0);
  }

  /** Returns draws whose variants have had the fewest seeds. */
  #leastUsedDraws(request: ProposalRequest): readonly CandidateDraw[] {
    const cached = this.#drawsByRequest.get(request);
    if (cached !== undefined) return cached;
    const { variantsFor } = this.#space;
    const draws = Array.from(
      { length: variantsFor === undefined ? CANDIDATE_DRAWS : VARIANT_DRAWS },
      (_, nth) => {
        const source = nth === 0 ? request.source : subSeed(request.source, `draw ${nth}`);
        return { source, variants: variantsFor?.(source) ?? [] };
      },
    );
    const due = this.#variants.leastUsed(draws).slice(0, CANDIDATE_DRAWS);
    this.#drawsByRequest.set(request, due);
    return due;
  }
}

function candidateSettingKeys({ space: { variants = [] }, plan }: Candidate): readonly string[] {
  const pairs = variants.flatMap((one, index) => variants.slice(index + 1).map((other) => `${one} ${other}`));
  const faults = new Set(plan.nemesis.map(({ fault }) => fault));
  return [`nodes ${plan.system.nodes}`, ...pairs, ...faults, ...endingKeys(plan)];
}

/**
 * What a calm period can show depends on the fault just before it. With a limit on outages, the faults that last count instead.
 * Only seeds without those have calm periods, and would otherwise be preferred until all such endings have been tried.
 */
function endingKeys({ nemesis, calm, enoughAfter, require }: Plan): readonly string[] {
  const describe = (entry: Plan['nemesis'][number]): string =>
    `${entry.fault} of ${'target' in entry ? JSON.stringify(entry.target) : 'the network'}`;
  if (require.outage !== undefined) {
    const lasting =
      enoughAfter === undefined ? undefined : nemesis.find(({ timing }) => timing.until === undefined);
    return lasting === undefined ? [] : [`lasting ${describe(lasting)}`];
  }

  const last = nemesis.at(-1);
  return calm === undefined || last === undefined || last.timing.until !== undefined
    ? []
    : [`${calm} after ${describe(last)}`];
}
