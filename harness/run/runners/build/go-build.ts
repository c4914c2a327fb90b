/** The build step of `go test` and `go run`. */
import { basename } from 'node:path';
import type { BuildTool, FinishedBuild, RecordedProgram, TestProgram, Variables } from './build-tool.ts';
import { goOutput, hasUntrackedInputs } from './go-inputs.ts';
import { remappingFlags } from './go-remap.ts';
import { cacheFolder } from './inherited-values.ts';

/** These name files in Go's temporary folder, which is gone when the seeds run. */
const TEMPORARY_FILE_ARGUMENT = /^-test\.(?:gocoverdir|coverprofile|testlogfile)=/;
const VERBOSE_ARGUMENT = /^-test\.v(?:=true|=test2json)?$/;
const TEMPORARY_PATH = /\/go-build\d+\//;
/** The ways in which text from the environment, also a short or changed one, gets into a program. */
const BAKING_FLAG = /(?:^|\s)--?(?:ldflags|toolexec|overlay)\b/;
const BAKING_VARIABLE = /^CGO_\w*FLAGS$/;
const TAGS_FLAG = /^--?tags(?:=|$)/;
const ROOT_VARIABLES = ['GOROOT', 'GOMODCACHE'];

export const GO_BUILD: BuildTool = {
  matches: (argv) => basename(argv[0]!) === 'go' && ['test', 'run'].includes(argv[verbIndex(argv)] ?? ''),
  withRecorder: (argv, recorder) => withFlags(argv, ['-exec', `sh '${recorder}'`]),
  recorder: 'record "$@"; keep "$1"',
  testPrograms: ({ argv, exitCode, programs }) =>
    exitCode !== 0 ? undefined : argv[verbIndex(argv)] === 'test' ? programs.map(asTestProgram) : programs,
  privateFolder: (build) => (mayHoldPrivateData(build) ? cacheFolder() : undefined),
  roots: rootsOf,
  remap({ project, roots: recorded, scratch, ...build }) {
    const roots = Object.entries(rootsOf(build, build.cwd)).map(([name, real]) => ({
      real,
      shown: recorded[name] ?? real,
    }));
    if ([project, ...roots].every(({ real, shown }) => real === shown)) return undefined;
    const [goRoot, ...others] = roots;
    // The module cache may lie in the project, and the first rule that matches applies.
    const flags = goRoot && remappingFlags([...others, project], goRoot.shown, scratch);
    return (
      flags && { argv: withFlags(build.argv, flags), variables: {}, ordinaryPath: (path) => path, roots }
    );
  },
};

function mayHoldPrivateData(build: FinishedBuild): boolean {
  const { argv, programs } = build;
  if (BAKING_FLAG.test([...argv, process.env['GOFLAGS']].join(' '))) return true;
  if (Object.keys(process.env).some((name) => BAKING_VARIABLE.test(name))) return true;
  // A test runs in the folder of its package.
  const packages = argv[verbIndex(argv)] === 'test' ? programs.map(({ cwd }) => cwd) : ['./...'];
  const tags = argv.filter((word, at) => TAGS_FLAG.test(word) || /^--?tags$/.test(argv[at - 1] ?? ''));
  return hasUntrackedInputs(build, packages, tags);
}

function rootsOf(command: Pick<FinishedBuild, 'prefix' | 'argv'>, cwd: string): Variables {
  const paths = goOutput(command, ['env', ...ROOT_VARIABLES], cwd)?.split('\n');
  return paths === undefined ? {} : Object.fromEntries(ROOT_VARIABLES.map((name, at) => [name, paths[at]!]));
}

function withFlags(argv: readonly string[], flags: readonly string[]): readonly string[] {
  const next = verbIndex(argv) + 1;
  return argv.toSpliced(next + directoryFlagLength(argv[next]), 0, ...flags);
}

/** `-C` must be the first flag, before or after the verb. */
const directoryFlagLength = (word = ''): number => (word === '-C' ? 2 : word.startsWith('-C=') ? 1 : 0);
const verbIndex = (argv: readonly string[]): number => 1 + directoryFlagLength(argv[1]);

function asTestProgram({ args, variables, ...program }: RecordedProgram): TestProgram {
  // `-test.v` shows which tests ran. The markers of `-test.v=test2json` are meant for the tool.
  const kept = args.filter((arg) => !TEMPORARY_FILE_ARGUMENT.test(arg) && !/^-test\.v(?:=|$)/.test(arg));
  return {
    ...program,
    kind: 'go test',
    args: ['-test.v=true', ...kept],
    ...(!args.some((arg) => VERBOSE_ARGUMENT.test(arg)) && { quietArgs: kept }),
    variables: Object.fromEntries(
      Object.entries(variables).filter(([, value]) => !TEMPORARY_PATH.test(value)),
    ),
  };
}
