/** Runs a build tool with a recorder in place of each program that it would start. */
import { existsSync, mkdtempDisposableSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import type { BuildTool, FinishedBuild, RecordedProgram } from './build-tool.ts';
import { hasEnded, THIS_PROCESS } from '../../../../platform/os/process-mark.ts';

/** The environment comes from `/proc`, because the shell drops names such as `CARGO_BIN_EXE_my-tool`. */
const RECORDER_FUNCTIONS = `set -e
record() {
  folder=$(mktemp -d "\${0%/*}/record-XXXXXXXX")
  id=\${folder##*/}
  printf '%s\\0' "$PWD" "$@" > "$folder/command"
  cat /proc/$$/environ > "$folder/environment"
}
keep() { ln "$1" "$folder/program" 2>/dev/null || cp "$1" "$folder/program"; }
`;
const SCRATCH_PREFIX = 'faultline-build-';
/** Variables that shells set, and those that describe the tool's own process. */
const TRANSIENT_VARIABLES = /^(?:_|PWD|OLDPWD|SHLVL|CARGO_MAKEFLAGS|RUST_RECURSION_COUNT)$/;

export interface BuildCommand {
  /** A leading `env` with its assignments. */
  readonly prefix: readonly string[];
  readonly argv: readonly string[];
  readonly tool: BuildTool;
}

/**
 * The recorded programs exist until `use` returns. The records hold the whole environment, so they are in a temporary
 * folder that only this user can read, which the next build removes if this process is killed.
 */
export async function recordBuild<T>(
  { prefix, argv, tool }: BuildCommand,
  { cwd, signal }: { readonly cwd: string; readonly signal: AbortSignal },
  use: (build: FinishedBuild) => T,
): Promise<T> {
  removeAbandonedRecords();
  using temporary = mkdtempDisposableSync(join(tmpdir(), `${SCRATCH_PREFIX}${THIS_PROCESS}.`));
  const scratch = temporary.path;
  const recorder = join(scratch, 'record.sh');
  writeFileSync(recorder, `${RECORDER_FUNCTIONS}${tool.recorder}\n`);
  const [program, ...args] = [...prefix, ...tool.withRecorder(argv, recorder)];
  const options = { cwd, all: true, reject: false, stdin: 'ignore', cancelSignal: signal } as const;
  const { execa } = await import('execa');
  const { exitCode, all, shortMessage = '' } = await execa(program!, args, options);
  signal.throwIfAborted();
  const assigned = new Set(prefix.slice(1).map((assignment) => assignment.split('=', 1)[0]!));
  const programs = readdirSync(scratch)
    .filter((name) => name.startsWith('record-'))
    .map((name) => readRecord(join(scratch, name), assigned));
  return use({ prefix, argv, exitCode, output: stripVTControlCharacters(all || shortMessage), programs });
}

function readRecord(folder: string, assigned: ReadonlySet<string>): RecordedProgram {
  const read = (name: string): string[] => readFileSync(join(folder, name), 'utf8').split('\0').slice(0, -1);
  const [cwd = '', path = '', ...args] = read('command');
  const copy = join(folder, 'program');
  const isKept = !existsSync(copy);
  const variables = read('environment')
    .sort()
    .map((entry) => [entry.split('=', 1)[0]!, entry.slice(entry.indexOf('=') + 1)] as const)
    .filter(([name, value]) => assigned.has(name) || process.env[name] !== value)
    .filter(([name]) => !TRANSIENT_VARIABLES.test(name));
  return {
    id: basename(folder),
    name: basename(path),
    file: isKept ? resolve(cwd, path) : copy,
    isKept,
    cwd,
    args,
    variables: Object.fromEntries(variables),
  };
}

function removeAbandonedRecords(): void {
  for (const name of readdirSync(tmpdir()).filter((entry) => entry.startsWith(SCRATCH_PREFIX))) {
    const folder = join(tmpdir(), name);
    try {
      if (hasEnded(name.slice(SCRATCH_PREFIX.length).split('.', 1)[0]!, folder))
        rmSync(folder, { recursive: true, force: true });
    } catch {
      // The folder belongs to another user.
    }
  }
}
