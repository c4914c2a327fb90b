/** Reads compose files with `docker compose config`, which applies variables, overrides and defaults without an engine. */
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { SetupError } from '../hosts/prepare.ts';
import { shownSystem } from '../hosts/system.ts';

const CANDIDATES = [['docker', 'compose'], ['docker-compose']];
const TIMEOUT = 60_000;
const MAX_OUTPUT = 64 * 2 ** 20;

export interface ComposeConfig {
  /** The normalized project, in the long syntax of the Compose specification. */
  readonly model: unknown;
  readonly warnings: readonly string[];
}

let found: readonly string[] | undefined;

/** Returns the command that runs Compose on `files`. Throws `SetupError` if Compose is not installed. */
export function composeCommand(files: readonly string[]): readonly string[] {
  found ??= CANDIDATES.find((command) => {
    const { status, stdout } = run([...command, 'version', '--short']);
    // Some distributions report the version `dev`.
    return status === 0 && !stdout.startsWith('1.');
  });
  if (found === undefined)
    throw new SetupError(
      'reading a compose file needs Docker Compose 2 or later; neither `docker compose` nor `docker-compose` provides it',
    );
  return [...found, ...files.flatMap((file) => ['--file', file])];
}

/** Later files override earlier ones. `services` selects services and their dependencies. Throws `SetupError`. */
export function readConfig(files: readonly string[], services: readonly string[]): ComposeConfig {
  const missing = files.find((file) => statSync(file, { throwIfNoEntry: false })?.isFile() !== true);
  if (missing !== undefined) throw new SetupError(`there is no compose file ${shownSystem(missing)}`);
  const command = [...composeCommand(files), 'config', '--format', 'json', '--', ...services];
  const { status, stdout, stderr, error } = run(command);
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  const isWarning = (line: string): boolean => /level=warning|^WARN/.test(line);
  if (status !== 0) {
    const reason = error?.message ?? lines.filter((line) => !isWarning(line)).join(' ');
    throw new SetupError(`Compose cannot read ${files.map(shownSystem).join(' with ')}: ${reason}`);
  }
  const warnings = lines.filter((line) => isWarning(line) && line.includes('variable is not set'));
  return {
    // Compose doubles each `$`, so that its output can be read again as a compose file.
    model: JSON.parse(stdout.replaceAll('$$', () => '$')),
    warnings: [...new Set(warnings.map((line) => /The \\?"?(\w+)/.exec(line)?.[1]))].map(
      (name) => `the variable ${name} is not set, so it is empty`,
    ),
  };
}

function run([program = '', ...args]: readonly string[]) {
  const result = spawnSync(program, args, { encoding: 'utf8', timeout: TIMEOUT, maxBuffer: MAX_OUTPUT });
  // The streams are null if the program could not be started.
  const [stdout, stderr] = [result.stdout as string | null, result.stderr as string | null];
  return { status: result.status, error: result.error, stdout: stdout ?? '', stderr: stderr ?? '' };
}
