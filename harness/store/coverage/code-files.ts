/** The files about code coverage in the folder of a campaign. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder } from '../../../platform/os/make-folder.ts';
import { isSafeFile } from '../run-files.ts';
import { codeSummary, neverEnteredText, type CodeReport } from './code-report.ts';
import { coveredBinary } from './covered-functions.ts';
import { formatLcov } from './lcov.ts';
import { ReachedCode, savedCodeSchema } from './reached-code.ts';
import { storeFile } from '../writer/files.ts';

export const COVERAGE_FILE_NAMES = {
  lcov: 'lcov.info',
  neverEntered: 'never-entered.tsv',
  blocks: 'blocks.json',
} as const;

/** Writes `COVERAGE_FILE_NAMES` to a folder in `parent()`. Returns undefined, and writes nothing, if no code was recorded. */
export function saveCodeCoverage(reachedCode: ReachedCode, parent: () => string): CodeReport | undefined {
  const binaries = [...reachedCode.binaries.values()]
    .filter(({ blocks }) => blocks.size > 0)
    .flatMap((binary) => coveredBinary(binary) ?? [])
    .filter(({ functions }) => functions.some(({ isEntered }) => isEntered));
  if (binaries.length === 0) return undefined;
  const folder = join(parent(), 'coverage');
  const lcov = formatLcov(binaries);
  makeFolder(folder);
  storeFile(join(folder, COVERAGE_FILE_NAMES.blocks), `${JSON.stringify(reachedCode.toSavedCode())}\n`);
  storeFile(join(folder, COVERAGE_FILE_NAMES.neverEntered), neverEnteredText(binaries));
  if (lcov !== undefined) storeFile(join(folder, COVERAGE_FILE_NAMES.lcov), lcov);
  return { ...codeSummary(binaries), folder, hasLcov: lcov !== undefined };
}

/**
 * Like `saveCodeCoverage`, for the union of the shards' coverage. Returns undefined if a shard's file is missing or damaged,
 * because the rest would list functions as never entered that it has entered.
 */
export function saveMergedCodeCoverage(
  shards: readonly CodeReport[],
  parent: () => string,
): CodeReport | undefined {
  const reachedCode = new ReachedCode();
  try {
    for (const { folder } of shards) {
      const file = join(folder, COVERAGE_FILE_NAMES.blocks);
      if (!isSafeFile(folder, file)) return undefined;
      reachedCode.add(savedCodeSchema.parse(JSON.parse(readFileSync(file, 'utf8'))));
    }
    return saveCodeCoverage(reachedCode, parent);
  } catch (error) {
    // A failure to write is not the shards' fault.
    if (error instanceof Error && 'syscall' in error) throw error;
    return undefined;
  }
}
