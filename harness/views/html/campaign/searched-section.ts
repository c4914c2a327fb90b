/** The section of a campaign's page that says how much each test of a suite was searched. */
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { SEARCH_DESCRIPTIONS } from '../../terminal/campaign/searched-lines.ts';
import { formatMilliseconds, formatWithCommas } from '../../../../platform/text/text.ts';
import { longTable, numberColumn } from '../components.ts';
import type { Section } from '../document.ts';

const MAX_ROWS = 20;

export function searchedSection({ tests }: CampaignReport): Section | undefined {
  if (tests?.searched === undefined) return undefined;
  const rows = tests.searched
    .toSorted((a, b) => b.failed - a.failed || b.cpuMs - a.cpuMs)
    .map(({ only, skip, search, seeds, failed, cpuMs }) => [
      only ?? (skip === undefined ? 'All tests' : `All tests but ${skip.join(', ')}`),
      only === undefined ? 'together' : SEARCH_DESCRIPTIONS[search],
      ...[seeds, failed].map((count) => formatWithCommas(count)),
      formatMilliseconds(cpuMs),
    ]);
  const columns = ['Test', 'Kind', numberColumn('Seeds'), numberColumn('Failed'), numberColumn('CPU time')];
  return { id: 'tests', title: 'Tests', body: longTable(columns, rows, MAX_ROWS) };
}
