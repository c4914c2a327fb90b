/**
 * Makes tests import the built modules instead of their sources. Vitest would transform each source file and route
 * every imported name through a getter, which slows down both start-up and simulations.
 */
import { execFileSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import type { Plugin } from 'vitest/config';
import type { TestProject } from 'vitest/node';
import { bundlePage } from '../build/page.js';
import { ROOT, relativePath } from '../build/paths.js';
import { SOURCE_FOLDERS, outputOf, transpileChanged } from '../build/transpile.js';
import { importDistances, isTest, readSources } from './imports.ts';
import { currentSuite } from './suites.ts';

/** Tests run from source. So do the test helpers of the harness and below, which find fixtures relative to their own location. */
const RUN_FROM_SOURCE_PATTERN = /\.test\.tsx?$|^testing\/|^(harness|platform|tracer)\/(.*\/)?testing\//;

/** The tests that read `dist/bundled/` themselves. All others also work with the compiled modules. */
const NEEDS_BUNDLE_PATTERN =
  /^testing\/installed\/|^harness\/cli\/diagnose\/replay\/|\/(repetition|dashboard)\.test\.ts$/;

/** Child processes start faster from the bundle. From about this many test files, that repays the time to build it. */
const FILES_WORTH_A_BUNDLE = 40;

const isBuilt = (file: string): boolean =>
  SOURCE_FOLDERS.includes(file.split('/')[0]!) &&
  /\.c?tsx?$/.test(file) &&
  !RUN_FROM_SOURCE_PATTERN.test(file);

export const resolveFromBuildPlugin: Plugin = {
  name: 'from-build',
  enforce: 'pre',
  resolveId(source, importer) {
    if (importer === undefined || !source.startsWith('.')) return undefined;
    const file = relativePath(ROOT, join(dirname(importer), source));
    return isBuilt(file) ? join(ROOT, outputOf(file)) : undefined;
  },
};

/** Tells watch mode which tests an edit affects. Vitest cannot know, because it does not load the built modules itself. */
export function testsAffectedBy(changed: string): string[] {
  return [...importDistances([relativePath(ROOT, changed)], readSources()).keys()].filter(isTest);
}

async function buildFor(testFiles: readonly string[]): Promise<void> {
  await transpileChanged();
  await bundlePage();

  const needsBundle =
    currentSuite() === 'deep' ||
    testFiles.length >= FILES_WORTH_A_BUNDLE ||
    testFiles.some((file) => NEEDS_BUNDLE_PATTERN.test(relativePath(ROOT, file)));
  if (needsBundle) execFileSync(process.execPath, [join(ROOT, 'build/bundle.js')], { stdio: 'inherit' });
}

/** Vitest's global setup: builds what the selected tests need, so that they never run outdated code. */
export async function setup(project: TestProject): Promise<void> {
  await buildFor(project.vitest.state.getPaths());

  // An exception would end watch mode. The tests still fail, because the module that did not compile is missing.
  project.onTestsRerun((files) =>
    buildFor(files.map((file) => file.moduleId)).catch((error: unknown) =>
      project.vitest.logger.error(String(error)),
    ),
  );
}
