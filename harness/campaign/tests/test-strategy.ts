/** Chooses the cases of `exec` and `go-test`. */
import { z } from 'zod';
import type { TestCase } from '../../run/command/engine.ts';
import type { JudgedTest, TestSubject } from '../../run/command/test-subject.ts';
import type { CaseStrategy } from '../campaign.ts';
import type { CarryOver, CaseCodec } from '../folder/carry-over.ts';
import { selectionSchema } from '../report/searched-tests.ts';
import { belongsToShard, placeInCampaign, type Shard } from '../shards/shard.ts';

export interface TestStrategy extends CaseStrategy<TestCase, JudgedTest> {
  readonly required: number;
  /** The number of cases, which may be infinite. */
  readonly total: number;
  /** Receives each outcome in order, if later cases depend on it. */
  add?(testCase: TestCase, outcome: JudgedTest): void;
}

export interface SeedRange {
  readonly firstSeed: number;
  readonly seeds: number;
  readonly shard: Shard;
}

const testCaseSchema = z.object({
  test: z.string(),
  seed: z.int().min(0),
  selection: selectionSchema.optional(),
});

export const seedsOfShard = ({ seeds, shard }: Omit<SeedRange, 'firstSeed'>): number =>
  Math.max(0, Math.ceil((seeds - placeInCampaign(shard, 0)) / shard.of));

/** Shards divide the seeds, so that each runs every test. The cases of earlier findings come first, and run only once. */
export function everyTestWithEverySeed(
  tests: readonly string[],
  { firstSeed, seeds, shard }: SeedRange,
  { reruns, allReruns }: Pick<CarryOver<TestCase>, 'reruns' | 'allReruns'>,
): TestStrategy {
  const isRerun = (test: string, seed: number): boolean =>
    allReruns.some((rerun) => rerun.seed === seed && rerun.test === test);
  function* listCases(): Generator<TestCase, undefined> {
    yield* reruns;
    for (let nth = 0; tests.length > 0 && placeInCampaign(shard, nth) < seeds; nth++) {
      const seed = firstSeed + placeInCampaign(shard, nth);
      for (const test of tests) if (!isRerun(test, seed)) yield { test, seed };
    }
  }
  const cases = listCases();
  const ownSeeds = seedsOfShard({ seeds, shard });
  const repeated = allReruns.filter(
    ({ seed }) => seed >= firstSeed && seed - firstSeed < seeds && belongsToShard(shard, seed - firstSeed),
  );
  return {
    caseAt: () => cases.next().value,
    required: reruns.length,
    total: tests.length === 0 ? 0 : reruns.length + ownSeeds * tests.length - repeated.length,
  };
}

export function testCaseCodec({ spec, tests, suite }: TestSubject): CaseCodec<TestCase> {
  const names = new Set(
    suite?.tests.flatMap((test) => [test, ...(test.parts ?? [])].map(({ name }) => name)),
  );
  return {
    save: ({ test, seed, selection }) => ({ test, seed, ...(selection && { selection }) }),
    restore(saved) {
      const testCase = testCaseSchema.safeParse(saved).data;
      const { only, skip = [] } = testCase?.selection ?? {};
      if (![only ?? skip].flat().every((name) => names.has(name))) return undefined;
      if (testCase === undefined || tests.includes(testCase.test)) return testCase;
      // The only test of a command is named after its program, and a new build may have another name.
      return spec.command === 'exec' && tests.length === 1 ? { ...testCase, test: tests[0]! } : undefined;
    },
  };
}
