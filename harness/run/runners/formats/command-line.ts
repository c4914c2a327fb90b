/** Recognizes the program of a command, and adds to the command. */
import { basename } from 'node:path';
import { readSource } from '../project-files.ts';

const LAUNCHER = /^(?:env|\w+=.*|npx|pnpm|yarn|uv|poetry|bundle|exec|run|-m|python[\d.]*)$/;
const WRITE_FILE = 'printf %s "$1" >"$0" && shift';
/** The number of words that `withFile` adds. */
const WRITER_WORDS = 5;

/** Returns the index of the program, after words such as `npx` and `python3 -m`. */
export function programIndex(argv: readonly string[]): number {
  const script = argv.findIndex((word) => word.startsWith(WRITE_FILE));
  const start = script === -1 ? 0 : script - 2 + WRITER_WORDS;
  return argv.findIndex((word, at) => at >= start && !LAUNCHER.test(word) && !LAUNCHER.test(basename(word)));
}

export const programName = (argv: readonly string[]): string => basename(argv[programIndex(argv)] ?? '');

/** Inserts options directly after the program, where they cannot be taken for a value or a file. */
export function withOptions(argv: readonly string[], ...options: readonly string[]): readonly string[] {
  return argv.toSpliced(programIndex(argv) + 1, 0, ...options);
}

/**
 * Returns a command that first writes a file, because runners load plugins only from files and a recording must need none.
 * `assignment` extends a variable, also if the command sets it with `env`. It is shell text, in which `$0` is the file.
 */
export function withFile(
  argv: readonly string[],
  path: string,
  text: string,
  assignment?: string,
): readonly string[] {
  const extension = assignment === undefined ? '' : ` && export ${assignment}`;
  const start = argv.findIndex((word) => basename(word) !== 'env' && !/^\w+=/.test(word));
  return argv.toSpliced(start, 0, 'sh', '-c', `${WRITE_FILE}${extension} && exec "$@"`, path, text);
}

/** Whether the runner's arguments, or one of its configuration files in the working directory, mention a setting. */
export function hasSetting(setting: RegExp, argv: readonly string[], files: readonly string[]): boolean {
  return [...argv.slice(programIndex(argv)), ...files.map(readSource)].some((text = '') =>
    setting.test(text),
  );
}
