import { defineConfig } from 'vitest/config';
import { testsAffectedBy } from './testing/imports.ts';
import { DurationSequencer } from './testing/sequencer.ts';
import { currentSuite } from './testing/suites.ts';

const TEST_FILES = '**/*.test.{ts,tsx}';
const EXCLUDED_PATHS = ['**/dist/**', '**/node_modules/**', 'results/**'];

const isDeepTestRun = currentSuite() === 'deep';

/**
 * These tests inspect their own process's children, or depend on its environment, so each file gets a new process. Next to
 * a slow test that costs little, so the deep run isolates all tests of the code that starts processes.
 */
const ISOLATED_TESTS = isDeepTestRun
  ? `{tracer,platform/{os,sandbox,disk},harness/hosts/{programs,probe,tcp-proxy,javascript/process}}/${TEST_FILES}`
  : 'harness/hosts/probe/lifecycle.test.ts';

// With this variable, every Node.js process parses all root certificates when it starts. Quick tests download nothing.
if (!isDeepTestRun) delete process.env['NODE_EXTRA_CA_CERTS'];

export default defineConfig({
  test: {
    // Timeouts only end what hangs. A busy machine can take minutes for what takes seconds on an idle one.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 120_000, interval: 10 } },
    maxWorkers: 2,
    // Vite would route every imported name through a getter, which slows down both start-up and simulations.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    tags: [
      { name: 'deep', description: 'Slow: runs only in `npm run test:deep`.' },
      {
        name: 'drawn',
        description: 'Uses `caseCount(n)`: fewer cases in `npm test`, all in the deep run.',
      },
    ],
    tagsFilter: [isDeepTestRun ? 'deep or drawn' : 'not deep'],
    env: { FAULTLINE_TESTS: currentSuite() },
    watchTriggerPatterns: [
      { pattern: /\.c?tsx?$/, testsToRun: testsAffectedBy },
      // Otherwise, the build for an edit would start its tests a second time.
      { pattern: /\/dist\//, testsToRun: () => [] },
    ],
    sequence: { sequencer: DurationSequencer },
    globalSetup: ['./testing/build.ts', './testing/temporary-folder.ts'],
    setupFiles: ['./testing/from-source.ts', './testing/same-draws.ts', './testing/same-surroundings.ts'],
    reporters: ['./testing/reporter.ts'],
    silent: 'passed-only',
    projects: [
      {
        extends: true,
        test: {
          name: 'shared',
          // Every file that is not isolated, so that none can be left out of both projects.
          include: [TEST_FILES],
          exclude: [...EXCLUDED_PATHS, ISOLATED_TESTS],
          isolate: false,
        },
      },
      {
        extends: true,
        test: { name: 'isolated', include: [ISOLATED_TESTS], exclude: EXCLUDED_PATHS },
      },
    ],
  },
});
