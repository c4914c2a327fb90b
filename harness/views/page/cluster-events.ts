/** The sequence diagram of the cluster view. It renders only the rows that are in view. */
import type { ClusterCursor } from './cluster/cursor.ts';
import type { ClusterRow } from './cluster/data.ts';
import { CHAR_WIDTH, element, svgElement } from './dom.ts';

/** Also in `cluster.css`. */
const ROW_HEIGHT = 21;
const MIDDLE = ROW_HEIGHT / 2;
const SPARE_ROWS = 8;

export class ClusterEvents {
  readonly #frame: HTMLElement;
  readonly #cursor: ClusterCursor;
  readonly #list = element('div');
  /** The distance between lifelines, in px. */
  readonly #step: number;

  constructor(frame: HTMLElement, cursor: ClusterCursor, onSelect: (position: number) => void) {
    const { lanes } = cursor.data;
    this.#frame = frame;
    this.#cursor = cursor;
    this.#step = Math.max(44, ...lanes.slice(1).map(({ length }) => Math.min(12, length) * CHAR_WIDTH + 8));
    const names = lanes.map((name, lane) => svgElement('text', { x: this.#x(lane), y: 15 }, name));
    frame.append(element('div', { class: 'event lanes' }, element('time'), this.#picture(names)), this.#list);
    frame.addEventListener('scroll', () => this.#render());
    this.#list.addEventListener('click', ({ clientY }) =>
      onSelect(Math.floor((clientY - this.#list.getBoundingClientRect().top) / ROW_HEIGHT)),
    );
  }

  /** Scrolls as little as possible after a step. After a jump, most of the rows in view precede the cursor. */
  draw(): void {
    const frame = this.#frame;
    this.#list.replaceChildren();
    this.#list.style.paddingTop = '0';
    this.#list.style.height = `${this.#cursor.length * ROW_HEIGHT}px`;
    const y = this.#cursor.position * ROW_HEIGHT;
    const nearest = Math.max(
      y + 3 * ROW_HEIGHT - frame.clientHeight,
      Math.min(y - ROW_HEIGHT, frame.scrollTop),
    );
    const isStep = Math.abs(nearest - frame.scrollTop) <= 2 * ROW_HEIGHT;
    frame.scrollTop = isStep ? nearest : y - Math.round((0.7 * frame.clientHeight) / ROW_HEIGHT) * ROW_HEIGHT;
    this.#render();
  }

  #render(): void {
    const { scrollTop, clientHeight } = this.#frame;
    const first = Math.max(0, Math.floor(scrollTop / ROW_HEIGHT) - SPARE_ROWS);
    const end = Math.min(
      this.#cursor.length,
      Math.ceil((scrollTop + clientHeight) / ROW_HEIGHT) + SPARE_ROWS,
    );
    this.#list.style.paddingTop = `${first * ROW_HEIGHT}px`;
    this.#list.replaceChildren(...Array.from({ length: end - first }, (_, at) => this.#row(first + at)));
  }

  #row(position: number): HTMLElement {
    const { lanes: names } = this.#cursor.data;
    const row = this.#cursor.rowAt(position);
    const { time, kind, lanes, text, fate, weight, remark } = row;
    const classes = [kind, fate, weight, position === this.#cursor.position && 'selected'].filter(Boolean);
    const hasOwner = lanes.length === 1 && ['status', 'log', 'mark', 'event'].includes(kind);
    const lifelines = names.map((_, lane) => `M${this.#x(lane)} 0v${ROW_HEIGHT}`).join('');
    return element(
      'div',
      { class: `event ${classes.map((name) => `is-${name}`).join(' ')}` },
      element('time', {}, (time / 1000).toFixed(4)),
      this.#picture([svgElement('path', { class: 'lifelines', d: lifelines }), ...this.#signs(row)]),
      element(
        'b',
        { class: 'route' },
        kind === 'message' ? lanes.map((lane) => names[lane]).join(' → ') : '',
      ),
      element('span', {}, hasOwner ? `${names[lanes[0]!]}: ` : kind === 'violation' ? '✗ ' : '', text),
      element('i', {}, remark ?? ''),
    );
  }

  #signs({ kind, lanes, fate }: ClusterRow): SVGElement[] {
    const [from = 0, to = 0] = lanes.map((lane) => this.#x(lane));
    if (kind !== 'message' || from === to)
      return lanes.map((lane) =>
        svgElement('circle', { cx: this.#x(lane), cy: MIDDLE, r: kind === 'log' ? 2 : 3.5 }),
      );
    const sign = Math.sign(to - from);
    const end = to - sign * (fate === undefined ? 1 : 10);
    const head =
      fate === 'lost' ? 'm-4 -4l8 8m0 -8l-8 8' : `m${-6 * sign} -3.5l${6 * sign} 3.5l${-6 * sign} 3.5`;
    return [
      svgElement('path', { class: 'shaft', d: `M${from} ${MIDDLE}H${end}` }),
      svgElement('path', { d: `M${end} ${MIDDLE}${head}` }),
    ];
  }

  #picture(parts: readonly SVGElement[]): SVGElement {
    return svgElement(
      'svg',
      { width: this.#cursor.data.lanes.length * this.#step, height: ROW_HEIGHT },
      ...parts,
    );
  }

  #x(lane: number): number {
    return Math.round((lane + 0.5) * this.#step) + 0.5;
  }
}
