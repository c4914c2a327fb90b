/** Groups the findings of many runs. The result does not depend on the order in which the runs finish. */
import { matchesAnySignature, signatureOf } from '../../judge/findings/finding.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import type { SeedRun, TestCase } from './engine.ts';

export interface FindingGroup<Run extends SeedRun> {
  /** As the lowest seed showed it. */
  readonly finding: Run['findings'][number];
  readonly firstCase: TestCase;
  /** In ascending order. */
  readonly seeds: readonly number[];
  readonly isKnown: boolean;
}

export class FindingGroups<Run extends SeedRun> {
  readonly #knownSignatures: KnownSignatures;
  readonly #groups = new Map<string, FindingGroup<Run> & { readonly seeds: number[] }>();

  constructor(knownSignatures: KnownSignatures) {
    this.#knownSignatures = knownSignatures;
  }

  /** The most frequent comes first, except that other crashes in the output follow what failed the run. */
  get sortedGroups(): readonly FindingGroup<Run>[] {
    return [...this.#groups]
      .sort(
        ([one, a], [other, b]) =>
          Number(a.finding.checker === 'crash') - Number(b.finding.checker === 'crash') ||
          b.seeds.length - a.seeds.length ||
          a.firstCase.seed - b.firstCase.seed ||
          one.localeCompare(other),
      )
      .map(([, group]) => ({ ...group, seeds: group.seeds.toSorted((a, b) => a - b) }));
  }

  /** Returns the findings that no earlier run has shown, except the known ones. */
  add({ test, seed, findings }: Run): readonly Run['findings'][number][] {
    return findings.filter((finding) => {
      const key = [test, signatureOf(finding), finding.place].join('\n');
      const group = this.#groups.get(key);
      const isKnown = matchesAnySignature(finding, this.#knownSignatures);
      const seeds = group?.seeds ?? [];
      if (seeds.at(-1) !== seed) seeds.push(seed);
      if (group === undefined || seed < group.firstCase.seed)
        this.#groups.set(key, { finding, firstCase: { test, seed }, seeds, isKnown });
      return group === undefined && !isKnown;
    });
  }
}
