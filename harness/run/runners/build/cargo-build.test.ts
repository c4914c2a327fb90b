/** Which programs a build of cargo gives, from what its recorder and its output say. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import type { FinishedBuild, RecordedProgram } from './build-tool.ts';
import { CARGO_BUILD, NEXTEST_BUILD } from './cargo-build.ts';
import { remapCargoBuild } from './cargo-remap.ts';

const folder = temporaryFolder('cargo');

function recorded(
  id: string,
  name: string,
  contents = '',
  fields: Partial<RecordedProgram> = {},
): RecordedProgram {
  writeFileSync(join(folder, id), contents);
  return { id, name, file: join(folder, id), isKept: false, cwd: folder, args: [], variables: {}, ...fields };
}

const buildOf = (command: string, fields: Partial<FinishedBuild>): FinishedBuild => ({
  prefix: [],
  argv: command.split(' '),
  exitCode: 0,
  output: '',
  programs: [],
  ...fields,
});
const UNIT = recorded('record-u', 'pool', '', { isKept: true });
const EXAMPLE = recorded('record-a', 'rust_out');
const PANICKING = recorded('record-b', 'rust_out', '_doctest_main_src_lib_rs_9_0');
const FAILURE = '---- src/lib.rs - f (line 3) stdout ----\nrecord-a\n';
const OUTPUT = `test src/lib.rs - g (line 9) ... ok\n${FAILURE}error: doctest failed`;

test.each<[name: string, command: string, build: Partial<FinishedBuild>, programs: string[] | undefined]>([
  ['a program', 'cargo run', { programs: [UNIT] }, ['undefined pool']],
  ['a program that does not compile', 'cargo run', { exitCode: 101 }, undefined],
  ['unit tests', 'cargo test', { programs: [UNIT] }, ['cargo test pool']],
  [
    'a target that is called like an example',
    'cargo test',
    { programs: [{ ...UNIT, name: 'rust_out' }] },
    ['cargo test rust_out'],
  ],
  [
    'examples',
    'cargo test',
    { exitCode: 101, output: OUTPUT, programs: [EXAMPLE, PANICKING] },
    ['doc test src/lib.rs - f (line 3)', 'doc test src/lib.rs - g (line 9) must fail'],
  ],
  ['a failure without an example', 'cargo test', { exitCode: 101 }, undefined],
  [
    'an example that does not compile',
    'cargo test',
    { exitCode: 101, output: `${FAILURE}---- b stdout ----\nexpected ;` },
    undefined,
  ],
  [
    'another error beside the examples',
    'cargo test',
    { exitCode: 101, output: `${OUTPUT}\nerror: linking failed` },
    undefined,
  ],
])('the build of %s', (_, command, build, expected) => {
  const programs = CARGO_BUILD.testPrograms(buildOf(command, build));
  expect(
    programs?.map(
      ({ kind, name, title = name, mustFail }) => `${kind} ${title}${mustFail === true ? ' must fail' : ''}`,
    ),
  ).toEqual(expected);
});

test.each<[library: string, isLinked: boolean]>([
  ['libpool-1.rlib', true],
  ['libserde-1.rlib', true],
  ['libother-1.rlib', false],
  ['pool-1.d', false],
])('merged examples depend on %s: %s', (library, isLinked) => {
  const dependencies = join(folder, library, 'deps');
  mkdirSync(dependencies, { recursive: true });
  writeFileSync(join(dependencies, library), 'code');
  const variables = { LD_LIBRARY_PATH: `/usr/lib:${dependencies}`, CARGO_CRATE_NAME: 'pool' };
  const merged = recorded('record-m', 'rust_out', 'RUSTDOC_DOCTEST_BIN_PATH serde', { variables });
  const build = buildOf('cargo test', { programs: [merged] });
  const [program] = CARGO_BUILD.testPrograms(build)!;
  expect([program!.title, program!.identity !== '']).toEqual(['doc tests', isLinked]);
  expect(CARGO_BUILD.privateFolder(build)).toBe(join(folder, library, 'faultline'));
});

test("the build captures output, and the seeds get the user's own setting", () => {
  const argv = ['cargo', 'test', '--no-fail-fast', '--', '--nocapture'];
  expect(CARGO_BUILD.withRecorder(argv, 'r').join(' ')).toMatch(
    /^env RUST_TEST_NOCAPTURE=0 cargo test --config .*\] --no-fail-fast --$/,
  );
  expect(CARGO_BUILD.withRecorder(['cargo', 'run'], 'r').join(' ')).toMatch(/^cargo run --config .*\]$/);
  const programs = [{ ...UNIT, variables: { RUST_TEST_NOCAPTURE: '0' } }];
  const testOf = (prefix: readonly string[]) =>
    CARGO_BUILD.testPrograms(buildOf(argv.join(' '), { programs, prefix }))![0]!;
  expect([testOf([]).args, testOf([]).variables]).toStrictEqual([['--nocapture'], {}]);
  expect(testOf(['env', 'RUST_TEST_NOCAPTURE=1']).variables).toEqual({ RUST_TEST_NOCAPTURE: '1' });
});

test.each([
  [0, true],
  [4, true],
  [101, false],
])('nextest with exit code %i has built its tests: %s', (exitCode, isBuilt) => {
  const programs = [
    { ...UNIT, args: ['--exact', 'stops'], variables: { NEXTEST_TEST_THREADS: '8', LANG: 'C' } },
  ];
  const built = NEXTEST_BUILD.testPrograms(buildOf('cargo nextest run', { exitCode, programs }));
  expect(built?.map(({ title, variables }) => [title, variables])).toEqual(
    isBuilt ? [['pool stops', { NEXTEST_TEST_THREADS: '1', LANG: 'C' }]] : undefined,
  );
});

test.each<[home: string, shown: string, isRemapped: boolean]>([
  ['/now/target/debug/faultline', '/then', true],
  ['/now/target/debug/faultline', '/now', false],
  ['/elsewhere/target/debug/faultline', '/then', false],
  ['/now/out/faultline', '/then', false],
])('a build in %s of a project that was recorded in %s is remapped: %s', (home, shown, isRemapped) => {
  const moved = {
    prefix: [],
    argv: [],
    cwd: '/now',
    home,
    project: { real: '/now', shown },
    roots: {},
    scratch: folder,
  };
  expect(remapCargoBuild(moved) !== undefined).toBe(isRemapped);
});
