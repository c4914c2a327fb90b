/** Draws a band of roles for each node, with the faults behind them and the cursor in front. */
import { stackFaults } from './cluster/bands.ts';
import type { ClusterCursor } from './cluster/cursor.ts';
import type { Interval } from './data.ts';
import { CHAR_WIDTH, formatSeconds, svgElement, truncateToWidth } from './dom.ts';
import { formatTickSeconds, ticks } from './ticks.ts';

const BAND_HEIGHT = 20;
const BAND_STEP = 28;
const FAULT_STEP = 19;
const AXIS_HEIGHT = 22;
const MAX_FAULT_ROWS = 4;

export class ClusterBands {
  readonly #frame: HTMLElement;
  readonly #cursor: ClusterCursor;
  readonly #left: number;
  readonly #marker = svgElement('path', { class: 'cursor' });
  #span: Interval = { from: 0, until: 0 };
  #width = 0;
  #bottom = 0;

  constructor(frame: HTMLElement, cursor: ClusterCursor, onTime: (time: number) => void) {
    const { bands, lanes } = cursor.data;
    this.#frame = frame;
    this.#cursor = cursor;
    this.#left = Math.min(14, Math.max(...bands.map((_, at) => lanes[at + 1]!.length))) * CHAR_WIDTH + 14;
    const follow = ({ clientX }: PointerEvent): void => {
      const share = (clientX - frame.getBoundingClientRect().left - this.#left) / this.#width;
      onTime(this.#span.from + share * (this.#span.until - this.#span.from));
    };
    frame.addEventListener('pointerdown', (event) => {
      frame.setPointerCapture(event.pointerId);
      follow(event);
    });
    frame.addEventListener(
      'pointermove',
      (event) => frame.hasPointerCapture(event.pointerId) && follow(event),
    );
  }

  draw(): void {
    const { span, row } = this.#cursor;
    const width = this.#frame.clientWidth - this.#left - 6;
    if (span.from !== this.#span.from || span.until !== this.#span.until || width !== this.#width) {
      this.#span = span;
      this.#width = width;
      this.#drawBands();
    }
    this.#marker.setAttribute('d', `M${this.#x(row.time)} 0V${this.#bottom}l4 6h-8l4 -6`);
  }

  #x(time: number): number {
    const { from, until } = this.#span;
    return this.#left + Math.max(0, Math.min(1, (time - from) / (until - from))) * this.#width;
  }

  #isVisible({ from, until }: Interval): boolean {
    return until >= this.#span.from && from <= this.#span.until;
  }

  #box({ from, until }: Interval, y: number, height: number, title: string): SVGElement {
    const x = this.#x(from);
    const tip = svgElement('title', {}, `${title}: ${formatSeconds(from)} to ${formatSeconds(until)}`);
    return svgElement('rect', { x, y, height, width: Math.max(2, this.#x(until) - x - 1), rx: 2 }, tip);
  }

  #drawBands(): void {
    const { bands, lanes, faults, rows, end } = this.#cursor.data;
    const stacked = stackFaults(faults).slice(0, MAX_FAULT_ROWS);
    const top = stacked.length * FAULT_STEP + 2;
    const bottom = (this.#bottom = top + bands.length * BAND_STEP);
    const visible = faults.filter((fault) => this.#isVisible(fault));
    const group = (name: string, ...children: SVGElement[]): SVGElement =>
      svgElement('g', { class: name }, ...children);
    const text = (x: number, y: number, content: string): SVGElement => svgElement('text', { x, y }, content);
    const names = stacked.flatMap((row, level) =>
      row.flatMap((fault, at) => {
        if (!this.#isVisible(fault)) return [];
        const x = this.#x(fault.from);
        const y = top - level * FAULT_STEP - 3;
        const label = truncateToWidth(fault.text, this.#x(row[at + 1]?.from ?? Infinity) - x - 4);
        return group('fault', this.#box(fault, y, 3, fault.text), text(x, y - 4, label));
      }),
    );
    const roles = bands.flatMap((band, at) => {
      const node = lanes[at + 1]!;
      const y = top + at * BAND_STEP + (BAND_STEP - BAND_HEIGHT) / 2;
      const sections = [{ from: 0, tone: 'unknown', labels: [] as string[] }, ...band].flatMap(
        ({ from, tone, labels }, next) => {
          const period = { from, until: band[next]?.from ?? end };
          if (!this.#isVisible(period)) return [];
          const room = this.#x(period.until) - this.#x(from) - 7;
          const label = labels.find(({ length }) => length * CHAR_WIDTH <= room) ?? '';
          return group(
            `role role-${tone}`,
            this.#box(period, y, BAND_HEIGHT, labels[0] ?? 'no status'),
            text(this.#x(from) + 4, y + 14, label),
          );
        },
      );
      const hits = visible
        .filter(({ nodes }) => nodes.includes(node))
        .map((fault) => this.#box(fault, y - 3, BAND_HEIGHT + 6, fault.text));
      return [
        group('hits', ...hits),
        group('name', text(0, y + 14, truncateToWidth(node, this.#left))),
        ...sections,
      ];
    });
    const axis = ticks(this.#span.from, this.#span.until, this.#width / 90)
      .filter((tick) => this.#x(tick) < this.#left + this.#width - 20)
      .map((tick) => text(this.#x(tick), bottom + 18, formatTickSeconds(tick)));
    const proof = rows
      .filter(({ weight, time }) => weight === 'cited' && this.#isVisible({ from: time, until: time }))
      .map((row) =>
        svgElement(
          'circle',
          { cx: this.#x(row.time), cy: bottom + 2, r: 3 },
          svgElement('title', {}, row.text),
        ),
      );
    this.#frame.replaceChildren(
      svgElement(
        'svg',
        { width: '100%', height: bottom + AXIS_HEIGHT },
        group('shades', ...visible.map((fault) => this.#box(fault, top, bottom - top, fault.text))),
        ...names,
        ...roles,
        group('label', ...axis),
        group('proof', ...proof),
        this.#marker,
      ),
    );
  }
}
