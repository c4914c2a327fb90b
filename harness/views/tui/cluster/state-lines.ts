/** Draws the table of the nodes' states at the cursor, with their logs beside it. */
import { describeState } from '../../page/cluster/bands.ts';
import type { ClusterCursor } from '../../page/cluster/cursor.ts';
import type { Fields } from '../../page/cluster/data.ts';
import { logGrid } from '../../page/cluster/log-grid.ts';
import { cellText } from '../../page/cluster/states.ts';
import { cell, span, widthOf, type Line, type Span, type Style } from '../spans.ts';

const MAX_COLUMN_WIDTH = 32;
/** The share of the width that the table leaves to the logs. */
const LOG_SHARE = 0.38;
const TERM_STYLES = ['term0', 'term1', 'term2', 'term3', 'term4'] as const;

/** Returns a header and a line for each node. `nameWidth` is that of the first column. */
export function stateLines(
  { data, state, row }: ClusterCursor,
  nameWidth: number,
  width: number,
): readonly Line[] {
  const nodes = state.fields.slice(1, data.bands.length + 1);
  const widthOfColumn = (name: string): number =>
    Math.min(MAX_COLUMN_WIDTH, Math.max(span(name).width, span(state.longest.get(name) ?? '').width));
  let room = width * (state.hasLogs ? 1 - LOG_SHARE : 1) - nameWidth - 3;
  const kept = state.byImportance.filter((name) => {
    const fits = widthOfColumn(name) + 2 <= room;
    if (fits) room -= widthOfColumn(name) + 2;
    return fits;
  });
  const columns = state.columns.filter((name) => kept.includes(name));
  const hidden = state.columns.length - columns.length;
  const cellOf = (text: string, name: string, style: Style): Span[] => [
    cell(text, widthOfColumn(name), style),
    span('  '),
  ];
  const header = [
    cell('', nameWidth),
    ...columns.flatMap((name) => cellOf(name, name, 'title')),
    cell(hidden > 0 ? `+${hidden}` : '', 3, 'dim'),
  ];
  const lines = nodes.map((fields, at): Line => {
    const node = data.lanes[at + 1]!;
    const isAccused = row.kind === 'violation' && row.lanes.includes(at + 1);
    const changes = row.changes?.find(([lane]) => lane === at + 1)?.[1] ?? {};
    const { tone } = describeState(node, fields);
    const style = isAccused ? 'bad' : tone === 'leader' ? 'bold' : isStopped(fields) ? 'dim' : 'plain';
    return [
      cell(`${isAccused ? '✗' : ' '}${node}`, nameWidth, isAccused ? 'bad' : 'bold'),
      ...columns.flatMap((name) =>
        cellOf(
          cellText(fields, name),
          name,
          changes[name] != null ? 'chosen' : name === 'role' && style === 'dim' ? 'fault' : style,
        ),
      ),
      span('   '),
    ];
  });
  const logs = logLines(nodes, width - widthOf(header));
  return [header, ...lines].map((line, at) => [...line, ...(logs[at] ?? [])]);
}

/** A node that is paused or down shows the last state that it had. */
const isStopped = ({ state = 'up' }: Fields): boolean => state !== 'up';

/** Returns a line with as many of a log's last commands as fit, or none if the system reports no commands. */
export function commandLines({ commands, state }: ClusterCursor, width: number): readonly Line[] {
  if (commands === undefined) return state.hasCommands ? [[]] : [];
  const title = span(` log of ${commands.node}: `, 'title');
  const entries = commands.entries.map((entry) => entry.slice(0, width));
  const textFrom = (first: number): string => (first > 0 ? '… ' : '') + entries.slice(first).join(' · ');
  const first = entries.findIndex((_, at) => title.width + span(textFrom(at)).width <= width);
  return [[title, span(textFrom(first < 0 ? entries.length - 1 : first))]];
}

/** Returns the entries' positions, and each node's terms. An entry in parentheses is not committed. */
export function logLines(nodes: readonly Fields[], width: number): readonly Line[] {
  for (let limit = Math.min(20, width >> 2); limit > 0; limit--) {
    const grid = logGrid(nodes, limit);
    if (grid.length === 0) return [];
    const terms = grid.flatMap(({ cells }) => cells.map((entry) => `(${entry?.term ?? 0})`.length));
    const size = Math.max(String(grid.at(-1)!.index).length, ...terms);
    const centred = (text: string): string => text.padStart((size + text.length + 1) >> 1).padEnd(size);
    if (3 + grid.length * (size + 1) > width) continue;
    const header = grid
      .map(({ index, followsGap }) => `${followsGap ? '…' : ' '}${centred(String(index))}`)
      .join('');
    const lines = nodes.map((fields, node) =>
      grid.flatMap(({ cells, followsGap }): Span[] => {
        if (cells[node] === undefined) return [];
        const { term, isCommitted } = cells[node];
        const entry =
          term === undefined
            ? span(centred('·'), 'dim')
            : span(
                centred(isCommitted ? `${term}` : `(${term})`),
                isStopped(fields) ? 'dim' : TERM_STYLES[term % TERM_STYLES.length],
              );
        return [span(followsGap ? '…' : ' ', 'dim'), entry];
      }),
    );
    return [[span('log', 'title'), span(header, 'dim')], ...lines.map((line) => [span('   '), ...line])];
  }
  return [];
}
