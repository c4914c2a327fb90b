/**
 * `npm run bench -- mutations [--seed 1] [--count 30] [--tests 4] [--nearest] [--in AREA|PATH] [--only ID,…]`: changes one condition at a time
 * in the code that decides a verdict, a gate or a cause, and counts how often a quick test fails.
 *
 * Each default area gets an equal part of `--count`. `--in` draws only from one area or path, and `--only` repeats mutations
 * by their ids. The mutations are applied to a copy of the checkout.
 *
 * Running all quick tests for each mutation would take hours. Each therefore meets only its nearest `--tests` files first.
 * Unless `--nearest` is given, all quick tests then run once with the survivors together, and the files that fail run
 * again with each survivor alone. One survivor may mask another, and child processes and threads use the unchanged bundle, so
 * `npm test` catches at least the reported share.
 */
import { execa } from 'execa';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { applyMutations, drawSample, mutationsOf, type Mutation } from './mutations.ts';
import { nearestTests } from './nearest-tests.ts';

const AREAS: Readonly<Record<string, RegExp>> = {
  verdict: /^(checkers\/|harness\/judge\/([^/]+$|findings\/))/,
  gate: /^harness\/(campaign\/([^/]+$|report\/[^/]+$|tests\/)|run\/runners\/)/,
  cause: /^harness\/(diagnose\/cause|run\/crash)\//,
  ending:
    /^harness\/(run\/plan\/(convergence\/|load\/(final-|closing-|settled-))|(run\/command|cli\/search\/exec)\/final-run)/,
};
const DEFAULT_AREAS = ['verdict', 'gate', 'cause'];
const BUILT_PATHS = ['dist', 'checkers/porcupine/dist', 'THIRD-PARTY-NOTICES.txt', 'bom.cdx.json'];
const TEST_CODE = /\.test\.ts$|\/(testing|fixtures)\//;
/** Most mutations fail the nearest file, so it runs first and alone. */
const FIRST_TESTS = 1;
/** A mutation can make a loop endless, which counts as caught. */
const limitSeconds = (files: number): number => 40 + Math.min(10 * files, 900);

const { values: options } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '30' },
    tests: { type: 'string', default: '4' },
    nearest: { type: 'boolean', default: false },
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
for (const path of [...files, ...BUILT_PATHS])
  cpSync(path, join(copy, path), { recursive: true, preserveTimestamps: true });
// A build for each mutation would take longer than its tests.
writeFileSync(join(copy, 'testing/build.ts'), 'export function setup() {}\n');
mkdirSync(join(copy, 'node_modules'));
for (const name of readdirSync('node_modules')) {
  const target = name === 'porcupine-ts' ? join(copy, 'checkers/porcupine') : resolve('node_modules', name);
  symlinkSync(target, join(copy, 'node_modules', name));
}

const sources = new Map(
  files.filter((file) => file.endsWith('.ts')).map((file) => [file, readFileSync(join(copy, file), 'utf8')]),
);
const testsOf = nearestTests(sources);

/** Returns the files that have failed, or all of them if they did not end. */
async function failingTests(tests: readonly string[], stopsAtFirst = false): Promise<readonly string[]> {
  if (tests.length === 0) return [];
  const vitest = [
    process.execPath,
    'node_modules/vitest/vitest.mjs',
    'run',
    ...(stopsAtFirst ? ['--bail=1'] : []),
    ...tests,
  ];
  // Unlike execa's limit, `timeout` ends the whole process group.
  const { failed, all } = await execa('timeout', ['-k', '5', String(limitSeconds(tests.length)), ...vitest], {
    cwd: copy,
    reject: false,
    all: true,
    env: { NO_COLOR: '1', VITEST_MAX_WORKERS: '1' },
  });
  const named = tests.filter((test) =>
    all.split('\n').some((line) => line.includes('FAIL') && line.includes(test)),
  );
  return named.length > 0 || !failed ? named : tests;
}

async function withMutations<T>(mutations: readonly Mutation[], action: () => Promise<T>): Promise<T> {
  const byFile = Map.groupBy(mutations, (mutation) => mutation.file);
  for (const [file, own] of byFile) writeFileSync(join(copy, file), applyMutations(sources.get(file)!, own));
  const result = await action();
  for (const file of byFile.keys()) writeFileSync(join(copy, file), sources.get(file)!);
  return result;
}

const passingTests = new Set<string>();
const brokenTests = new Set<string>();

/** Returns the first of the test files that fails only with the mutation. */
async function catchingTest(mutation: Mutation, tests: readonly string[]): Promise<string | undefined> {
  const usable = tests.filter((test) => !brokenTests.has(test));
  const failing = await withMutations([mutation], () => failingTests(usable, true));
  const broken = await failingTests(failing.filter((test) => !passingTests.has(test)));
  if (broken.length > 0) {
    console.log(`left out, because it fails or times out without a mutation: ${broken.join(', ')}`);
    for (const test of broken) brokenTests.add(test);
    return await catchingTest(mutation, tests);
  }
  for (const test of failing) passingTests.add(test);
  return failing[0];
}

const nameOf = ({ id, file, line }: Mutation): string => `${id}  ${file}:${line}`;

/** Prints the mutations that the chosen test files catch, and returns the others. */
async function survivorsOf(
  mutations: readonly Mutation[],
  choose: (file: string) => readonly string[],
): Promise<readonly Mutation[]> {
  const left: Mutation[] = [];
  for (const mutation of mutations) {
    const test = await catchingTest(mutation, choose(mutation.file));
    if (test === undefined) left.push(mutation);
    else console.log(`${nameOf(mutation)}  caught by ${test}`);
  }
  return left;
}

const candidates = Object.entries(AREAS)
  .filter(([area]) => DEFAULT_AREAS.includes(area) || options.in !== '' || options.only !== undefined)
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
const samples = candidates.map(({ area, mutations }) => ({
  area,
  total: mutations.length,
  sample: drawSample(mutations, options.seed, Math.ceil(Number(options.count) / candidates.length)),
}));

let survivors: readonly Mutation[] = samples.flatMap(({ sample }) => sample);
survivors = await survivorsOf(survivors, (file) => testsOf(file).slice(0, FIRST_TESTS));
survivors = await survivorsOf(survivors, (file) => testsOf(file).slice(FIRST_TESTS, Number(options.tests)));
if (!options.nearest && survivors.length > 0) {
  console.log(`running all quick tests with ${survivors.map(({ id }) => id).join()}`);
  const all = files.filter((file) => /\.test\.tsx?$/.test(file));
  const failing = await withMutations(survivors, () => failingTests(all));
  if (failing.length === all.length)
    console.log('the run named no failing file, so these count as survivors');
  else survivors = await survivorsOf(survivors, () => failing);
}

for (const mutation of survivors) {
  const lineOf = (text: string): string => text.split('\n')[mutation.line - 1]!.trim();
  const text = sources.get(mutation.file)!;
  console.log(
    `${nameOf(mutation)}  SURVIVED\n  - ${lineOf(text)}\n  + ${lineOf(applyMutations(text, [mutation]))}`,
  );
}
for (const { area, total, sample } of samples) {
  const caught = sample.filter((mutation) => !survivors.includes(mutation));
  console.log(`${area}: ${caught.length} of ${sample.length} caught, drawn from ${total}`);
}
