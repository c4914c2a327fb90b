/** The cluster view of a page. One cursor selects the time of the bands, the states, the events, the operations and the logs. */
import { ClusterBands } from './cluster-bands.ts';
import { ClusterEvents } from './cluster-events.ts';
import { describeState } from './cluster/bands.ts';
import { ClusterCursor, DETAILS, type Detail } from './cluster/cursor.ts';
import { CLIENT_LANE, type ClusterData } from './cluster/data.ts';
import { logGrid, type LogCell } from './cluster/log-grid.ts';
import { cellText } from './cluster/states.ts';
import { bindKeyActions, byId, element, onResize, queryAll } from './dom.ts';

/** The number of a log's entries that are drawn, and the width of each in px. */
const LOG_COLUMNS = { min: 4, max: 12, width: 40 } as const;
/** In characters. */
const MAX_COLUMN_WIDTH = 32;
const LOG_LINES = 4;
const MAX_OPERATIONS = 6;
const PAGE_ROWS = 15;

const formatTime = (ms: number): string => `${(ms / 1000).toFixed(4)} s`;

export class ClusterView {
  readonly #cursor: ClusterCursor;
  readonly #bands: ClusterBands;
  readonly #events: ClusterEvents;
  #logColumns: number = LOG_COLUMNS.max;

  /** `onMove` is called with the time whenever the user moves the cursor here. */
  constructor(data: ClusterData, onMove: (time: number) => void) {
    const cursor = (this.#cursor = new ClusterCursor(data));
    byId('cluster-pending').remove();
    byId('cluster-view').hidden = false;
    byId('cluster-view').append(...data.notes.map((text) => element('p', { class: 'warning' }, text)));
    if (data.rows[data.focus]!.kind !== 'violation') queryAll('[data-cluster="v"]')[0]!.remove();

    const detail = byId<HTMLSelectElement>('cluster-detail');
    const filter = byId<HTMLInputElement>('cluster-filter');
    const drawn =
      <Args extends unknown[]>(change: (...args: Args) => unknown) =>
      (...args: Args): void => {
        change(...args);
        this.#draw();
        onMove(cursor.row.time);
      };
    const step = (count: number) => drawn(() => cursor.moveTo(cursor.position + count));
    const show = drawn(() => cursor.show(detail.value as Detail, filter.value));
    const letters: Record<string, () => void> = {
      n: drawn(() => cursor.jump(1)),
      N: drawn(() => cursor.jump(-1)),
      v: drawn(() => cursor.followProof()),
      f() {
        detail.value = DETAILS[(DETAILS.indexOf(cursor.detail) + 1) % DETAILS.length]!;
        show();
      },
      '/': () => filter.focus(),
      '?': () => byId('cluster-help').toggleAttribute('hidden'),
    };
    const actions: Record<string, () => void> = {
      ...letters,
      ArrowUp: step(-1),
      ArrowDown: step(1),
      PageUp: step(-PAGE_ROWS),
      PageDown: step(PAGE_ROWS),
      Home: step(-Infinity),
      End: step(Infinity),
      ArrowLeft: drawn(() => cursor.moveAlongBands(-0.01)),
      ArrowRight: drawn(() => cursor.moveAlongBands(0.01)),
      '+': drawn(() => cursor.zoomBy(2)),
      '-': drawn(() => cursor.zoomBy(0.5)),
    };
    const select = drawn((position: number) => {
      cursor.moveTo(position);
      cursor.unfold();
    });
    this.#bands = new ClusterBands(
      byId('cluster-bands'),
      cursor,
      drawn((time) => cursor.moveToTime(time)),
    );
    this.#events = new ClusterEvents(byId('cluster-events'), cursor, select);
    bindKeyActions(byId('cluster-bands'), actions);
    bindKeyActions(byId('cluster-events'), { ...actions, Enter: () => select(cursor.position) });
    for (const button of queryAll('[data-cluster]')) {
      button.addEventListener('click', actions[button.dataset['cluster']!]!);
      bindKeyActions(button, actions);
    }
    for (const input of [detail, filter]) input.addEventListener('input', show);
    bindKeyActions(filter, { Enter: () => byId('cluster-events').focus() });
    // These keys also work before anything has been selected.
    document.body.addEventListener('keydown', (event) => {
      const { key, target, ctrlKey, metaKey, altKey } = event;
      if (target !== document.body || ctrlKey || metaKey || altKey || !Object.hasOwn(letters, key)) return;
      event.preventDefault();
      byId('cluster-events').focus();
      letters[key]!();
    });
    keepAcrossVisits(cursor);
    onResize(byId('cluster'), () => {
      this.#logColumns = LOG_COLUMNS.max;
      this.#draw();
    });
    this.#draw();
  }

  moveToTime(time: number, name?: string): void {
    this.#cursor.moveToTime(time, name);
    this.#draw();
  }

  /** Draws fewer entries if the ends of the logs would be out of sight. */
  #drawStates(): void {
    const frame = byId('cluster-states');
    frame.replaceChildren(stateTable(this.#cursor, this.#logColumns));
    const excess = Math.ceil((frame.scrollWidth - frame.clientWidth) / LOG_COLUMNS.width);
    if (excess <= 0 || this.#logColumns === LOG_COLUMNS.min) return;
    this.#logColumns = Math.max(LOG_COLUMNS.min, this.#logColumns - excess);
    this.#drawStates();
  }

  #draw(): void {
    const cursor = this.#cursor;
    const { row, circumstances, position, length } = cursor;
    // These measure their frames, which is cheap only before the tables have changed.
    this.#bands.draw();
    this.#events.draw();
    byId('cluster-time').replaceChildren(element('b', {}, formatTime(row.time)), circumstances.join(' · '));
    byId('cluster-place').textContent =
      `Event ${(position + 1).toLocaleString('en')} of ${length.toLocaleString('en')}`;
    if (cursor.data.bands.some((band) => band.length > 0)) this.#drawStates();
    byId('cluster-context').replaceChildren(...contextPanel(cursor));
  }
}

/** Puts the cursor back after Back or Forward. A browser restores the controls itself. */
function keepAcrossVisits(cursor: ClusterCursor): void {
  const name = `cursor ${location.pathname}`;
  try {
    const saved = sessionStorage.getItem(name);
    addEventListener('pagehide', () =>
      sessionStorage.setItem(
        name,
        JSON.stringify([cursor.detail, cursor.filter, cursor.position, cursor.row.time]),
      ),
    );
    const [visit] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
    if (saved === null || visit?.type !== 'back_forward') return;

    const [detail, filter, position, time] = JSON.parse(saved) as [Detail, string, number, number];
    cursor.show(detail, filter);
    cursor.moveTo(position);
    // Opened folds are closed again, which shifts the positions.
    if (cursor.row.time !== time) cursor.moveToTime(time);
  } catch {
    // The browser gives this page no storage.
  }
}

function stateTable({ data, state, row, commands }: ClusterCursor, logColumns: number): HTMLElement {
  const nodes = state.fields.slice(1, data.bands.length + 1);
  const grid = logGrid(nodes, logColumns);
  const log = (cellOf: (column: (typeof grid)[number]) => HTMLElement | undefined): HTMLElement[] =>
    grid.flatMap((column) => {
      const cell = cellOf(column);
      return cell === undefined
        ? []
        : column.followsGap
          ? [element('span', { class: 'skip' }, '…'), cell]
          : cell;
    });
  const header = element(
    'tr',
    {},
    element('th', {}, 'node'),
    ...state.columns.map((name) => {
      const title = element('span', {}, name);
      title.style.minWidth = `${Math.min(MAX_COLUMN_WIDTH, state.longest.get(name)?.length ?? 0)}ch`;
      return element('th', { class: 'field' }, title);
    }),
    element('th', { class: 'entries' }, ...log(({ index }) => element('span', {}, String(index)))),
  );
  const lines = nodes.map((fields, at) => {
    const node = data.lanes[at + 1]!;
    const changes = (row.kind === 'status' && row.changes?.find(([lane]) => lane === at + 1)?.[1]) || {};
    const isAccused = row.kind === 'violation' && row.lanes.includes(at + 1);
    return element(
      'tr',
      { class: `is-${describeState(node, fields).tone}${isAccused ? ' is-accused' : ''}` },
      element('td', {}, isAccused ? `${node} ✗` : node),
      ...state.columns.map((name) =>
        element('td', name in changes ? { class: 'changed' } : {}, cellText(fields, name)),
      ),
      element('td', { class: 'entries' }, ...log(({ cells }) => cells[at] && logEntry(cells[at]))),
    );
  });
  const hint = commands === undefined ? '\u00a0' : `log of ${commands.node}: ${commands.entries.join(' · ')}`;
  return element(
    'table',
    {},
    element('caption', { title: hint }, element('div', {}, hint)),
    header,
    ...lines,
  );
}

function logEntry({ term, isCommitted }: LogCell): HTMLElement {
  if (term === undefined) return element('span', { title: 'in a snapshot' }, '·');
  const title = `term ${term}, ${isCommitted ? '' : 'not '}committed`;
  return element(
    'span',
    { title, class: `entry node-${term % 5}${isCommitted ? ' committed' : ''}` },
    String(term),
  );
}

function contextPanel(cursor: ClusterCursor): HTMLElement[] {
  const { data, row, state } = cursor;
  const { kind, lanes, text, sent, remark = sent === undefined ? '' : `sent at ${formatTime(sent)}` } = row;
  const names = lanes.map((lane) => data.lanes[lane]).join(kind === 'message' ? ' → ' : ', ');
  const open = Object.values(state.fields[CLIENT_LANE]!).map(String);
  const logs = cursor
    .latestLogs(LOG_LINES)
    .map((line) => `${formatTime(line.time)} ${data.lanes[line.lanes[0]!]}: ${line.text}`);
  const section = (title: string, texts: readonly string[]): HTMLElement[] => [
    element('h4', {}, title),
    ...(texts.length === 0
      ? [element('p', { class: 'soft' }, 'none')]
      : texts.map((one) => element('p', {}, one))),
  ];
  return [
    ...section(`${kind} ${names}`, [text, remark].filter(Boolean)),
    ...section(
      'Open operations',
      open.length > MAX_OPERATIONS
        ? [...open.slice(0, MAX_OPERATIONS), `and ${open.length - MAX_OPERATIONS} more`]
        : open,
    ),
    ...section('Latest log lines', logs),
  ];
}
