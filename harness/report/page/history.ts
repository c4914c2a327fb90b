/** A zoomable timeline of the history around a violation, with a row per process. */
import type { HistoryExcerpt, HistoryOperation } from './data.ts';
import { at, data, seconds, svg } from './dom.ts';
import { ticks, tickSeconds } from './ticks.ts';

const HISTORY_LABEL = 96;
const HISTORY_ROW = 26;
const AXIS_HEIGHT = 24;
const CHAR_WIDTH = 7.3;
/** The number of operations that are visible at first on each side of the violation. */
const INITIAL_RADIUS = 8;

export class HistoryView {
  readonly #excerpt: HistoryExcerpt;
  readonly #frame = at('history');
  readonly #start: number;
  readonly #end: number;
  #from = 0;
  #until = 0;
  #key: string | null = null;

  constructor(excerpt: HistoryExcerpt) {
    this.#excerpt = excerpt;
    const { operations } = excerpt;
    this.#start = operations[0]!.from;
    this.#end = Math.max(this.#start + 1, ...operations.map(({ from, until }) => until ?? from));
  }

  show(): void {
    const actions: { readonly [key: string]: () => void } = {
      '+': () => this.#zoom(1 / 2),
      '-': () => this.#zoom(2),
      ArrowLeft: () => this.#pan(-1 / 4),
      ArrowRight: () => this.#pan(1 / 4),
      Home: () => this.#reset(),
    };
    for (const button of document.querySelectorAll<HTMLElement>('button[data-history]')) {
      button.addEventListener('click', actions[button.dataset['history']!]!);
    }
    this.#frame.addEventListener('keydown', (event) => {
      if (!Object.hasOwn(actions, event.key)) return;
      event.preventDefault();
      actions[event.key]!();
    });
    this.#frame.addEventListener(
      'wheel',
      (event) => {
        if (!event.ctrlKey) return;
        event.preventDefault();
        const x = event.clientX - this.#frame.getBoundingClientRect().left - HISTORY_LABEL;
        this.#zoom(event.deltaY < 0 ? 1 / 1.3 : 1.3, x / this.#plotWidth);
      },
      { passive: false },
    );
    this.#frame.addEventListener('pointermove', ({ buttons, movementX }) => {
      if (buttons === 1 && movementX !== 0) this.#pan(-movementX / this.#plotWidth);
    });
    document.getElementById('history-key')?.addEventListener('change', ({ target }) => {
      const { checked, value } = target as HTMLInputElement;
      this.#key = checked ? value : null;
      this.#reset();
    });
    addEventListener('resize', () => this.#draw());
    this.#reset();
  }

  get #operations(): readonly HistoryOperation[] {
    return this.#excerpt.operations.filter(({ key }) => this.#key === null || key === this.#key);
  }

  /** The process of each row. */
  get #rows(): readonly string[] {
    return [...new Set(this.#operations.map(({ process }) => process))].sort((a, b) => Number(a) - Number(b));
  }

  get #plotWidth(): number {
    return Math.max(160, this.#frame.clientWidth - HISTORY_LABEL - 8);
  }

  /** Shows the violation and its closest neighbors. */
  #reset(): void {
    const operations = this.#operations;
    const place = Math.max(
      0,
      operations.findIndex(({ id }) => id === this.#excerpt.focus),
    );
    const focus = operations[place]!;
    const first = operations[Math.max(0, place - INITIAL_RADIUS)]!;
    const last = operations[Math.min(operations.length - 1, place + INITIAL_RADIUS)]!;
    const until = Math.max(last.from, focus.until ?? focus.from);
    const margin = (until - first.from) / 10;
    this.#setRange(first.from - margin, until + margin);
    // With many processes, the failing operation's row may be below the visible part of the frame.
    const row = this.#rows.indexOf(focus.process);
    const bottom = AXIS_HEIGHT + (row + 1) * HISTORY_ROW;
    const { clientHeight } = this.#frame;
    this.#frame.scrollTop = bottom > clientHeight ? bottom - clientHeight / 2 : 0;
  }

  /** `anchor` is the fraction of the width that stays in place. */
  #zoom(factor: number, anchor = 0.5): void {
    const span = this.#until - this.#from;
    const from = this.#from + span * anchor * (1 - factor);
    this.#setRange(from, from + span * factor);
  }

  #pan(fraction: number): void {
    const shift = (this.#until - this.#from) * fraction;
    this.#setRange(this.#from + shift, this.#until + shift);
  }

  #setRange(from: number, until: number): void {
    const shortest = this.#excerpt.hasTimes ? 0.01 : 4;
    const span = Math.min(this.#end - this.#start, Math.max(shortest, until - from));
    this.#from = Math.max(this.#start, Math.min(from, this.#end - span));
    this.#until = this.#from + span;
    this.#draw();
  }

  #draw(): void {
    const [from, until, plotWidth] = [this.#from, this.#until, this.#plotWidth];
    const clamped = (position: number): number => Math.max(from, Math.min(until, position));
    const x = (position: number): number =>
      HISTORY_LABEL + ((clamped(position) - from) / (until - from)) * plotWidth;
    const operations = this.#operations;
    const rows = this.#rows;
    const height = AXIS_HEIGHT + rows.length * HISTORY_ROW;
    const width = HISTORY_LABEL + plotWidth + 4;
    const picture = svg('svg', { width, height, role: 'img', 'aria-label': 'history around the violation' });
    for (const fault of this.#excerpt.hasTimes ? data.faults : []) {
      if (fault.until < from || fault.from > until) continue;
      const size = {
        x: x(fault.from),
        y: AXIS_HEIGHT,
        width: Math.max(1, x(fault.until) - x(fault.from)),
        height,
      };
      const shade = svg('rect', { class: 'fault', ...size });
      shade.append(svg('title', {}, `${fault.name} ${fault.about}`));
      picture.append(shade);
    }
    for (const tick of ticks(from, until, plotWidth / 100)) {
      if (!this.#excerpt.hasTimes && !Number.isInteger(tick)) continue;
      const text = this.#excerpt.hasTimes ? tickSeconds(tick) : `op ${tick}`;
      const anchor = x(tick) > width - 40 ? 'end' : 'middle';
      picture.append(
        svg('line', { class: 'grid', x1: x(tick), x2: x(tick), y1: AXIS_HEIGHT - 4, y2: height }),
      );
      picture.append(svg('text', { class: 'label tick', x: x(tick), y: 15, 'text-anchor': anchor }, text));
    }
    for (const [row, process] of rows.entries()) {
      picture.append(
        svg('text', { class: 'label', x: 4, y: AXIS_HEIGHT + row * HISTORY_ROW + 17 }, `process ${process}`),
      );
    }
    for (const operation of operations) {
      const end = operation.until ?? until;
      if (end < from || operation.from > until) continue;
      const y = AXIS_HEIGHT + rows.indexOf(operation.process) * HISTORY_ROW;
      picture.append(this.#bar(operation, x(operation.from), x(end), y));
    }
    this.#frame.replaceChildren(picture);
  }

  #bar(operation: HistoryOperation, left: number, right: number, y: number): SVGElement {
    const { id, process, text, outcome, node, from, until, isInvolved } = operation;
    const group = svg('g', { class: `operation outcome-${outcome}${isInvolved ? ' involved' : ''}` });
    const time = this.#excerpt.hasTimes
      ? `, ${seconds(from)} to ${until === null ? 'the end' : seconds(until)}`
      : '';
    const details = `op ${id}, process ${process}: ${text}${time}${node === null ? '' : `, node ${node}`}`;
    const width = Math.max(2, right - left);
    group.append(
      svg('title', {}, details),
      svg('rect', { x: left, y: y + 3, width, height: HISTORY_ROW - 6, rx: 2 }),
    );
    const room = Math.floor((width - 6) / CHAR_WIDTH);
    const label = text.length > room ? `${text.slice(0, room - 1)}…` : text;
    if (room >= 3) group.append(svg('text', { x: left + 4, y: y + 17 }, label));
    group.addEventListener('pointerenter', () => (at('history-values').textContent = details));
    return group;
  }
}
