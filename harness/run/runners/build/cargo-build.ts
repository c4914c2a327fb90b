/** The build steps of `cargo test`, `cargo run` and `cargo nextest run`. */
import { basename, dirname, join } from 'node:path';
import type { BuildTool, FinishedBuild, RecordedProgram, TestProgram } from './build-tool.ts';
import { remapCargoBuild } from './cargo-remap.ts';
import { dependencyFolder, DOC_TEST_RECORDER, docTests, isDocTest } from './doc-tests.ts';
import { cacheFolder } from './inherited-values.ts';

const FLAGS_WITH_VALUE = new Set(['--config', '--color', '-Z', '-C']);
/** With this flag or variable, rustdoc does not say to which example an output belongs. */
const NO_CAPTURE_FLAG = /^--no-?capture$/;
const NO_CAPTURE_VARIABLE = 'RUST_TEST_NOCAPTURE';
const NEXTEST_NO_TESTS_CODE = 4;

export const CARGO_BUILD: BuildTool = {
  matches: (argv) => basename(argv[0]!) === 'cargo' && /^(?:t|test|r|run)$/.test(subcommandOf(argv)),
  withRecorder(argv, recorder) {
    const next = subcommandIndex(argv) + 1;
    if (!isTest(argv)) return argv.toSpliced(next, 0, ...runnerFlags(recorder));
    const command = argv
      .filter((word) => !NO_CAPTURE_FLAG.test(word) && word !== '--no-fail-fast')
      .toSpliced(next, 0, ...runnerFlags(recorder), '--no-fail-fast');
    return ['env', `${NO_CAPTURE_VARIABLE}=0`, ...command];
  },
  recorder: `record "$@"\n${DOC_TEST_RECORDER}`,
  testPrograms(build) {
    const { argv, exitCode, programs } = build;
    if (!isTest(argv)) return exitCode === 0 ? programs : undefined;
    const captureFlags = argv.filter((word) => NO_CAPTURE_FLAG.test(word));
    const targets = programs
      .filter((program) => !isDocTest(program))
      .map((program): TestProgram => ({
        ...program,
        kind: 'cargo test',
        args: [...program.args, ...captureFlags],
      }));
    const examples = docTests(build);
    return examples && [...targets, ...examples].map((program) => withUsersCapture(program, build));
  },
  privateFolder,
  remap: remapCargoBuild,
};

/** nextest starts a program once to list its tests, and then once for each test. */
export const NEXTEST_BUILD: BuildTool = {
  matches: (argv) =>
    /^cargo(?:-nextest)?$/.test(basename(argv[0]!)) &&
    subcommandOf(argv) === 'nextest' &&
    /^(?:r|run)$/.test(argv[subcommandIndex(argv) + 1] ?? ''),
  withRecorder: (argv, recorder) => argv.toSpliced(subcommandIndex(argv) + 2, 0, ...runnerFlags(recorder)),
  recorder: 'if [ "$2" = --list ]; then exec "$@"; fi\nrecord "$@"',
  testPrograms: ({ exitCode, programs }) =>
    exitCode === 0 || exitCode === NEXTEST_NO_TESTS_CODE ? programs.map(asNextestProgram) : undefined,
  privateFolder,
  remap: remapCargoBuild,
};

/** Undoes the setting of the build, so that the seeds get the value that the user has assigned or exported. */
function withUsersCapture(program: TestProgram, { prefix }: FinishedBuild): TestProgram {
  const { [NO_CAPTURE_VARIABLE]: _, ...variables } = program.variables;
  const assigned = prefix.findLast((word) => word.startsWith(`${NO_CAPTURE_VARIABLE}=`))?.split('=')[1];
  return {
    ...program,
    variables: assigned === undefined ? variables : { ...variables, [NO_CAPTURE_VARIABLE]: assigned },
  };
}

function subcommandIndex(argv: readonly string[]): number {
  return argv.findIndex((word, at) => at > 0 && !/^[-+]/.test(word) && !FLAGS_WITH_VALUE.has(argv[at - 1]!));
}

const subcommandOf = (argv: readonly string[]): string => argv[subcommandIndex(argv)] ?? '';
const isTest = (argv: readonly string[]): boolean => subcommandOf(argv).startsWith('t');

function runnerFlags(recorder: string): readonly string[] {
  return ['--config', `target.'cfg(all())'.runner = ${JSON.stringify(['sh', recorder])}`];
}

/** Macros and build scripts can put any part of the environment into a program or its variables. */
function privateFolder({ programs }: FinishedBuild): string {
  const dependencies = programs[0] && dependencyFolder(programs[0]);
  return dependencies === undefined ? cacheFolder() : join(dirname(dependencies), 'faultline');
}

/** Replaces the variables that differ between two runs of nextest by those of a run with one test at a time. */
function asNextestProgram(program: RecordedProgram): TestProgram {
  const variables = Object.entries(program.variables).map(([name, value]): [string, string] => [
    name,
    /^NEXTEST_(?:RUN|ATTEMPT)_ID$/.test(name)
      ? value.replace(/^[\da-f-]{36}/, '00000000-0000-4000-8000-000000000000')
      : /^NEXTEST_TEST_\w+_SLOT$/.test(name)
        ? value.replace(/^\d+$/, '0')
        : name === 'NEXTEST_TEST_THREADS'
          ? '1'
          : value,
  ]);
  const test = program.args[program.args.indexOf('--exact') + 1];
  return {
    ...program,
    kind: 'nextest',
    title: `${program.name} ${test}`,
    variables: Object.fromEntries(variables),
  };
}
