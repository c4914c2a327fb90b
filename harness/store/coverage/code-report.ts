/** The part of a campaign's report that says which code its seeds reached, by package. */
import { basename } from 'node:path';
import { z } from 'zod';
import { shortName } from '../../../tracer/index.ts';
import type { CoveredBinary, CoveredFunction } from './covered-functions.ts';

const MAX_NAMED_FUNCTIONS = 10;
/** Closures and initializers, whose names tell little. */
const ANONYMOUS_FUNCTION =
  /\.(?:func|gowrap|deferwrap)\d+(?:\.\d+)*$|-range\d+$|\.init(?:\.\d+)?$|\{\{?(?:closure|lambda)/;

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
  /** The program's own packages first, and among them those of which most has run. */
  packages: z
    .array(
      z.object({
        /** Go's import path; or else the source file, the namespace or the name of the binary. */
        name: z.string(),
        isOwn: z.boolean(),
        ...countFields,
        /** The largest functions that no seed entered. */
        neverEntered: z.array(z.string()).readonly(),
      }),
    )
    .readonly(),
  /** The folder with `COVERAGE_FILE_NAMES`. */
  folder: z.string(),
  hasLcov: z.boolean(),
});

export type CodeReport = z.infer<typeof codeReportSchema>;
type Counts = Pick<CodeReport, keyof typeof countFields>;

export function codeSummary(binaries: readonly CoveredBinary[]): Omit<CodeReport, 'folder' | 'hasLcov'> {
  const packages = [...functionsByPackage(binaries)].map(([name, functions]) => ({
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
    packages: packages.sort(
      (one, other) =>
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
      const [name, key] = [func.package ?? basename(path), func.name ?? func];
      const packageFunctions = packages.get(name) ?? new Map<unknown, CoveredFunction>();
      packages.set(name, packageFunctions);
      if (rank(func) > rank(packageFunctions.get(key))) packageFunctions.set(key, func);
    }
  }
  return new Map([...packages].map(([name, functions]) => [name, [...functions.values()]]));
}

function neverEnteredFunctions(functions: readonly CoveredFunction[]): string[] {
  return functions
    .filter(({ name, isEntered }) => !isEntered && name !== undefined && !ANONYMOUS_FUNCTION.test(name))
    .sort((one, other) => other.blocks - one.blocks)
    .map(({ name }) => shortName(name!));
}

function sumCoverageCounts(functions: readonly CoveredFunction[]): Counts {
  return {
    functions: functions.length,
    enteredFunctions: functions.filter(({ isEntered }) => isEntered).length,
    blocks: functions.reduce((sum, { blocks }) => sum + blocks, 0),
    reachedBlocks: functions.reduce((sum, { reachedBlocks }) => sum + reachedBlocks, 0),
  };
}
