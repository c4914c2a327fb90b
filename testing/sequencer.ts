/**
 * Chooses the test files that have tests in the current suite, and starts the slowest ones first. With `CHANGED_SINCE=COMMIT`,
 * it chooses those for the changes since that commit, and `--shard` adds a share of the others. `EARLIER_SINCE=COMMIT`
 * adds the tests of earlier changes, as far as they fit.
 */
import { readFileSync } from 'node:fs';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { ROOT, relativePath } from '../build/paths.js';
import { readSources } from './imports.ts';
import { deepSecondsOf, divideIntoShares, readChanges, selectForChanges } from './selection.ts';
import { currentSuite, FEW_FILES, suitesOf } from './suites.ts';

const pathOf = (file: TestSpecification): string => relativePath(ROOT, file.moduleId);

export class DurationSequencer extends BaseSequencer {
  /** `sort` takes the share, because Vitest calls it with and without `--shard`. */
  override async shard(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files;
  }

  /** Keeps each project's files together, because a worker is reused only for consecutive files of one project. */
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const ofSuite = files.filter((file) =>
      suitesOf(readFileSync(file.moduleId, 'utf8')).includes(currentSuite()),
    );
    // A few files were named by the user. If one is in the other suite, the reporter says how to run it.
    const chosen = this.#choose((files.length > FEW_FILES ? ofSuite : files).map(pathOf).sort());

    return chosen
      .toSorted((a, b) => deepSecondsOf(b) - deepSecondsOf(a))
      .map((path) => files.find((file) => pathOf(file) === path)!)
      .sort((a, b) => Number(b.project.config.isolate) - Number(a.project.config.isolate));
  }

  #choose(paths: readonly string[]): readonly string[] {
    const { shard } = this.ctx.config;
    const share = shard && divideIntoShares(paths, shard.count)[shard.index - 1]!;
    const since = process.env['CHANGED_SINCE'];
    if (since === undefined) return share ?? paths;

    const earlierSince = process.env['EARLIER_SINCE'];
    const changed = {
      changes: readChanges(ROOT, since),
      earlier: earlierSince ? readChanges(ROOT, earlierSince) : [],
    };
    const { belonging, nearby, leftOut } = selectForChanges(paths, changed, readSources());
    const chosen = [...new Set([...belonging, ...nearby, ...(share ?? [])])];
    const minutes = Math.ceil(chosen.reduce((sum, path) => sum + deepSecondsOf(path), 0) / 120);
    this.ctx.logger.log(
      `${chosen.length} of ${paths.length} files run, in about ${minutes} min: ${belonging.length} belong to the changes, and ${nearby.length} are nearby.`,
    );

    if (chosen.length === 0 && changed.changes.length === 0)
      this.ctx.logger.log(
        `Nothing has changed since ${since}. To test the last commit, run: CHANGED_SINCE=HEAD~1 npm run test:changed`,
      );

    const missing = leftOut.filter((path) => !chosen.includes(path));
    if (missing.length > 0)
      this.ctx.logger.log(
        `Left out: ${missing.length} files that belong to earlier commits. Run them with: CHANGED_SINCE=${earlierSince} npm run test:changed`,
      );
    return chosen;
  }
}
