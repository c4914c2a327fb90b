/**
 * Chooses the test files that have tests in the current suite, and starts the slowest ones first. With `CHANGED_SINCE=COMMIT`,
 * it chooses those for the changes since that commit. With `GATE_COMMIT`, it chooses the gate's share for that commit.
 */
import { readFileSync } from 'node:fs';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { ROOT, relativePath } from '../build/paths.js';
import { readSources } from './imports.ts';
import { deepSecondsOf, readChanges, selectForChanges, selectForGate } from './selection.ts';
import { currentSuite, FEW_FILES, suitesOf } from './suites.ts';

const pathOf = (file: TestSpecification): string => relativePath(ROOT, file.moduleId);

export class DurationSequencer extends BaseSequencer {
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
    const { CHANGED_SINCE: since, GATE_COMMIT: commit } = process.env;
    if (since === undefined) return paths;

    const changes = since === '' ? [] : readChanges(ROOT, since);
    const sources = readSources();
    const belonging = selectForChanges(paths, changes, sources);
    const chosen = commit === undefined ? belonging : selectForGate(paths, { changes, commit }, sources);
    const minutes = Math.ceil(chosen.reduce((sum, path) => sum + deepSecondsOf(path), 0) / 120);
    this.ctx.logger.log(`${chosen.length} of ${paths.length} files run, in about ${minutes} min.`);

    if (chosen.length === 0 && changes.length === 0)
      this.ctx.logger.log(
        `Nothing has changed since ${since}. To test the last commit, run: CHANGED_SINCE=HEAD~1 npm run test:changed`,
      );

    const leftOut = belonging.filter((path) => !chosen.includes(path));
    if (leftOut.length > 0)
      this.ctx.logger.log(
        `Left out: ${leftOut.length} files that belong to the changes. Run them with: CHANGED_SINCE=${since} npm run test:changed`,
      );
    return chosen;
  }
}
