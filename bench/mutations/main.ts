/**
 * `npm run bench -- mutations [--seed 1] [--count 30] [--tests 12] [--in AREA|PATH] [--only ID,…]`: changes one condition at a time
 * in the code that decides a verdict, a gate or a cause, and counts how often a quick test fails.
 *
 * Each area gets an equal part of `--count`. `--in` draws only from one area or path, and `--only` repeats mutations
 * by their ids. Only the nearest `--tests` files run, and child processes use the unchanged bundle, so all of `npm test`
 * catches at least this share. The mutations are applied to a copy of the checkout.
 */
import { execa } from 'execa';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { applyMutation, compile, drawSample, mutationsOf, type Mutation } from './mutations.ts';
import { nearestTests } from './nearest-tests.ts';

const AREAS: Readonly<Record<string, RegExp>> = {
  verdict: /^(checkers\/|harness\/judge\/([^/]+$|findings\/))/,
  gate: /^harness\/(campaign\/([^/]+$|report\/[^/]+$|tests\/)|run\/runners\/)/,
  cause: /^harness\/(diagnose\/cause|run\/crash)\//,
};
const BUILT_PATHS = ['dist', 'checkers/porcupine/dist', 'THIRD-PARTY-NOTICES.txt', 'bom.cdx.json'];
const TEST_CODE = /\.test\.ts$|\/(testing|fixtures)\//;
/** Most mutations fail one of the very nearest files, so these run first and alone. */
const FIRST_TESTS = 2;
/** A mutation can make a loop endless, which counts as caught. */
const LIMIT_SECONDS = 150;

const { values: options } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '30' },
    tests: { type: 'string', default: '12' },
    in: { type: 'string', default: '' },
    only: { type: 'string' },
  },
});

const copy = mkdtempSync(join(tmpdir(), 'faultline-mutations-'));
process.on('exit', () => rmSync(copy, { recursive: true, force: true }));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
const listed = await execa('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
  lines: true,
});
const files = listed.stdout.filter((file) => existsSync(file));
// With newer sources than the build, Vitest would build again and undo the mutation.
for (const path of [...files, ...BUILT_PATHS])
  cpSync(path, join(copy, path), { recursive: true, preserveTimestamps: true });
symlinkSync(resolve('node_modules'), join(copy, 'node_modules'));

const sources = new Map(
  files.filter((file) => file.endsWith('.ts')).map((file) => [file, readFileSync(join(copy, file), 'utf8')]),
);
const testsOf = nearestTests(sources);

/** Returns the files that have failed, or all of them if they did not end. */
async function failingTests(tests: readonly string[]): Promise<readonly string[]> {
  if (tests.length === 0) return [];
  const vitest = [
    process.execPath,
    'node_modules/vitest/vitest.mjs',
    'run',
    '--maxWorkers=1',
    '--bail=1',
    ...tests,
  ];
  // Unlike execa's limit, `timeout` ends the whole process group.
  const { failed, all } = await execa('timeout', ['-k', '5', String(LIMIT_SECONDS), ...vitest], {
    cwd: copy,
    reject: false,
    all: true,
    env: { NO_COLOR: '1' },
  });
  const named = tests.filter((test) =>
    all.split('\n').some((line) => line.includes('FAIL') && line.includes(test)),
  );
  return named.length > 0 || !failed ? named : tests;
}

const passingTests = new Set<string>();
const brokenTests = new Set<string>();

/** Returns the first test file that fails only with the mutation. */
async function catchingTest(mutation: Mutation): Promise<string | undefined> {
  const { file } = mutation;
  const built = file.startsWith('checkers/porcupine/') ? file.replace('/src/', '/dist/') : `dist/${file}`;
  const path = join(copy, built.replace(/ts$/, 'js'));
  const original = readFileSync(path);
  const tests = testsOf(file)
    .filter((test) => !brokenTests.has(test))
    .slice(0, Number(options.tests));
  writeFileSync(path, compile(applyMutation(sources.get(file)!, mutation)));
  let failing = await failingTests(tests.slice(0, FIRST_TESTS));
  if (failing.length === 0) failing = await failingTests(tests.slice(FIRST_TESTS));
  writeFileSync(path, original);
  const broken = await failingTests(failing.filter((test) => !passingTests.has(test)));
  if (broken.length > 0) {
    console.log(`left out, because it fails or times out without a mutation: ${broken.join(', ')}`);
    for (const test of broken) brokenTests.add(test);
    return await catchingTest(mutation);
  }
  for (const test of failing) passingTests.add(test);
  return failing[0];
}

const candidates = Object.entries(AREAS)
  .map(([area, pattern]) => ({
    area,
    mutations: [...sources]
      .filter(
        ([file]) =>
          pattern.test(file) && !TEST_CODE.test(file) && (area === options.in || file.startsWith(options.in)),
      )
      .flatMap(([file, text]) => mutationsOf(file, text))
      .filter(({ id }) => options.only?.split(',').includes(id) ?? true),
  }))
  .filter(({ mutations }) => mutations.length > 0);
for (const { area, mutations } of candidates) {
  const sample = drawSample(mutations, options.seed, Math.ceil(Number(options.count) / candidates.length));
  let caught = 0;
  for (const mutation of sample) {
    const { id, file, line } = mutation;
    const test = await catchingTest(mutation);
    if (test !== undefined) caught++;
    console.log(`${id}  ${file}:${line}  ${test === undefined ? 'SURVIVED' : `caught by ${test}`}`);
    const lineOf = (text: string): string => text.split('\n')[line - 1]!.trim();
    const text = sources.get(file)!;
    if (test === undefined) console.log(`  - ${lineOf(text)}\n  + ${lineOf(applyMutation(text, mutation))}`);
  }
  console.log(`${area}: ${caught} of ${sample.length} caught, drawn from ${mutations.length}\n`);
}
