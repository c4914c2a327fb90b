/** The part of a campaign's report that says which code its seeds reached, by package. */
import { basename } from 'node:path';
import { z } from 'zod';
import { shortName } from '../../../tracer/index.ts';
import type { CoveredBinary, CoveredFunction } from './covered-functions.ts';
import { untestedTopics } from './topics.ts';

const MAX_NAMED_FUNCTIONS = 10;
/** Closures and initializers, whose names tell little. */
const ANONYMOUS_FUNCTION =
  /\.lambda\$|\.(?:func|gowrap|deferwrap)\d+(?:\.\d+)*$|-range\d+$|\.init(?:\.\d+)?$|\{\{?(?:closure|lambda)/;

const wholeNumber = z.number().int().min(0);
const countFields = {
  functions: wholeNumber,
  enteredFunctions: wholeNumber,
  blocks: wholeNumber,
  reachedBlocks: wholeNumber,
};

export const codeReportSchema = z.object({
  ...countFields,
  binaries: z.array(z.object({ path: z.string(), hasLines: z.boolean(), ...countFields })).readonly(),
  /** Those first whose unreached functions are nearest to the code that ran only under faults; then the program's own. */
  packages: z
    .array(
      z.object({
        /** Go's import path; or else the source file, the namespace or the name of the binary. */
        name: z.string(),
        isOwn: z.boolean(),
        ...countFields,
        /** Functions that no seed entered: the nearest first, and then the largest. */
        neverEntered: z.array(z.string()).readonly(),
      }),
    )
    .readonly(),
  /** What the nearest functions that no seed entered are about, by their names. */
  topics: z
    .array(z.object({ name: z.string(), advice: z.string(), neverEntered: z.array(z.string()).readonly() }))
    .readonly()
    .optional(),
  /** The folder with `COVERAGE_FILE_NAMES`. */
  folder: z.string(),
  hasLcov: z.boolean(),
});

export type CodeReport = z.infer<typeof codeReportSchema>;
type Counts = Pick<CodeReport, keyof typeof countFields>;

export function codeSummary(binaries: readonly CoveredBinary[]): Omit<CodeReport, 'folder' | 'hasLcov'> {
  const byPackage = functionsByPackage(binaries);
  const nearness = new Map([...byPackage].map(([name, functions]) => [name, nearnessOfPackage(functions)]));
  const all = [...byPackage.values()].flat();
  const near = rankNeverEntered(all).filter((func) => func.nearness > 0);
  const packages = [...byPackage].map(([name, functions]) => ({
    name,
    isOwn: functions.some(({ isOwn }) => isOwn),
    ...sumCoverageCounts(functions),
    neverEntered: neverEnteredFunctions(functions).slice(0, MAX_NAMED_FUNCTIONS),
  }));
  return {
    ...sumCoverageCounts(binaries.flatMap(({ functions }) => functions)),
    binaries: binaries
      .map(({ path, lines, functions }) => ({
        path,
        hasLines: lines.size > 0,
        ...sumCoverageCounts(functions),
      }))
      .sort((one, other) => other.reachedBlocks - one.reachedBlocks),
    topics: untestedTopics(
      near,
      all.filter(({ isEntered }) => isEntered),
    ),
    packages: packages.sort(
      (one, other) =>
        nearness.get(other.name)! - nearness.get(one.name)! ||
        Number(other.isOwn) - Number(one.isOwn) ||
        other.reachedBlocks - one.reachedBlocks ||
        other.blocks - one.blocks,
    ),
  };
}

/** Lists every named function that no seed entered, with its package, as lines of tab-separated values. */
export function neverEnteredText(binaries: readonly CoveredBinary[]): string {
  return [...functionsByPackage(binaries)]
    .flatMap(([name, functions]) => neverEnteredFunctions(functions).map((func) => `${name}\t${func}\n`))
    .sort()
    .join('');
}

/** Two binaries may contain the same function, as two releases of a server do. It counts once, with its best result. */
function functionsByPackage(binaries: readonly CoveredBinary[]): Map<string, CoveredFunction[]> {
  const packages = new Map<string, Map<unknown, CoveredFunction>>();
  const rank = (func: CoveredFunction | undefined): number =>
    func === undefined ? -1 : func.reachedBlocks + Number(func.isEntered);
  for (const { path, functions } of binaries) {
    for (const func of functions) {
      const name = func.package ?? basename(path);
      const key = func.name ?? func;
      const packageFunctions = packages.getOrInsertComputed(name, () => new Map<unknown, CoveredFunction>());
      if (rank(func) > rank(packageFunctions.get(key))) packageFunctions.set(key, func);
    }
  }
  return new Map([...packages].map(([name, functions]) => [name, [...functions.values()]]));
}

const JAVA_PACKAGE = /^\w+(?:\.\w+)+$/;

function neverEnteredFunctions(functions: readonly CoveredFunction[]): string[] {
  return rankNeverEntered(functions).map(({ name, package: home = '' }) =>
    JAVA_PACKAGE.test(home) ? name!.replace(`${home}.`, '') : shortName(name!),
  );
}

/** Only its first functions count, or the largest package would always lead. */
function nearnessOfPackage(functions: readonly CoveredFunction[]): number {
  return rankNeverEntered(functions)
    .slice(0, MAX_NAMED_FUNCTIONS)
    .reduce((sum, { nearness }) => sum + nearness, 0);
}

function rankNeverEntered(functions: readonly CoveredFunction[]): CoveredFunction[] {
  return functions
    .filter(({ name, isEntered }) => !isEntered && name !== undefined && !ANONYMOUS_FUNCTION.test(name))
    .sort((one, other) => other.nearness - one.nearness || other.blocks - one.blocks);
}

function sumCoverageCounts(functions: readonly CoveredFunction[]): Counts {
  return {
    functions: functions.length,
    enteredFunctions: functions.filter(({ isEntered }) => isEntered).length,
    blocks: functions.reduce((sum, { blocks }) => sum + blocks, 0),
    reachedBlocks: functions.reduce((sum, { reachedBlocks }) => sum + reachedBlocks, 0),
  };
}
