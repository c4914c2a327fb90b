/**
 * `go test` and `cargo test` compile before they test, and Go also skips tests whose results it has cached. So they run
 * once, outside the tracer, with a recorder in place of each test program. The seeds then run only those programs.
 */
import { execa } from 'execa';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { makeFolder } from '../../store/make-folder.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';

/** A problem with the tests or the tool. The message includes the tool's output. */
export class BuildError extends Error {
  override readonly name = 'BuildError';
}

interface TestRunner {
  /** Returns the command that makes the tool start `recorder` with each program and its arguments. */
  addRecorderArguments(argv: readonly string[], recorder: string): readonly string[];
  /** The variables that the tool sets for its programs. */
  readonly variables: RegExp;
  /** Returns the arguments with which a program reports the tests that it skips. */
  readonly addSkipReportingArguments: (args: readonly string[]) => readonly string[];
}

const GO_RUNNER: TestRunner = {
  addRecorderArguments([go, verb, ...rest], recorder) {
    // `-C` must come first.
    const first = rest[0] === '-C' ? 2 : rest[0]?.startsWith('-C=') === true ? 1 : 0;
    return [go!, verb!, ...rest.toSpliced(first, 0, '-exec', `sh '${recorder}'`)];
  },
  variables: /^(?:PATH|GODEBUG)$/,
  // Only a test program gets `-test.` flags. A later `-test.v` of the user's has priority, except the one for `-json`,
  // whose control characters are meant for the tool.
  addSkipReportingArguments: (args) =>
    args[0]?.startsWith('-test.') === true
      ? ['-test.v=true', ...args.filter((arg) => arg !== '-test.v=test2json')]
      : args,
};
const CARGO_RUNNER: TestRunner = {
  addRecorderArguments(argv, recorder) {
    const setting = `target.'cfg(all())'.runner = ${JSON.stringify(['sh', recorder])}`;
    return argv.toSpliced(subcommandIndex(argv) + 1, 0, '--config', setting);
  },
  variables: /^(?:CARGO(?:_(?:PKG|MANIFEST|BIN_EXE)_.*)?|LD_LIBRARY_PATH|OUT_DIR|RUSTUP_TOOLCHAIN)$/,
  addSkipReportingArguments: (args) => args,
};

/** Saves the program, which the tool may delete, with its folder, arguments and environment. */
const RECORDER_SCRIPT = `set -e
record=$(mktemp -d "$(dirname "$0")/record-XXXXXX")
cp "$1" "$record/program"
printf '%s\\0' "$PWD" "$@" > "$record/command"
env -0 > "$record/environment"
`;
/** These arguments name files in Go's temporary folder, which is gone when the seeds run. */
const TEMP_FILE_ARGUMENT_PATTERN = /^-test\.(?:gocoverdir|coverprofile|testlogfile)=/;

const subcommandIndex = (argv: readonly string[]): number => (argv[1]?.startsWith('+') === true ? 2 : 1);

function detectTestRunner(argv: readonly string[]): TestRunner | undefined {
  const [tool, verb] = [basename(argv[0]!), argv[subcommandIndex(argv)]];
  if (verb !== 'test' && verb !== 'run') return undefined;
  return tool === 'go' ? GO_RUNNER : tool === 'cargo' ? CARGO_RUNNER : undefined;
}

export const needsBuildStep = (argv: readonly string[]): boolean => detectTestRunner(argv) !== undefined;

/**
 * Builds the programs into `folder`, at the same paths each time, because a path can affect the run. Returns a command
 * that runs each program in turn, and fails if one does.
 */
export async function buildTests(
  argv: readonly string[],
  folder: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const runner = detectTestRunner(argv)!;
  makeFolder(folder);
  const scratch = mkdtempSync(join(resolve(folder), '.building-'));
  try {
    const recorder = join(scratch, 'record.sh');
    writeFileSync(recorder, RECORDER_SCRIPT);
    const [tool, ...args] = runner.addRecorderArguments(argv, recorder);
    const options = { all: true, reject: false, stdin: 'ignore', cancelSignal: signal } as const;
    const { failed, all, shortMessage } = await execa(tool!, args, options);
    signal.throwIfAborted();
    if (failed) throw new BuildError(`the build failed:\n${all || shortMessage}`);
    const records = readdirSync(scratch)
      .filter((name) => name.startsWith('record-'))
      .map((name) => readRecordedCommand(join(scratch, name), runner))
      .sort((one, other) => (one.order < other.order ? -1 : 1));
    if (records.length === 0) throw new BuildError(`the command has no tests to run:\n${all}`);
    const lines = records.map(({ program, original, name, cwd, variables, args: given }, index) => {
      // A program that the tool has kept runs in place, because it may look for files beside itself.
      const path = existsSync(original) ? original : resolve(folder, String(index + 1), name);
      if (path !== original) {
        makeFolder(dirname(path));
        renameSync(program, path);
      }
      const command = `cd ${shellWord(cwd)} && exec ${['env', ...variables, path, ...given].map(shellWord).join(' ')}`;
      const failure = shellWord(`FAIL ${name} in ${relative('.', cwd) || '.'}`);
      return records.length === 1 ? command : `(${command}) || { status=$?; echo ${failure}; }`;
    });
    const script = resolve(folder, 'run.sh');
    writeFileSync(recorder, ['status=0', ...lines, 'exit $status', ''].join('\n'));
    renameSync(recorder, script);
    return ['sh', script];
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function readRecordedCommand(folder: string, { variables, addSkipReportingArguments }: TestRunner) {
  const read = (name: string): string[] => readFileSync(join(folder, name), 'utf8').split('\0').slice(0, -1);
  const [cwd = '', path = '', ...args] = read('command');
  const program = join(folder, 'program');
  const name = basename(path);
  return {
    program,
    original: resolve(cwd, path),
    name,
    cwd,
    args: addSkipReportingArguments(args.filter((arg) => !TEMP_FILE_ARGUMENT_PATTERN.test(arg))),
    variables: read('environment')
      .filter((entry) => variables.test(entry.split('=', 1)[0]!))
      .sort(),
    // The tools start the programs in parallel, and all of Rust's documentation tests have the same name.
    order: [cwd, name, createHash('sha1').update(readFileSync(program)).digest('hex')].join('\0'),
  };
}
