import { defineConfig } from 'vitest/config';

/** What leaves its process as it was, so that one process can run file after file. */
const PURE =
  '{history,checkers,nemesis,workloads,systems,harness/{campaigns,explain,explore,fields,interpret,judge,matrix,plan,programs,queue,report,runner,shrink,store,tui,words,hosts/sim,hosts/stdio}}';
const TESTS = '**/*.test.{ts,tsx}';

/** `npm test`; or `npm run test:deep`: what that leaves out, and the random tests with all their cases. */
const isDeep = process.env['FAULTLINE_TESTS'] === 'deep';

export default defineConfig({
  test: {
    exclude: ['**/dist/**', '**/node_modules/**'],
    // Ends what hangs; a busy machine may take minutes for what takes seconds on a quiet one.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    maxWorkers: 2,
    // What is built runs as Node has it.
    server: { deps: { external: [/\/dist\//] } },
    tags: [
      { name: 'deep', description: 'Takes long and seldom fails alone: only in `npm run test:deep`.' },
      {
        name: 'drawn',
        description: 'Draws with `draws(n)`: few cases in `npm test`, all in the deep run.',
      },
    ],
    tagsFilter: [isDeep ? 'deep or drawn' : 'not deep'],
    env: { FAULTLINE_TESTS: isDeep ? 'deep' : 'quick' },
    setupFiles: ['./testing/same-draws.ts', './testing/same-surroundings.ts'],
    reporters: ['default', './testing/closing-line.reporter.ts'],
    projects: [
      { extends: true, test: { name: 'parts', include: [`${PURE}/${TESTS}`], isolate: false } },
      {
        extends: true,
        test: {
          name: 'harness',
          include: [`{bench,harness,plans}/${TESTS}`],
          exclude: ['**/dist/**', '**/node_modules/**', `${PURE}/${TESTS}`],
        },
      },
    ],
  },
});
