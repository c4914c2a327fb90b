/** Says how much the tests of a suite were searched. */
import { printableLine } from '../../../../platform/text/printable.ts';
import { formatMilliseconds, formatWithCommas, plural } from '../../../../platform/text/text.ts';
import type { SearchedTest } from '../../../campaign/report/searched-tests.ts';

const MAX_NAMES = 5;

export const SEARCH_DESCRIPTIONS: Readonly<Record<SearchedTest['search'], string>> = {
  full: 'with threads or waits',
  quiet: 'without threads or waits',
  slow: 'slow',
  unfinished: 'too slow to finish',
  'needs others': 'always failing alone, so judged only with the others',
  skipped: 'skipped by the runner',
  'not run': 'not run alone',
};

const countTests = (rows: readonly SearchedTest[]): number =>
  rows.reduce((sum, { tests = 0 }) => sum + tests, 0);
const countSeeds = (rows: readonly SearchedTest[]): number => rows.reduce((sum, { seeds }) => sum + seeds, 0);

export function searchedLines(rows: readonly SearchedTest[] | undefined): readonly string[] {
  if (rows === undefined) return [];
  const together = rows.filter(({ only }) => only === undefined);
  const partial = countSeeds(together.filter(({ skip }) => skip !== undefined));
  const stopped = together.find(({ skip, search }) => skip === undefined && search === 'unfinished');
  if (stopped === undefined && rows.every(({ only, search }) => only === undefined || search === 'not run'))
    return [
      `Searched ${plural(countTests(rows), 'test')} together, in ${plural(countSeeds(rows), 'run')}. A longer search also runs them apart.`,
    ];
  return [
    `Searched ${plural(countTests(rows), 'test')} in ${plural(countSeeds(rows), 'run')}:`,
    ...Object.entries(SEARCH_DESCRIPTIONS).flatMap(([search, description]) => {
      const alike = rows.filter((row) => row.only !== undefined && row.search === search);
      return alike.length === 0
        ? []
        : printableLine(`  ${formatWithCommas(countTests(alike))} ${description}${detailsOf(alike)}`);
    }),
    `  together: ${plural(countSeeds(together), 'seed')}${partial === 0 ? '' : `, ${formatWithCommas(partial)} of them without the slow tests`}`,
    ...(stopped === undefined
      ? []
      : [
          `  the whole suite was stopped in seed ${stopped.unfinishedSeed}; its runs took ${formatMilliseconds(stopped.cpuMs)} of CPU time`,
        ]),
  ];
}

function detailsOf(rows: readonly SearchedTest[]): string {
  const { search } = rows[0]!;
  if (search === 'skipped' || search === 'not run') return '';
  const sorted = rows.toSorted((a, b) => a.seeds - b.seeds || b.cpuMs - a.cpuMs);
  const fewest = sorted[0]!.seeds;
  const most = sorted.at(-1)!.seeds;
  if (search === 'full' || search === 'quiet')
    return `: ${fewest === most ? '' : `${formatWithCommas(fewest)} to `}${plural(most, 'seed')}${countTests(rows) > 1 ? ' each' : ''}`;
  const names = sorted.slice(0, MAX_NAMES).map(({ only, seeds, cpuMs, unfinishedSeed }) => {
    if (search === 'needs others') return only;
    if (seeds === 0) return `${only} (no seed to its end alone, in ${formatMilliseconds(cpuMs)} of CPU time)`;
    return `${only} (${search === 'slow' ? plural(seeds, 'seed') : `seed ${unfinishedSeed}`}, ${formatMilliseconds(cpuMs)} of CPU time)`;
  });
  return `: ${names.join(', ')}${rows.length > MAX_NAMES ? ', …' : ''}`;
}
