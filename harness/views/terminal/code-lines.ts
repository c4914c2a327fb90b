/** Says in a few lines which code of a program a campaign never reached. */
import chalk from 'chalk';
import { basename, join } from 'node:path';
import { COVERAGE_FILE_NAMES } from '../../store/coverage/code-files.ts';
import type { CodeReport } from '../../store/coverage/code-report.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { formatWithCommas, elideMiddle, plural } from '../../../platform/text/text.ts';

const MAX_PACKAGES = { brief: 4, verbose: 20 } as const;
const MAX_FUNCTIONS = 3;
const MAX_NAME_LENGTH = 60;

/** Unless it records lines, a simulation records only functions. */
export function formatCodeCoverage(
  code: CodeReport,
  isVerbose: boolean,
  isSimulated = false,
): readonly string[] {
  const { enteredFunctions, functions, reachedBlocks, blocks, binaries, packages, folder } = code;
  const maxPackages = MAX_PACKAGES[isVerbose ? 'verbose' : 'brief'];
  const partial = packages.filter(
    (codePackage) => codePackage.enteredFunctions > 0 && codePackage.neverEntered.length > 0,
  );
  const rows = partial.slice(0, maxPackages).map((codePackage) => {
    const listedNames = shownNames(codePackage.neverEntered);
    const omittedCount = codePackage.functions - codePackage.enteredFunctions - listedNames.length;
    return `${shortenPackageName(codePackage.name)}: no seed entered ${listNames(listedNames, omittedCount)}`;
  });
  const untouched = packages.filter((codePackage) => codePackage.isOwn && codePackage.enteredFunctions === 0);
  const names = untouched.slice(0, maxPackages).map(({ name }) => shortenPackageName(name));
  const programs = binaries.slice(0, 2).map(({ path }) => basename(path));
  const hasBlocks = code.hasLcov || !isSimulated;
  const share = hasBlocks ? ` and ${Math.floor((100 * reachedBlocks) / blocks)}% of the blocks` : '';
  return [
    `code: ${formatWithCommas(enteredFunctions)} of ${plural(functions, 'function')}${share} ran in ${listNames(programs, binaries.length - programs.length)}`,
    ...(code.topics ?? [])
      .slice(0, maxPackages)
      .flatMap(({ name, advice, neverEntered }) => [
        `  ${name}: no seed entered ${shownNames(neverEntered).join(', ')}`,
        `    ${advice}`,
      ]),
    ...rows.map((row) => `  ${row}`),
    ...(isVerbose && names.length > 0
      ? [`  nothing ran in ${listNames(names, untouched.length - names.length)}`]
      : []),
    ...(rows.length > 0 && hasBlocks && !binaries[0]!.hasLines
      ? ['  without debug information, a function that ran only inlined counts as not entered']
      : []),
    ...(packages.some(({ neverEntered }) => neverEntered.length > 0)
      ? [`  full list: ${join(folder, COVERAGE_FILE_NAMES.neverEntered)}`]
      : enteredFunctions < functions
        ? ['  the others have no names; if the build is stripped, test one that is not']
        : []),
    ...(code.hasLcov ? [`  lines: ${join(folder, COVERAGE_FILE_NAMES.lcov)}`] : []),
  ].map((line) => chalk.dim(printableLine(line)));
}

const shownNames = (names: readonly string[]): readonly string[] =>
  names.slice(0, MAX_FUNCTIONS).map((name) => elideMiddle(name, MAX_NAME_LENGTH));

/** The last two parts of a path are enough to recognize it. */
const shortenPackageName = (name: string): string =>
  elideMiddle(name.split('/').slice(-2).join('/'), MAX_NAME_LENGTH);

const listNames = (names: readonly string[], omittedCount: number): string =>
  `${names.join(', ')}${omittedCount > 0 ? ` and ${formatWithCommas(omittedCount)} more` : ''}`;
