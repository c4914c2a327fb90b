/** Tells which seeds of a campaign may be shown. The others need no copies of their binaries for unwinding. */
import { signatureOf } from '../../judge/findings/finding.ts';
import type { SeedRun } from './engine.ts';

/** How many seeds of a finding keep the files that they wrote. A replay writes those of any other again. */
const SEEDS_WITH_FILES = 3;

export class ShownSeeds {
  readonly #counts = new Map<string, number>();
  readonly #lowestSeeds = new Map<string, number>();

  /** Call for each seed that did not pass. Returns whether it is the lowest so far of its status or of a finding, in its test. */
  admit({ seed, status, findings, selection }: SeedRun): boolean {
    const keys = [status, ...findings.map(signatureOf)].map((key) => `${key}\n${selection?.only}`);
    const lowered = keys.filter((key) => seed < (this.#lowestSeeds.get(key) ?? Infinity));
    for (const key of lowered) this.#lowestSeeds.set(key, seed);
    return lowered.length > 0;
  }

  /** Call for each seed that did not pass. Returns whether it is one of the first few of its status or of a finding. */
  isAmongFirst({ status, findings }: SeedRun): boolean {
    const keys = [status, ...findings.map(signatureOf)];
    for (const key of keys) this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
    return keys.some((key) => this.#counts.get(key)! <= SEEDS_WITH_FILES);
  }
}
