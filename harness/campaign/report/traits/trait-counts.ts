/** Counts the traits of passing and failing seeds during an exploration. */
import { signatureOf } from '../../../judge/findings/finding.ts';
import type { JudgedSeed } from '../../outcome.ts';
import type { Candidate } from '../../strategy.ts';
import type { Triage } from '../../triage.ts';
import { sortedRecord, type TraitSample, type TraitReport } from './trait-report.ts';
import type { TraitExtractor } from './traits-of.ts';

/** Limits for a system that puts data into the names of its marks or findings. */
const MAX_TRAIT_NAMES = 3000;
const MAX_FINDINGS = 100;

class SampleCounts {
  #seedCount = 0;
  readonly #seedsByTrait = new Map<string, number>();

  add(traits: readonly string[]): void {
    this.#seedCount++;
    for (const trait of traits) this.#seedsByTrait.set(trait, (this.#seedsByTrait.get(trait) ?? 0) + 1);
  }

  get sample(): TraitSample {
    return { seeds: this.#seedCount, with: sortedRecord(this.#seedsByTrait) };
  }
}

export class TraitCounts {
  readonly #traitsOf: TraitExtractor;
  readonly #firstSeed: number;
  readonly #shardCount: number;
  readonly #passingSample = new SampleCounts();
  readonly #failingSample = new SampleCounts();
  readonly #findings = new Map<string, SampleCounts>();
  readonly #firstSeen = new Map<string, number>();
  readonly #coverageGrowth: [seeds: number, blocks: number][] = [];
  #seedCount = 0;

  /** `firstSeed` is the campaign's first seed, and `shards` its number of shards. */
  constructor(traitsOf: TraitExtractor, firstSeed: number, shards: number) {
    this.#traitsOf = traitsOf;
    this.#firstSeed = firstSeed;
    this.#shardCount = shards;
  }

  add(candidate: Candidate, outcome: JudgedSeed, { status, failures, knownFindings }: Triage): void {
    const { seed } = candidate.plan;
    const position = Math.floor(((seed - this.#firstSeed) >>> 0) / this.#shardCount) + 1;
    const signatures = [...new Set([...failures, ...knownFindings].map(signatureOf))];
    for (const signature of signatures) this.#registerTrait(`finding: ${signature}`, position);
    const traits = this.#traitsOf(candidate, outcome).filter((trait) => this.#registerTrait(trait, position));
    if (candidate.originSeed !== seed) return;
    if (status === 'valid') this.#passingSample.add(traits);
    if (status === 'invalid') this.#failingSample.add(traits);
    for (const signature of signatures) {
      if (!this.#findings.has(signature) && this.#findings.size < MAX_FINDINGS)
        this.#findings.set(signature, new SampleCounts());
      this.#findings.get(signature)?.add(traits);
    }
  }

  /** Call once for each seed with a verdict. `gained` is the number of blocks that no earlier seed reached. */
  addBlocks(gained: number): void {
    this.#seedCount++;
    if (gained > 0)
      this.#coverageGrowth.push([this.#seedCount, (this.#coverageGrowth.at(-1)?.[1] ?? 0) + gained]);
  }

  get report(): TraitReport {
    const [seeds, blocks = 0] = this.#coverageGrowth.at(-1) ?? [];
    const end: [number, number][] = seeds === this.#seedCount ? [] : [[this.#seedCount, blocks]];
    return {
      passing: this.#passingSample.sample,
      failing: this.#failingSample.sample,
      findings: sortedRecord([...this.#findings].map(([signature, { sample }]) => [signature, sample])),
      firstSeen: sortedRecord(this.#firstSeen),
      blocks: blocks === 0 ? [] : [[...this.#coverageGrowth, ...end]],
    };
  }

  /** Returns false for a name beyond the limit, which is then not counted in any sample. */
  #registerTrait(name: string, position: number): boolean {
    const earlier = this.#firstSeen.get(name);
    if (earlier === undefined && this.#firstSeen.size >= MAX_TRAIT_NAMES) return false;
    this.#firstSeen.set(name, Math.min(earlier ?? position, position));
    return true;
  }
}
