/**
 * Vitest's global setup. Tests run from the source, but child processes and worker threads start from the build. So this
 * updates the build if a selected test can reach it.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { bundlePage } from '../build/page.js';
import { ROOT, relativePath } from '../build/paths.js';
import { readSources, testsOfBuild } from './imports.ts';
import { currentSuite } from './suites.ts';

/** The tests that read `dist/bundled/` themselves. All others also work with the compiled modules. */
const NEEDS_BUNDLE_PATTERN =
  /^testing\/installed\/|^harness\/cli\/diagnose\/replay\/|\/(repetition|dashboard)\.test\.ts$/;

/** Child processes start faster from the bundle. From about this many test files, that repays the time to build it. */
const FILES_WORTH_A_BUNDLE = 40;

function run(script: string, ...args: readonly string[]): void {
  execFileSync(process.execPath, [join(ROOT, script), ...args], { cwd: ROOT, stdio: 'inherit' });
}

async function buildFor(testFiles: readonly string[]): Promise<void> {
  const ofBuild = testsOfBuild(readSources());
  const tests = testFiles.map((file) => relativePath(ROOT, file)).filter((test) => ofBuild.has(test));
  if (tests.length === 0) return;

  run('node_modules/@typescript/native/bin/tsc', '--build', '--noCheck');
  const needsBundle =
    currentSuite() === 'deep' ||
    tests.length >= FILES_WORTH_A_BUNDLE ||
    tests.some((test) => NEEDS_BUNDLE_PATTERN.test(test));
  if (needsBundle) run('build/bundle.js');
  else await bundlePage();
}

export async function setup(project: TestProject): Promise<void> {
  await buildFor(project.vitest.state.getPaths());

  // An exception would end watch mode.
  project.onTestsRerun((files) =>
    buildFor(files.map((file) => file.moduleId)).catch((error: unknown) =>
      project.vitest.logger.error(String(error)),
    ),
  );
}
