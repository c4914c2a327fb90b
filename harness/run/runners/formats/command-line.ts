/** Recognizes the program of a command. */
import { basename } from 'node:path';

const LAUNCHER = /^(?:env|\w+=.*|npx|pnpm|yarn|uv|poetry|exec|run|-m|python[\d.]*)$/;

/** Returns the index of the program, after words such as `npx` and `python3 -m`. */
export function programIndex(argv: readonly string[]): number {
  return argv.findIndex((word) => !LAUNCHER.test(word) && !LAUNCHER.test(basename(word)));
}

export const programName = (argv: readonly string[]): string => basename(argv[programIndex(argv)] ?? '');

/** Inserts options directly after the program, where they cannot be taken for a value or a file. */
export function withOptions(argv: readonly string[], ...options: readonly string[]): readonly string[] {
  return argv.toSpliced(programIndex(argv) + 1, 0, ...options);
}
