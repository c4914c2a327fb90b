/** Finds the test files that build constraints leave out of a package. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { GoPackage } from './go-package.ts';
import { runGo } from './toolchain.ts';

export interface TestFiles {
  readonly isAnyBuilt: boolean;
  /** The files that declare tests and are not built. */
  readonly excludedFiles: readonly string[];
}

const TEST_DECLARATION_PATTERN = /^func (?:Test(?!Main\b)|Example|Fuzz)\w*\(/m;

/** `env` selects the target. By default, it is the machine. */
export async function testFilesOf(
  { folder, context, buildFlags }: GoPackage,
  env: Readonly<Record<string, string>> = {},
): Promise<TestFiles> {
  const format = '{{range .TestGoFiles}}{{println .}}{{end}}{{range .XTestGoFiles}}{{println .}}{{end}}';
  const listed = await runGo(['list', ...buildFlags, '-e', '-f', format, '.'], {
    ...context,
    env: { ...context.env, ...env },
  });
  const built = listed.split(/\r?\n/).filter((name) => name !== '');
  const leftOut = readdirSync(folder)
    .filter((name) => /^[^._].*_test\.go$/.test(name) && !built.includes(name))
    .filter((name) => TEST_DECLARATION_PATTERN.test(readFileSync(join(folder, name), 'utf8')));
  return { isAnyBuilt: built.length > 0, excludedFiles: leftOut.sort() };
}
