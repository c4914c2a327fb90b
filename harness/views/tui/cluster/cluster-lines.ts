/** Lays out the cluster view for a terminal: the bands, the states at the cursor, and the events around it. */
import type { ClusterCursor } from '../../page/cluster/cursor.ts';
import { CLIENT_LANE } from '../../page/cluster/data.ts';
import { logCommands } from '../../page/cluster/log-grid.ts';
import type { Size } from '../screen.ts';
import { cell, line, sideBySide, span, wrapText, type Line } from '../spans.ts';
import { axisLine, bandLine, faultLines, faultRowCount } from './band-lines.ts';
import { EventDiagram } from './event-lines.ts';
import { commandLines, logLines, stateLines } from './state-lines.ts';

const MIN_EVENT_ROWS = 4;
/** From this height on, there is room for blank lines, the open operations and the latest log lines. */
const TALL_ROWS = 36;
/** The lines of a scene's story on a short terminal, and the height below which it has none. Enter shows all of it. */
const STORY = { lines: 2, minRows: 16 } as const;
const CONTEXT_ROWS = 4;
/** The share of the events that precede the cursor. Causes come before what one is looking at. */
const EARLIER_SHARE = 0.7;

export function clusterLines(
  cursor: ClusterCursor,
  { columns, rows }: Size,
  showsBands = true,
): readonly Line[] {
  const { data, row, position, length, detail, filter } = cursor;
  const isTall = rows >= TALL_ROWS;
  const space: readonly Line[] = isTall ? [[]] : [];
  const nameWidth = Math.min(14, Math.max(...data.bands.map((_, at) => span(data.lanes[at + 1]!).width)) + 2);
  const heading = [
    span(` at ${(row.time / 1000).toFixed(4)} s`, 'bold'),
    span(cursor.circumstances.map((text) => ` · ${text}`).join(''), 'fault'),
  ];
  const states = data.bands.some((band) => band.length > 0)
    ? [...stateLines(cursor, nameWidth, columns), ...commandLines(cursor, columns)]
    : [];
  const story =
    rows < STORY.minRows ? [] : storyLines(data.story, columns, isTall ? 2 * STORY.lines : STORY.lines);
  const bottom = isTall ? [[], ...contextLines(cursor, columns)] : [];
  const room = rows - story.length - bottom.length - 1;
  const middle = [heading, ...states, ...space].slice(0, Math.max(1, room - MIN_EVENT_ROWS));
  const spare = room - middle.length - data.bands.length - 1 - MIN_EVENT_ROWS;
  const bands = [...bandLines(cursor, nameWidth, columns, isTall ? 3 : spare > 2 ? 2 : 1), ...space];
  const top =
    showsBands && bands.length + middle.length + MIN_EVENT_ROWS <= room ? [...bands, ...middle] : middle;
  const height = Math.max(1, room - top.length);
  const first = Math.max(0, Math.min(length - height, position - Math.floor(height * EARLIER_SHARE)));
  const diagram = new EventDiagram(data.lanes, columns);
  const place = `event ${position + 1} of ${length}, ${detail}${filter === '' ? '' : `, /${filter}`}`;
  const events = Array.from({ length: height }, (_, at) =>
    first + at < length ? diagram.line(cursor.rowAt(first + at), first + at === position) : [],
  );
  return [...story, ...top, [...diagram.header, span(place, 'dim')], ...events, ...bottom];
}

function storyLines(story: string | undefined, width: number, count: number): readonly Line[] {
  const lines = story === undefined ? [] : wrapText(` ${story}`, width - 2);
  return lines.length <= count
    ? lines
    : lines.slice(0, count).with(-1, [...lines[count - 1]!, span(' …', 'dim')]);
}

function bandLines(
  { data, span: times, row }: ClusterCursor,
  nameWidth: number,
  width: number,
  maxFaultLines: number,
): readonly Line[] {
  const { bands, lanes, faults, end } = data;
  const scale = { ...times, width: Math.max(1, width - nameWidth - 1) };
  const named = (name: string, rest: Line): Line => [cell(` ${name}`, nameWidth, 'bold'), ...rest];
  return [
    ...faultLines(
      faults,
      scale,
      Math.min(maxFaultLines, faultRowCount(faults, { from: 0, until: end, width: scale.width })),
    ).map((one) => named('', one)),
    ...bands.map((band, at) => {
      const node = lanes[at + 1]!;
      return named(
        node,
        bandLine(
          band,
          faults.filter(({ nodes }) => nodes.includes(node)),
          scale,
          end,
          row.time,
        ),
      );
    }),
    named('', axisLine(scale, row.time)),
  ];
}

function contextLines(cursor: ClusterCursor, width: number): readonly Line[] {
  const open = Object.values(cursor.state.fields[CLIENT_LANE]!);
  const operations = Array.from({ length: CONTEXT_ROWS }, (_, at) => line(` ${open[at] ?? ''}`));
  const logs = cursor
    .latestLogs(CONTEXT_ROWS)
    .map(({ time, lanes, text }): Line => [
      span(` ${(time / 1000).toFixed(4)} `, 'dim'),
      span(`${cursor.data.lanes[lanes[0]!]}: ${text.slice(0, width)}`),
    ]);
  const left = Math.floor(width * 0.4);
  return sideBySide([
    { lines: [line(` open operations: ${open.length}`, 'title'), ...operations], width: left },
    { lines: [line(' latest log lines', 'title'), ...logs], width: width - left },
  ]);
}

/** Everything about the selected row, without truncation. */
export function detailLines(
  { data, row, state, circumstances }: ClusterCursor,
  width: number,
): readonly Line[] {
  const { time, kind, lanes, text, sent, remark = sent && `sent at ${(sent / 1000).toFixed(6)} s` } = row;
  const names = lanes.map((lane) => data.lanes[lane]).join(kind === 'message' ? ' → ' : ', ');
  const nodes = state.fields.slice(1, data.bands.length + 1);
  const section = (title: string, texts: readonly unknown[]): readonly Line[] =>
    texts.length === 0
      ? []
      : [line(title, 'title'), ...texts.flatMap((one) => wrapText(`  ${String(one)}`, width)), []];
  const fieldTexts = nodes.map((fields) =>
    Object.entries(fields).flatMap(([name, value]) =>
      name === 'logTerms' || name === 'logCommands' ? [] : `${name} ${value}`,
    ),
  );
  const logs = logLines(nodes, width - 8).map((one, at) => [
    cell(at === 0 ? '' : `  ${data.lanes[at]}`, 8),
    ...one,
  ]);
  return [
    ...section(`${(time / 1000).toFixed(6)} s: ${kind} ${names}${remark ? ` (${remark})` : ''}`, [text]),
    ...section('At this time', circumstances),
    ...section(
      'States',
      fieldTexts.flatMap((texts, at) =>
        texts.length === 0 ? [] : `${data.lanes[at + 1]}: ${texts.join(', ')}`,
      ),
    ),
    ...(logs.length === 0 ? [] : [...logs, []]),
    ...section(
      'Last commands in the logs',
      nodes.flatMap((fields, at) =>
        'logCommands' in fields ? `${data.lanes[at + 1]}: ${logCommands(fields).join(' · ')}` : [],
      ),
    ),
    ...section('Story', data.story === undefined ? [] : [data.story]),
    ...section('Open operations', Object.values(state.fields[CLIENT_LANE]!)),
    ...section('Missing from this view', data.notes),
  ];
}
