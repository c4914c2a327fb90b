/** Reads compose files with `docker compose config`, which applies variables, overrides and defaults without an engine. */
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { systemDisplayPath } from '../../../hosts/system-path.ts';
import { prepareEnvFile } from './env-file.ts';

const COMPOSE_COMMANDS = [['docker', 'compose'], ['docker-compose']];
const TIMEOUT_MS = 60_000;
const MAX_OUTPUT_BYTES = 64 * 2 ** 20;
const WARNING_LINE = /level=warning|^WARN/;

export interface ComposeConfig {
  /** The normalized project, in the long syntax of the Compose specification. */
  readonly model: unknown;
  readonly warnings: readonly string[];
}

export interface ServiceSelection {
  /** Selects these services and their dependencies. */
  readonly services?: readonly string[];
  readonly profiles?: readonly string[];
}

let composeCommand: readonly string[] | undefined;

/** Calls `use` with the command that runs Compose on `files`. Rejects with `SetupError` if Compose is not installed. */
export async function withComposeCommand<T>(
  files: readonly string[],
  use: (command: readonly string[]) => Promise<T>,
): Promise<T> {
  const envFile = prepareEnvFile(files[0]!);
  try {
    return await use([...composeProgram(), ...envFile.options, ...repeatFlagPerValue('--file', files)]);
  } finally {
    envFile.remove();
  }
}

/** Later files override earlier ones. Throws `SetupError`. */
export function readConfig(
  files: readonly string[],
  { services = [], profiles = [] }: ServiceSelection,
): ComposeConfig {
  const options = [...repeatFlagPerValue('--file', files), ...repeatFlagPerValue('--profile', profiles)];
  const { stdout, warnings } = runComposeConfig(files, [
    ...options,
    'config',
    '--format',
    'json',
    '--',
    ...services,
  ]);
  return { model: parseConfigOutput(stdout), warnings };
}

/** Returns the profiles that the files mention. Throws `SetupError`. */
export function readProfiles(files: readonly string[]): readonly string[] {
  return (
    runComposeConfig(files, [...repeatFlagPerValue('--file', files), 'config', '--profiles']).stdout.match(
      /\S+/g,
    ) ?? []
  );
}

/**
 * Returns those of the variables that the environment or the project's `.env` sets. Compose evaluates them in a project
 * of one service, so quoting, comments and nested variables mean exactly what they mean in the compose file.
 */
export function resolveComposeVariables(
  files: readonly string[],
  names: readonly string[],
): { readonly [name: string]: string | undefined } {
  if (names.length === 0) return {};
  const environment = Object.fromEntries(names.map((name) => [name, null]));
  const input = JSON.stringify({ name: 'variables', services: { reader: { image: 'none', environment } } });
  const args = ['--project-directory', dirname(files[0]!), '--file', '-', 'config', '--format', 'json'];
  const { services } = parseConfigOutput(runComposeConfig(files, args, input).stdout) as {
    readonly services: { readonly reader: { readonly environment?: Record<string, string | null> } };
  };
  return Object.fromEntries(names.map((name) => [name, services.reader.environment?.[name] ?? undefined]));
}

function runComposeConfig(files: readonly string[], args: readonly string[], input?: string) {
  const missing = files.find((file) => statSync(file, { throwIfNoEntry: false })?.isFile() !== true);
  if (missing !== undefined) throw new SetupError(`there is no compose file ${systemDisplayPath(missing)}`);
  const program = composeProgram();
  const envFile = prepareEnvFile(files[0]!);
  const { status, stdout, stderr, error } = runProgram([...program, ...envFile.options, ...args], input);
  envFile.remove();
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  const warnings = [...new Set(lines.filter((line) => WARNING_LINE.test(line)).flatMap(parseWarning))];
  if (status === 0) return { stdout, warnings };
  const reason = error?.message ?? lines.filter((line) => !WARNING_LINE.test(line)).join(' ');
  const causes = warnings.length === 0 ? '' : ` (${warnings.join('; ')})`;
  throw new SetupError(
    `Compose cannot read ${files.map(systemDisplayPath).join(' with ')}: ${reason}${causes}`,
  );
}

/** Omits the warning about `version`, which most files get and which has no consequence. */
function parseWarning(line: string): readonly string[] {
  const message = /msg="(.*)"/.exec(line)?.[1]?.replaceAll('\\"', '"') ?? line.replace(/^WARN\S*\s*/, '');
  const variable = /The "?(\w+)"? variable is not set/.exec(message)?.[1];
  if (variable !== undefined) return [`the variable ${variable} is not set, so it is empty`];
  return /`version` is obsolete/.test(message) ? [] : [`Compose warns: ${message}`];
}

/** Compose doubles each `$`, so that its output can be read again as a compose file. */
function parseConfigOutput(json: string): unknown {
  return JSON.parse(json.replaceAll('$$', () => '$'));
}

/** Returns the command that runs Compose. Throws `SetupError` if it is not installed. */
export function composeProgram(): readonly string[] {
  composeCommand ??= COMPOSE_COMMANDS.find((command) => {
    const { status, stdout } = runProgram([...command, 'version', '--short']);
    // Some distributions report the version `dev`.
    return status === 0 && !stdout.startsWith('1.');
  });
  if (composeCommand === undefined)
    throw new SetupError(
      'reading a compose file needs Docker Compose 2 or later; neither `docker compose` nor `docker-compose` provides it',
    );
  return composeCommand;
}

function repeatFlagPerValue(option: string, values: readonly string[]): readonly string[] {
  return values.flatMap((value) => [option, value]);
}

function runProgram([program = '', ...args]: readonly string[], input = '') {
  const result = spawnSync(program, args, {
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
    maxBuffer: MAX_OUTPUT_BYTES,
    input,
  });
  // The streams are null if the program could not be started.
  const stdout = result.stdout as string | null;
  const stderr = result.stderr as string | null;
  return { status: result.status, error: result.error, stdout: stdout ?? '', stderr: stderr ?? '' };
}
