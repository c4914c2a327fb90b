/** The page that lists the runs and campaigns of a results folder. `harness/views/page/filter.ts` filters its rows. */
import { formatWithCommas } from '../../../platform/text/text.ts';
import { truncateText } from '../report/counterexample.ts';
import { code, link, narrowColumn, numberColumn, table, formatUtc } from './components.ts';
import { badge, pageHtml, type Section, type Status } from './document.ts';
import { joinContent, markup, type Content, type Markup } from './markup.ts';

export interface ResultRow {
  /** The folder, relative to the results folder. */
  readonly name: string;
  /** The addresses of its page, if it has one, and of its files. */
  readonly page: string | undefined;
  readonly files: string | undefined;
  readonly startedAt: Date | undefined;
  readonly status: Status;
  readonly system?: string | undefined;
  readonly host?: string;
  /** The number of a run's operations, or of a campaign's seeds. */
  readonly size?: number;
  readonly findings: readonly string[];
}

const MAX_FINDINGS = 3;

export function resultsPageHtml(
  folder: string,
  campaigns: readonly ResultRow[],
  runs: readonly ResultRow[],
): string {
  const rows = [...campaigns, ...runs];
  const filters = markup`<div class="controls filters"><input type="search" name="q" data-filter aria-label="Filter" placeholder="Filter by plan, seed or finding">
${columnFilter('Result', rows, ({ status }) => status.text)}${columnFilter('System', rows, ({ system }) => system)}${columnFilter('Host', rows, ({ host }) => host)}<span id="filter-count" class="soft" aria-live="polite"></span></div>`;
  const empty = markup`<section><p>No runs yet. Run a plan, and reload this page.</p></section>`;
  return pageHtml({
    kind: 'All results',
    title: 'Results',
    facts: [
      ['Folder', code(folder)],
      ['Campaigns', formatWithCommas(campaigns.length)],
      ['Runs', formatWithCommas(runs.length)],
    ],
    introduction: rows.length === 0 ? empty : filters,
    sections: [listSection('Campaign', 'Seeds', campaigns), listSection('Run', 'Operations', runs)],
  });
}

function columnFilter(
  column: string,
  rows: readonly ResultRow[],
  valueOf: (row: ResultRow) => string | undefined,
): Markup {
  const values = [...new Set(rows.flatMap((row) => valueOf(row) ?? []))].sort();
  const name = column.toLowerCase();
  return markup`<select name="${name}" data-filter="${column}" aria-label="${column}"><option value="">Any ${name}</option>${values.map((value) => markup`<option>${value}</option>`)}</select>`;
}

function listSection(kind: string, unit: string, rows: readonly ResultRow[]): Section | undefined {
  if (rows.length === 0) return undefined;
  const cells = rows.map(({ name, page, files, startedAt, status, system, host, size, findings }) => [
    link(page, name),
    badge(status),
    findingList(findings),
    system,
    host,
    size !== undefined && formatWithCommas(size),
    startedAt && formatUtc(startedAt),
    link(files, 'Browse'),
  ]);
  const columns = [
    kind,
    narrowColumn('Result'),
    'Findings',
    'System',
    narrowColumn('Host'),
    numberColumn(unit),
    narrowColumn('Started (UTC)'),
    narrowColumn('Files'),
  ];
  return { id: `${kind.toLowerCase()}s`, title: `${kind}s`, body: table(columns, cells) };
}

function findingList(findings: readonly string[]): Content {
  const others = findings.slice(MAX_FINDINGS);
  return [
    joinContent(findings.slice(0, MAX_FINDINGS).map(truncateText), markup` <br>`),
    // The hidden text lets the filter find the others.
    others.length > 0 &&
      markup` <span class="soft">and ${others.length} more</span><span hidden> ${others.join(' ')}</span>`,
  ];
}
