/**
 * Draws a counterexample as a timeline, with a row per process and a bar per operation. The axis is not to scale:
 * positions preserve only order and overlap, so that operations microseconds apart stay distinguishable.
 */
import type { Counterexample, Operation, LinearizationOrder } from '../../page/data.ts';
import { fitToWidth, span, widthOf, type Line, type Span, type Style } from '../spans.ts';
import type { FaultWindow } from './windows.ts';

export const TIMELINE_LABEL_WIDTH = 13;
/** The minimum number of columns between two consecutive events. */
const MIN_GAP_COLUMNS = 2;
const MAX_LABEL_WIDTH = 28;

export interface PlacedOperation {
  readonly operation: Operation;
  readonly left: number;
  readonly right: number;
}

export interface Layout {
  readonly processes: readonly string[];
  readonly placedOperations: readonly PlacedOperation[];
  readonly width: number;
  /** Maps a time in ms to a column. */
  column(ms: number): number;
}

/** Fits the operations into `width` columns if possible. The failing operation always gets room for its label. */
export function computeLayout({ operations, blocked }: Counterexample, width: number): Layout {
  // Op indexes give the real-time order. An operation without a completion extends past all others.
  const moments = [...new Set(operations.flatMap(({ id, end }) => (end === null ? [id] : [id, end])))].sort(
    (a, b) => a - b,
  );
  const place = new Map(moments.map((moment, at) => [moment, at]));
  const last = moments.length;
  const gaps = new Array<number>(last).fill(MIN_GAP_COLUMNS);
  const ends = operations.map((operation) => ({
    operation,
    from: place.get(operation.id)!,
    until: operation.end === null ? last : place.get(operation.end)!,
  }));
  const widthBetween = (from: number, until: number): number =>
    gaps.slice(from, until).reduce((sum, gap) => sum + gap, 0);
  const total = (): number => widthBetween(0, last);
  // Widen bars for their labels while there is room: the failing operation first, then in order of completion.
  const isFailing = ({ operation }: (typeof ends)[number]): number => Number(operation.id === blocked);
  for (const { operation, from, until } of [...ends].sort(
    (a, b) => isFailing(b) - isFailing(a) || a.until - b.until,
  )) {
    const wantedWidth = Math.min(MAX_LABEL_WIDTH, operation.text.length) + 6;
    const missing = wantedWidth - widthBetween(from, until);
    const room = Math.max(0, width - 2 - total());
    const extraWidth = operation.id === blocked ? missing : Math.min(missing, room);
    if (extraWidth > 0) gaps[until - 1] = gaps[until - 1]! + extraWidth;
  }
  // Distribute the remaining width evenly.
  const spareWidth = width - 2 - total();
  if (spareWidth > 0) for (const at of gaps.keys()) gaps[at] = gaps[at]! + Math.floor(spareWidth / last);
  const columns = [0];
  for (const gap of gaps) columns.push(columns.at(-1)! + gap);
  const times = operations.flatMap(({ id, end, from, until }) => [
    { ms: from, column: columns[place.get(id)!]! },
    ...(end === null || until === null ? [] : [{ ms: until, column: columns[place.get(end)!]! }]),
  ]);
  times.sort((a, b) => a.ms - b.ms || a.column - b.column);
  return {
    processes: [...new Set([...operations].sort((a, b) => a.id - b.id).map(({ process }) => process))],
    placedOperations: ends.map(({ operation, from, until }) => ({
      operation,
      left: columns[from]!,
      right: columns[until]!,
    })),
    width: columns.at(-1)! + 1,
    column(ms) {
      const after = times.find((time) => time.ms >= ms);
      const before = times.findLast((time) => time.ms <= ms);
      if (after === undefined) return columns.at(-1)!;
      if (before === undefined) return 0;
      if (after.ms === before.ms) return before.column;
      const share = (ms - before.ms) / (after.ms - before.ms);
      return Math.round(before.column + share * (after.column - before.column));
    },
  };
}

export interface LinearizationProgress {
  /** The state of each operation after a step: its 1-based place in the order, or whether it can come next. */
  readonly statuses: ReadonlyMap<number, OperationStatus>;
  /** The operation that this step added to the order. */
  readonly currentOperation: number | undefined;
}

export type OperationStatus =
  | { readonly kind: 'placed'; readonly nth: number }
  | { readonly kind: 'possible' }
  | { readonly kind: 'impossible' };

export function progressAtStep(order: LinearizationOrder, step: number): LinearizationProgress {
  const standing = new Map<number, OperationStatus>();
  const now = order.steps[step];
  for (const { operation, possible } of now?.remaining ?? [])
    standing.set(operation, { kind: possible ? 'possible' : 'impossible' });
  for (const [nth, { operation }] of order.steps.slice(0, step + 1).entries())
    if (operation !== undefined) standing.set(operation, { kind: 'placed', nth });
  return { statuses: standing, currentOperation: now?.operation };
}

/** Renders one row per process, scrolled horizontally to start at column `from`. */
export function timelineLines(
  layout: Layout,
  blocked: number,
  progress: LinearizationProgress,
  selected: number | undefined,
  from: number,
  width: number,
): readonly Line[] {
  const columns = Math.max(1, width - TIMELINE_LABEL_WIDTH);
  return layout.processes.map((process): Line => {
    const spans: Span[] = [];
    let at = 0;
    const processOperations = layout.placedOperations
      .filter(({ operation }) => operation.process === process)
      .sort((a, b) => a.left - b.left);
    for (const one of processOperations) {
      const next = processOperations.find(({ left }) => left > one.left)?.left ?? layout.width;
      const right = Math.min(one.right + 1, Math.max(next, one.left + 1));
      spans.push(span(' '.repeat(Math.max(0, one.left - at))));
      spans.push(renderBar(one, right - one.left, blocked, progress, selected));
      at = right;
    }
    const label = fitToWidth([span(`process ${process}`, 'dim')], TIMELINE_LABEL_WIDTH);
    return [...label, ...sliceColumns(spans, from, columns)];
  });
}

/**
 * Renders a bar such as `├2 put k1 "9" → ok──┤`. The prefix is the place in the order, `▸` if the operation can come
 * next, `×` if it cannot, or `✗` for the failing operation.
 */
function renderBar(
  { operation }: PlacedOperation,
  width: number,
  blocked: number,
  { statuses, currentOperation }: LinearizationProgress,
  selected: number | undefined,
): Span {
  const { id, text, end } = operation;
  const state = statuses.get(id);
  const sign =
    state?.kind === 'placed'
      ? String(state.nth)
      : id === blocked
        ? '✗'
        : state?.kind === 'possible'
          ? '▸'
          : state?.kind === 'impossible'
            ? '×'
            : ' ';
  const isSelected = id === selected;
  const [left, right] = isSelected ? ['▐', '▌'] : ['├', end === null ? '╌' : '┤'];
  const fill = end === null ? '╌' : state?.kind === 'placed' ? '━' : '─';
  const room = Math.max(0, width - 2);
  const safe = span(`${sign} ${text}`).text;
  const label = widthOf(fitToWidth([span(safe)], room)) === 0 ? '' : truncateToWidth(safe, room);
  const filled = `${left}${label}${fill.repeat(Math.max(0, room - span(label).width))}${width > 1 ? right : ''}`;
  const style: Style =
    id === currentOperation
      ? 'chosen'
      : id === blocked
        ? 'bad'
        : state?.kind === 'placed'
          ? 'good'
          : state?.kind === 'possible'
            ? 'bold'
            : 'dim';
  return span(filled, style);
}

function truncateToWidth(text: string, room: number): string {
  if (room <= 0) return '';
  if (span(text).width <= room) return text;
  return fitToWidth([span(text)], room)
    .map((one) => one.text)
    .join('')
    .trimEnd();
}

/** Renders a row for each fault that overlaps `range`, up to `maxRows` rows. */
export function faultRows(
  layout: Layout,
  windows: readonly FaultWindow[],
  from: number,
  width: number,
  range: { readonly from: number; readonly until: number },
  maxRows: number,
): readonly Line[] {
  const columns = Math.max(1, width - TIMELINE_LABEL_WIDTH);
  const on = windows.filter(
    (window) => window.wasOn && window.from / 1e6 <= range.until && window.until / 1e6 >= range.from,
  );
  return on.slice(0, maxRows).map((window): Line => {
    const left = window.from / 1e6 <= range.from ? 0 : layout.column(window.from / 1e6);
    const right = window.until / 1e6 >= range.until ? layout.width : layout.column(window.until / 1e6) + 1;
    const width = Math.max(1, right - left);
    const label = truncateToWidth(span(`${window.name} ${window.about}`).text, width - 2);
    const text = width < 3 ? '▒'.repeat(width) : `▒${label}${'▒'.repeat(width - 1 - span(label).width)}`;
    return [
      ...fitToWidth([span(`fault #${window.number}`, 'dim')], TIMELINE_LABEL_WIDTH),
      ...sliceColumns([span(' '.repeat(left)), span(text, 'fault')], from, columns),
    ];
  });
}

/** Renders the times of the first and last event. */
export function scaleLine(range: { readonly from: number; readonly until: number }, width: number): Line {
  const [first, last] = [range.from, range.until].map((ms) => `${(ms / 1000).toFixed(4)} s`);
  const middle = ' not to scale ';
  const room = width - TIMELINE_LABEL_WIDTH - first!.length - last!.length - middle.length;
  const dots = Math.max(0, room);
  return [
    span(' '.repeat(TIMELINE_LABEL_WIDTH)),
    span(
      `${first}${'·'.repeat(dots >> 1)}${room < 0 ? ' ' : middle}${'·'.repeat(dots - (dots >> 1))}${last}`,
      'dim',
    ),
  ];
}

/** Returns `columns` columns of a line, starting at column `from`. */
function sliceColumns(spans: readonly Span[], from: number, columns: number): Line {
  if (from === 0) return fitToWidth(spans, columns);
  const keptSpans: Span[] = [];
  let at = 0;
  for (const one of spans) {
    const left = at;
    const right = at + one.width;
    at = right;
    if (right <= from) continue;
    if (left >= from) keptSpans.push(one);
    else {
      // This can be off by one column for wide characters, which are rare in bars.
      keptSpans.push(span([...one.text].slice(from - left).join(''), one.style));
    }
  }
  return fitToWidth(keptSpans, columns);
}
