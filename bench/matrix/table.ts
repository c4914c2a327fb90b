/**
 * Formats a matrix as Markdown for a README, with a table per system, a row per bug and a column per method. Each cell
 * shows the number of seeds, the wall time and the checks that found the bug.
 */
import { basename } from 'node:path';
import { formatWithCommas, formatMilliseconds } from '../../platform/text/text.ts';
import { isClean, type CorrectRow, type MatrixResult, type Row } from './rows.ts';

export function matrixTable({ bugs, correct, seed, jobs }: MatrixResult): string {
  const systems = [...new Set(bugs.map(({ system }) => system))];
  const parts = [
    ...systems.map((system) =>
      systemTable(
        system,
        bugs.filter((row) => row.system === system),
      ),
    ),
    ...(correct.length > 0 ? [formatCorrectSystemsTable(correct)] : []),
    `From seed ${seed}, simulations on ${jobs} ${jobs === 1 ? 'thread' : 'threads'}.`,
  ];
  return `${parts.join('\n\n')}\n`;
}

const COLUMNS: readonly (readonly [title: string, way: Row['way'], host: Row['host']])[] = [
  ['its plan, simulated', 'plan', 'sim'],
  ['its plan, on processes', 'plan', 'process'],
  ['a swarm', 'swarm', 'sim'],
];

function systemTable(system: string, rows: readonly Row[]): string {
  const columns = COLUMNS.filter(([, method, host]) =>
    rows.some((row) => row.way === method && row.host === host),
  );
  const bugs = [...new Set(rows.map(({ bug }) => bug))];
  const lines = bugs.map((bug) => {
    const cells = columns.map(([, method, host]) =>
      formatCell(rows.find((row) => row.bug === bug && row.way === method && row.host === host)),
    );
    return [`\`${bug}\``, ...cells];
  });
  return formatMarkdownTable([`bug of ${system}`, ...columns.map(([title]) => title)], lines);
}

function formatCell(row: Row | undefined): string {
  if (row === undefined) return '';
  if (row.plan === null) return '**no plan**';
  const effort = `${formatWithCommas(row.seeds)} ${row.seeds === 1 ? 'seed' : 'seeds'}, ${formatMilliseconds(row.wall)}`;
  if (!row.found) return `**not found**: ${effort}`;
  const swarm = row.way === 'swarm' ? ` (${basename(row.plan, '.yaml')})` : '';
  return `${effort}, ${row.checkers.join(' and ')}${swarm}`;
}

function formatCorrectSystemsTable(rows: readonly CorrectRow[]): string {
  return formatMarkdownTable(
    ['correct system', 'swarm', 'seeds', 'valid', 'inconclusive', 'violations', 'crashed or hung', 'wall'],
    rows.map((row) => [
      row.system,
      basename(row.plan, '.yaml'),
      ...[row.seeds, row.valid, row.unknown].map(formatWithCommas),
      isClean(row) ? formatWithCommas(row.invalid) : `**${formatWithCommas(row.invalid)}**`,
      formatWithCommas(row.failed),
      formatMilliseconds(row.wall),
    ]),
  );
}

function formatMarkdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((text) => text.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}
