/** Formats the rows of bench/track-record/README.md. */
import type { Campaign } from './campaign.ts';
import type { Row } from './rows.ts';
import type { SymptomSearchResult } from './search.ts';

export interface MeasuredRow {
  readonly name: string;
  /** The text for each column that was measured. */
  readonly cells: { readonly [column: string]: string };
  readonly hasPassed: boolean;
}

export function formatPublishedBugCells(
  row: Row,
  bug: SymptomSearchResult,
  control: SymptomSearchResult | undefined,
): MeasuredRow['cells'] {
  const { title, source, release, command } = row;
  const result = control?.isFound ? 'found' : 'none';
  return {
    bug: `[${title}](${source})`,
    release: row.package === undefined ? `${release} (Debian)` : release,
    command: `\`${command}\``,
    'CPU time': bug.isFound ? `${bug.seconds} s` : 'missed',
    ...(control && { control: `${row.control.release}: ${result} in ${control.seconds} s` }),
  };
}

/** A campaign that missed the symptom shows the time that it had. */
export function formatDetectionTimes(campaigns: readonly Campaign[], symptom: RegExp): string {
  const times = campaigns.map(({ cpuSecondsBySymptom, cpuSeconds }) =>
    cpuSecondsBySymptom.has(symptom)
      ? `${Math.round(cpuSecondsBySymptom.get(symptom)!)} s`
      : `> ${Math.round(cpuSeconds)} s`,
  );
  return times.join(', ');
}

/**
 * Updates the row in each table of a section that has one of its columns, and appends it to a table that lacks it. Cells
 * that were not measured keep their text.
 */
export function upsertTableRow(page: string, section: string, { name, cells }: MeasuredRow): string {
  const cellsOf = (line: string): readonly string[] =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim());
  const updated = (table: string): string => {
    const lines = table.trimEnd().split('\n');
    const columns = cellsOf(lines[0]!).slice(1);
    if (!columns.some((column) => column in cells)) return table;
    const found = lines.findIndex((line) => cellsOf(line)[0] === `\`${name}\``);
    const old = cellsOf(lines[found] ?? '').slice(1);
    const texts = columns.map((column, place) => cells[column] ?? old[place] ?? 'not run');
    lines[found < 0 ? lines.length : found] = `| \`${name}\` | ${texts.join(' | ')} |`;
    return `${lines.join('\n')}\n`;
  };
  const sections = page.split(/^(?=## )/m);
  return sections
    .map((text) => (text.startsWith(`## ${section}\n`) ? text.replaceAll(/(?:^\|.*\n)+/gm, updated) : text))
    .join('');
}
