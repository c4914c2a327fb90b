/** The merged logs of all nodes, with the faults. While something is selected, the panel stays at the bottom of the window. */
import type { FaultWindow, NodeLogs } from './data.ts';
import { queryAll, byId, element, formatPeriod, formatSeconds } from './dom.ts';
import { faultText } from './fault-band.ts';

/** An operation or an interval of a chart. */
export interface Selection {
  /** Such as `op 12`. */
  readonly name: string;
  readonly text?: string;
  /** The node that answered. */
  readonly node: string | null;
  readonly from: number;
  /** Null if the operation never completed. */
  readonly until: number | null;
}

/** Gets undefined when a view is reset. */
export type SelectionListener = (selection: Selection | undefined) => void;

interface Row {
  readonly time: number;
  readonly node?: number;
  readonly text: string;
  readonly kind: 'line' | 'gap' | 'fault' | 'boundary';
}

/** The number of rows that are rendered at first on each side of the selection's start, and added on request. */
const ROWS_PER_PAGE = 200;
const CURSOR_NAME = 'the cursor';

export class LogView {
  readonly #logs: NodeLogs;
  readonly #faults: readonly Row[];
  readonly #initial: Selection | undefined;
  readonly #panel = byId('logs');
  readonly #frame = byId('log-lines');
  readonly #nodeCheckboxes = queryAll<HTMLInputElement>('input[data-node]');
  readonly #visibility: IntersectionObserver = new IntersectionObserver((entries) => {
    if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
    this.#visibility.disconnect();
    this.#draw();
  });
  #selection: Selection | undefined;
  #lastTarget: Element | undefined;

  constructor(logs: NodeLogs, faults: readonly FaultWindow[], initial: Selection | undefined) {
    this.#logs = logs;
    this.#faults = faults.flatMap((fault): Row[] => [
      { time: fault.from, kind: 'fault', text: `▼ ${faultText(fault)}` },
      ...(fault.isActive
        ? []
        : [{ time: fault.until, kind: 'fault' as const, text: `▲ ${faultText(fault)} over` }]),
    ]);
    this.#selection = this.#initial = initial;
    for (const box of this.#nodeCheckboxes) box.addEventListener('change', () => this.#draw());
    for (const type of ['pointerdown', 'click', 'keydown'])
      addEventListener(
        type,
        ({ target }) => (this.#lastTarget = target instanceof Element ? target : undefined),
        true,
      );
    byId('logs-close').addEventListener('click', () => this.#setPinned(false));
    addEventListener('keydown', ({ key }) => key === 'Escape' && this.#setPinned(false));
    // A pinned panel is always in view, so a link to it would not scroll.
    document.querySelector('a[href="#logs"]')?.addEventListener('click', () => this.#setPinned(false));
    this.#draw();
  }

  select(selection: Selection | undefined): void {
    this.#selection = selection ?? this.#initial;
    this.#setPinned(selection !== undefined);
    this.#draw();
    if (selection !== undefined) this.#uncoverSource();
  }

  /** Scrolls the chart or the timeline of the selection, with its details, out from under the panel. */
  #uncoverSource(): void {
    const source = this.#lastTarget?.closest('.timeline, .chart');
    if (!source) return;
    const details = source.nextElementSibling?.matches('.readout') ? source.nextElementSibling : source;
    const covered = details.getBoundingClientRect().bottom + 8 - this.#panel.getBoundingClientRect().top;
    if (covered > 0) scrollBy({ top: covered, behavior: 'instant' });
  }

  /** Shows the lines at the cursor of the cluster view. Drawing waits until the panel is in view. */
  follow(time: number): void {
    this.#selection = { name: CURSOR_NAME, node: null, from: time, until: time };
    this.#visibility.observe(this.#frame);
  }

  #setPinned(isPinned: boolean): void {
    this.#panel.classList.toggle('pinned', isPinned);
    byId('logs-close').hidden = !isPinned;
  }

  #visibleRows(): readonly Row[] {
    const { lines, gaps } = this.#logs;
    const isShown = ({ node }: { readonly node: number }): boolean =>
      this.#nodeCheckboxes[node]?.checked ?? true;
    const selection = this.#selection;
    const boundary = (time: number | null | undefined, verb: string): Row[] =>
      time == null ? [] : [{ time, kind: 'boundary', text: `${selection!.name} ${verb}` }];
    const omissions = gaps.filter(isShown).map(({ node, from, until, lines }): Row => {
      const text = `… ${lines.toLocaleString('en')} omitted from ${formatSeconds(from)} to ${formatSeconds(until)}`;
      // Show the gap next to a selection that lies within it.
      const time = Math.max(from, Math.min(until, selection?.from ?? from));
      return { time, node, text, kind: 'gap' };
    });
    const isCursor = selection?.name === CURSOR_NAME;
    // The sort is stable, so lines at the time of a boundary fall between the boundaries.
    return [
      ...(isCursor ? [] : boundary(selection?.from, 'begins')),
      ...this.#faults,
      ...lines.filter(isShown).map((line): Row => ({ ...line, kind: 'line' })),
      ...omissions,
      ...boundary(selection?.until, isCursor ? 'is here' : 'ends'),
    ].sort((a, b) => a.time - b.time);
  }

  #draw(): void {
    const rows = this.#visibleRows();
    const anchor = Math.max(
      0,
      rows.findIndex(({ kind }) => kind === 'boundary'),
    );
    const first = Math.max(0, anchor - ROWS_PER_PAGE);
    const rendered = rows.slice(first, anchor + ROWS_PER_PAGE).map((row) => this.#render(row));
    this.#frame.replaceChildren(
      ...this.#showMoreButton(rows.slice(0, first), 'earlier'),
      ...(rendered.length === 0 ? [element('p', { class: 'note' }, 'No log lines.')] : rendered),
      ...this.#showMoreButton(rows.slice(anchor + ROWS_PER_PAGE), 'later'),
    );
    this.#frame.scrollTop = (rendered[anchor - first]?.offsetTop ?? 0) - this.#frame.clientHeight / 3;
    byId('logs-title').replaceChildren(...this.#renderTitle(rows));
  }

  /** Returns a button that renders the next page of `rows`, if there are any. */
  #showMoreButton(rows: readonly Row[], side: 'earlier' | 'later'): HTMLElement[] {
    if (rows.length === 0) return [];
    const button = element('button', { class: 'link' }, `Show ${side} lines`);
    const render = (part: readonly Row[]): HTMLElement[] => part.map((row) => this.#render(row));
    button.addEventListener('click', () =>
      button.replaceWith(
        ...(side === 'earlier'
          ? [
              ...this.#showMoreButton(rows.slice(0, -ROWS_PER_PAGE), side),
              ...render(rows.slice(-ROWS_PER_PAGE)),
            ]
          : [
              ...render(rows.slice(0, ROWS_PER_PAGE)),
              ...this.#showMoreButton(rows.slice(ROWS_PER_PAGE), side),
            ]),
      ),
    );
    return [button];
  }

  #renderTitle(rows: readonly Row[]): (Node | string)[] {
    if (this.#selection === undefined) return [];
    const { name, text, node, from, until } = this.#selection;
    if (name === CURSOR_NAME) return [`At the cursor, ${formatSeconds(from)}`];
    const lines = rows.filter((row) => row.kind === 'line' && this.#isInSelection(row)).length;
    const isPartial = rows.some((row) => row.kind === 'gap' && this.#isInSelection(row));
    const amount = `${lines === 0 ? 'No' : lines} ${isPartial ? 'included ' : ''}line${lines === 1 ? '' : 's'}`;
    return [
      `${amount} during ${name}`,
      ...(text === undefined ? [] : [': ', element('code', {}, text)]),
      `${node === null ? '' : ` on ${node}`}, ${formatPeriod(from, until)}`,
    ];
  }

  #isInSelection({ time }: Row): boolean {
    const selection = this.#selection;
    return selection !== undefined && time >= selection.from && time <= (selection.until ?? Infinity);
  }

  #render(row: Row): HTMLElement {
    const { time, node, text, kind } = row;
    return element(
      'div',
      { class: `log-${kind}${this.#isInSelection(row) ? ' during' : ''}` },
      element('span', { class: 'soft' }, kind === 'gap' ? '' : formatSeconds(time)),
      element('b', { class: `node-${(node ?? 0) % 6}` }, node === undefined ? '' : this.#logs.nodes[node]!),
      element('span', {}, text),
    );
  }
}
