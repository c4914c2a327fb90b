/** The inspector pane that merges the logs of all nodes for a time range. */
import { line, span, wrapText, type Line } from '../../spans.ts';
import { momentText } from '../op-lines.ts';
import type { Run } from '../run.ts';
import { TextPane } from './text-pane.ts';

/** The margin around the range, in ns. */
const MARGIN_NS = 200e6;
const MAX_LINES = 2000;

/** Creates the pane for the time range `from` to `until`, in ns. The logs are read once, when the pane opens. */
export function logsPane(run: Run, from: number, until: number): TextPane {
  const entries = Object.entries(run.logs(from - MARGIN_NS, until + MARGIN_NS))
    .flatMap(([node, lines]) => lines.map((entry) => ({ node, ...entry })))
    .sort((a, b) => a.time - b.time);
  const columnWidth = Math.max(4, ...entries.map(({ node }) => Math.min(12, node.length)));
  return new TextPane((width) => [
    line(
      `Node logs from ${momentText(Math.max(0, from - MARGIN_NS))} to ${momentText(until + MARGIN_NS)}`,
      'bold',
    ),
    ...(entries.length === 0 ? [line('nothing', 'dim')] : []),
    ...entries.slice(0, MAX_LINES).flatMap(({ node, time, text }) =>
      wrapText(text, Math.max(10, width - 18 - columnWidth)).map((part, row): Line => {
        const isWithin = time * 1e6 >= from && time * 1e6 <= until;
        return [
          span(row === 0 && isWithin ? ' │' : '  ', 'bad'),
          span(` ${(row === 0 ? momentText(time * 1e6) : '').padStart(12)} `, 'dim'),
          span(`${(row === 0 ? node : '').padEnd(columnWidth)} `, 'bold'),
          ...part,
        ];
      }),
    ),
  ]);
}
