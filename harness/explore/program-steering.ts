/**
 * Chooses the runs of an exploration of an external program. Two seeds in three (one in three for a plan with variants)
 * repeat an earlier seed up to a sequence of file operations that was never interrupted, and cut the power there. Of the
 * other seeds, some mutate a seed that showed a new log template, change of role or mark.
 */
import { stream, subSeed } from '../../nemesis/random.ts';
import { chance, pick } from '../faults/draw.ts';
import { aimedPlan, Aims, type Aim } from './aims.ts';
import type { JudgedSeed } from './outcome.ts';
import type { Space } from './space.ts';
import { freshCandidate, validCandidate, type Candidate, type Strategy } from './strategy.ts';
import { VariantCounts } from './variant-counts.ts';
import { mutate } from './variation.ts';

/** The number of combinations of variants, and then of whole plans, from which a new seed is chosen. */
const VARIANT_DRAWS = 100;
const DRAWS = 6;
const MAX_POOL = 8;
const MAX_FEATURES = 50_000;

/** A number from which a seed's plan can be generated, and the variants that it selects. */
interface Draw {
  readonly source: number;
  readonly variants: readonly string[];
}

export class ProgramSteering implements Strategy {
  readonly #space: Space;
  readonly #aims = new Aims();
  readonly #aimed = new WeakMap<Candidate, Aim>();
  readonly #features = new Set<string>();
  readonly #settings = new Set<string>();
  readonly #variants = new VariantCounts();
  /** The latest candidates whose runs showed a new log template, change of role or mark. */
  #pool: readonly Candidate[] = [];
  #count = 0;
  #hasRunWithoutFallback = false;

  constructor(space: Space) {
    this.#space = space;
  }

  candidateFor(seed: number): Candidate {
    const random = stream(seed, 'explore', 'steer');
    const isThird = this.#count++ % 3 === 0;
    const due = this.#due(seed);
    const { variants } = due[0]!;
    // Most bugs need only the right variant, so each variant gets a seed before any seed is repeated.
    if (this.#variants.unused(variants) > 0) return traced(this.#untried(seed, due));
    const isAimed = variants.length === 0 ? !isThird : isThird;
    const aim = isAimed ? this.#aims.take() : undefined;
    if (aim !== undefined) {
      const aimed = { ...aim.parent, plan: aimedPlan(aim, seed, random) };
      if (aimed.space.whyInvalid?.(aimed.plan) === undefined) {
        this.#aimed.set(aimed, aim);
        return aimed;
      }
    }
    if (this.#pool.length === 0 || chance(70, random)) return traced(this.#untried(seed, due));
    const { space, variation } = pick(this.#pool, random);
    return traced(validCandidate(space, seed, (salted) => mutate(space, variation, salted)));
  }

  learn(candidate: Candidate, { observed, marks, verdict, fallback }: JudgedSeed): void {
    this.#hasRunWithoutFallback ||= fallback === undefined;
    if (observed === undefined) return;
    const aim = this.#aimed.get(candidate);
    const wasFirst = this.#features.size === 0;
    const isNew = this.#addFeatures([...observed.features, ...Object.keys(marks)]);
    if (aim !== undefined) {
      if (!observed.wasMomentHit) this.#aims.missed(aim);
      return;
    }
    // Build only on valid seeds, because a repetition of any other would end with the same verdict.
    if (verdict !== 'valid') return;
    // A repetition would fall back to real time too, which takes several times as long as another seed.
    if (fallback !== undefined && this.#hasRunWithoutFallback) return;
    if (cutsPower(candidate.space)) this.#aims.add(candidate, observed);
    if (isNew && !wasFirst) this.#pool = [...this.#pool, candidate].slice(-MAX_POOL);
  }

  /** Returns draws for `seed` whose variants have had the fewest seeds. */
  #due(seed: number): readonly Draw[] {
    const { variantsFor } = this.#space;
    const draws = Array.from({ length: variantsFor === undefined ? DRAWS : VARIANT_DRAWS }, (_, nth) => {
      const source = nth === 0 ? seed : subSeed(seed, `draw ${nth}`);
      return { source, variants: variantsFor?.(source) ?? [] };
    });
    return this.#variants.due(draws).slice(0, DRAWS);
  }

  /**
   * Generates several candidate plans and returns the one with the most untried settings. An untried cluster size
   * outweighs all other settings.
   */
  #untried(seed: number, draws: readonly Draw[]): Candidate {
    const candidates = draws.map(({ source }) => freshCandidate(this.#space, seed, source));
    const novelty = (candidate: Candidate): number => {
      const [size, ...others] = settingsOf(candidate).map((setting) => Number(!this.#settings.has(setting)));
      // Prefer small clusters, which run faster.
      return (1000 * size!) / candidate.plan.system.nodes + others.reduce((sum, isNew) => sum + isNew, 0);
    };
    const best = candidates.reduce((a, b) => (novelty(b) > novelty(a) ? b : a));
    for (const setting of settingsOf(best)) this.#settings.add(setting);
    this.#variants.add(best.space.variants ?? []);
    return best;
  }

  /** Returns whether any feature is new. */
  #addFeatures(features: readonly string[]): boolean {
    const { size } = this.#features;
    if (size < MAX_FEATURES) for (const feature of features) this.#features.add(feature);
    return this.#features.size > size;
  }
}

function settingsOf({ space: { variants = [] }, plan }: Candidate): readonly string[] {
  const pairs = variants.flatMap((one, index) => variants.slice(index + 1).map((other) => `${one} ${other}`));
  const faults = new Set(plan.nemesis.map(({ fault }) => fault));
  return [`nodes ${plan.system.nodes}`, ...pairs, ...faults];
}

/** Returns whether the program is meant to survive a power loss. */
function cutsPower({ faults, base }: Space): boolean {
  return (faults?.families ?? base.nemesis.map(({ fault }) => fault)).includes('power-loss');
}

/** Enables the recording of the data that steering learns from. */
function traced(candidate: Candidate): Candidate {
  const { space, plan } = candidate;
  const traces = {
    ...(cutsPower(space) && { traceFiles: true }),
    ...(space.faults?.program?.hasRoles === true && { traceStatus: true }),
  };
  return { ...candidate, plan: { ...traces, ...plan } };
}
