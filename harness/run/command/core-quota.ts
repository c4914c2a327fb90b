/** Limits the core files of a campaign, in which thousands of seeds may fail in the same way. */
import { signatureOf } from '../../judge/findings/finding.ts';
import type { SeedRun } from './engine.ts';

/** This many failing seeds keep their core files in any case. */
const SEEDS_KEEPING_CORE_FILES = 10;

export class CoreQuota {
  readonly #lowestSeeds = new Map<string, number>();
  #count = 0;

  /** Call for each seed that did not pass. The lowest seed of a finding is always admitted, because it is the one shown. */
  shouldKeepCoreFiles({ seed, status, findings }: SeedRun): boolean {
    const keys = [status, ...findings.map(signatureOf)];
    const lowered = keys.filter((key) => seed < (this.#lowestSeeds.get(key) ?? Infinity));
    for (const key of lowered) this.#lowestSeeds.set(key, seed);
    return this.#count++ < SEEDS_KEEPING_CORE_FILES || lowered.length > 0;
  }
}
