/** The build step of `go test` and `go run`. */
import { basename } from 'node:path';
import type { BuildTool, RecordedProgram, TestProgram } from './build-tool.ts';
import { cacheFolder } from './inherited-values.ts';

/** These name files in Go's temporary folder, which is gone when the seeds run. */
const TEMPORARY_FILE_ARGUMENT = /^-test\.(?:gocoverdir|coverprofile|testlogfile)=/;
const TEMPORARY_PATH = /\/go-build\d+\//;
/** The ways in which text from the environment, also a short or changed one, gets into a program. */
const BAKING_FLAG = /(?:^|\s)--?(?:ldflags|toolexec|overlay)\b/;
const BAKING_VARIABLE = /^CGO_\w*FLAGS$/;

export const GO_BUILD: BuildTool = {
  matches: (argv) => basename(argv[0]!) === 'go' && ['test', 'run'].includes(argv[verbIndex(argv)] ?? ''),
  withRecorder(argv, recorder) {
    const next = verbIndex(argv) + 1;
    return argv.toSpliced(next + directoryFlagLength(argv[next]), 0, '-exec', `sh '${recorder}'`);
  },
  recorder: 'record "$@"; keep "$1"',
  testPrograms: ({ argv, exitCode, programs }) =>
    exitCode !== 0 ? undefined : argv[verbIndex(argv)] === 'test' ? programs.map(asTestProgram) : programs,
  privateFolder: ({ argv }) =>
    BAKING_FLAG.test([...argv, process.env['GOFLAGS']].join(' ')) ||
    Object.keys(process.env).some((name) => BAKING_VARIABLE.test(name))
      ? cacheFolder()
      : undefined,
};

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
    variables: Object.fromEntries(
      Object.entries(variables).filter(([, value]) => !TEMPORARY_PATH.test(value)),
    ),
  };
}
