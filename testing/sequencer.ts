/**
 * Divides the test files into shards of about equal duration, and starts the slowest files first.
 * With `CHANGED_SECONDS`, runs only the files that belong to recent changes, except those of the given shard.
 */
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { readChanges, selectForChanges } from './changed-tests.ts';
import DEEP_SECONDS from './deep-seconds.json' with { type: 'json' };

/** Estimates for files that `deep-seconds.json` does not list, with and without a tag. */
const TAGGED_FILE_ESTIMATE_SECONDS = 8;
const UNTAGGED_FILE_ESTIMATE_SECONDS = 0.2;

const CHANGED_SECONDS = process.env['CHANGED_SECONDS'];

export class DurationSequencer extends BaseSequencer {
  override async shard(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { index, count } = this.ctx.config.shard!;
    const shards = Array.from({ length: count }, () => ({ seconds: 0, files: [] as TestSpecification[] }));
    for (const { file, seconds } of this.#slowestFirst(files)) {
      const shortest = shards.reduce((one, other) => (other.seconds < one.seconds ? other : one));
      shortest.files.push(file);
      shortest.seconds += seconds;
    }
    const own = shards[index - 1]!.files;
    return CHANGED_SECONDS === undefined ? own : files.filter((file) => !own.includes(file));
  }

  /** Keeps each project's files together, because a worker is reused only for consecutive files of one project. */
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return this.#slowestFirst(CHANGED_SECONDS === undefined ? files : this.#ofChanges(files))
      .map(({ file }) => file)
      .sort((a, b) => Number(b.project.config.isolate) - Number(a.project.config.isolate));
  }

  #ofChanges(files: readonly TestSpecification[]): TestSpecification[] {
    const { root } = this.ctx.config;
    const deepFiles = this.#slowestFirst(files)
      .filter(({ seconds }) => seconds > UNTAGGED_FILE_ESTIMATE_SECONDS)
      .map(({ file, seconds }) => {
        const path = relative(root, file.moduleId);
        const imports = [...readFileSync(file.moduleId, 'utf8').matchAll(/from '(\.[^']*)'/g)];
        return { file, seconds, path, imports: imports.map(([, name]) => join(dirname(path), name!)) };
      });
    const { selected, leftOut } = selectForChanges(deepFiles, readChanges(root), Number(CHANGED_SECONDS));
    console.log(
      `Deep files that belong to the changes: ${selected.length} run, and ${leftOut.length} do not fit into ${CHANGED_SECONDS} s.`,
    );
    for (const { path } of leftOut) console.log(`  left out: ${path}`);
    return selected.map(({ file }) => file);
  }

  #slowestFirst(files: readonly TestSpecification[]): { file: TestSpecification; seconds: number }[] {
    const measured: Record<string, number> = DEEP_SECONDS;
    return files
      .toSorted((a, b) => (a.moduleId < b.moduleId ? -1 : 1))
      .map((file) => {
        const isTagged = /'(deep|drawn)'|@module-tag/.test(readFileSync(file.moduleId, 'utf8'));
        const estimate = isTagged ? TAGGED_FILE_ESTIMATE_SECONDS : UNTAGGED_FILE_ESTIMATE_SECONDS;
        return { file, seconds: measured[relative(this.ctx.config.root, file.moduleId)] ?? estimate };
      })
      .sort((a, b) => b.seconds - a.seconds);
  }
}
