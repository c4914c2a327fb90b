/** Charts of throughput and latency over time, with faults shaded. The pointer or keyboard selects a time. */
import { at, data, seconds, svg } from './dom.ts';
import { ticks, tickSeconds, tickStep } from './ticks.ts';

interface Line {
  readonly name: string;
  /** One value per time bucket, or null if the bucket has none. */
  readonly values: readonly (number | null)[];
}

const HEIGHT = 194;
/** The y coordinate of the time axis. */
const BASE = 150;
const LEFT = 60;
const RIGHT = 24;
const VALUE_TICKS = 5;
/** The minimum distance between the labels of the time axis, in px. */
const TICK_WIDTH = 70;

class Chart {
  readonly #id: string;
  readonly #unit: string;
  readonly #lines: readonly Line[];
  readonly #bucket = data.series.width;
  readonly #end: number;
  /** Index of the bucket whose values are shown. */
  #shown: number | undefined;

  constructor(id: string, unit: string, lines: readonly Line[]) {
    this.#id = id;
    this.#unit = unit;
    this.#lines = lines;
    this.#end = data.series.buckets.length * this.#bucket;
  }

  show(): void {
    const frame = at(this.#id);
    frame.addEventListener('pointermove', ({ clientX }) => {
      const x = clientX - frame.getBoundingClientRect().left;
      this.#pick(Math.floor(((x - LEFT) / (this.#width - LEFT - RIGHT)) * this.#count));
    });
    frame.addEventListener('pointerleave', () => this.#pick(undefined));
    frame.addEventListener('keydown', (event) => {
      const last = this.#count - 1;
      const from = this.#shown;
      if (event.key === 'ArrowLeft') this.#pick((from ?? last + 1) - 1);
      else if (event.key === 'ArrowRight') this.#pick((from ?? -1) + 1);
      else if (event.key === 'Home') this.#pick(0);
      else if (event.key === 'End') this.#pick(last);
      else if (event.key === 'Escape') this.#pick(undefined);
      else return;
      event.preventDefault();
    });
    addEventListener('resize', () => this.#draw());
    this.#pick(undefined);
  }

  get #width(): number {
    return Math.max(280, at(this.#id).clientWidth);
  }

  get #count(): number {
    return data.series.buckets.length;
  }

  #x(ms: number): number {
    return LEFT + (Math.min(ms, this.#end) / this.#end) * (this.#width - LEFT - RIGHT);
  }

  #pick(index: number | undefined): void {
    this.#shown = index === undefined ? undefined : Math.max(0, Math.min(this.#count - 1, index));
    at(`${this.#id}-values`).textContent = this.#values();
    this.#draw();
  }

  #values(): string {
    const index = this.#shown;
    if (index === undefined) return 'Hover over the chart, or use the arrow keys, to see its values.';
    const [from, until] = [index * this.#bucket, (index + 1) * this.#bucket];
    const said = this.#lines.map(({ name, values }) => {
      const value = values[index];
      return `${name} ${value == null ? '–' : number(value)}`;
    });
    const on = data.faults.filter((fault) => fault.from < until && fault.until > from);
    return [`${seconds(from)}: ${said.join(', ')} ${this.#unit}`, ...on.map(faultText)].join(' · ');
  }

  #draw(): void {
    const width = this.#width;
    const highest =
      Math.max(0, ...this.#lines.flatMap(({ values }) => values.map((value) => value ?? 0))) || 1;
    const step = tickStep(highest, VALUE_TICKS);
    const most = Math.ceil(highest / step) * step;
    const y = (value: number): number => BASE - (value / most) * (BASE - 12);
    const picture = svg('svg', { width, height: HEIGHT, role: 'img', 'aria-label': `${this.#id} over time` });
    for (const fault of data.faults) {
      const from = this.#x(fault.from);
      const shade = { class: 'fault', x: from, y: 0, width: Math.max(1, this.#x(fault.until) - from) };
      picture.append(svg('rect', { ...shade, height: BASE }));
    }
    for (const value of Array.from({ length: Math.round(most / step) + 1 }, (_, index) => index * step)) {
      const height = y(value);
      picture.append(svg('line', { class: 'grid', x1: LEFT, x2: width - RIGHT, y1: height, y2: height }));
      const label = { class: 'label', x: LEFT - 6, y: height + 4, 'text-anchor': 'end' };
      picture.append(svg('text', label, number(value)));
    }
    for (const [index, { name, values }] of this.#lines.entries()) {
      picture.append(svg('path', { class: `line ${name}`, d: this.#path(values, y) }));
      const key = { class: `key ${name}`, x: LEFT + 90 + index * 40, y: BASE + 36 };
      picture.append(svg('text', key, name));
    }
    if (this.#shown !== undefined) {
      const x = this.#x((this.#shown + 0.5) * this.#bucket);
      picture.append(svg('line', { class: 'moment', x1: x, x2: x, y1: 0, y2: BASE }));
    }
    for (const tick of ticks(0, this.#end, (width - LEFT - RIGHT) / TICK_WIDTH)) {
      const x = this.#x(tick);
      picture.append(svg('line', { class: 'grid', x1: x, x2: x, y1: BASE, y2: BASE + 5 }));
      picture.append(
        svg('text', { class: 'label tick', x, y: BASE + 19, 'text-anchor': 'middle' }, tickSeconds(tick)),
      );
    }
    picture.append(svg('text', { class: 'label', x: LEFT, y: BASE + 36 }, this.#unit));
    at(this.#id).replaceChildren(picture);
  }

  /** Builds the SVG path. An isolated value is drawn across its bucket, since a short run may have only one. */
  #path(values: Line['values'], y: (value: number) => number): string {
    const x = (place: number): string => this.#x(place * this.#bucket).toFixed(1);
    return values
      .map((value, place) => {
        if (value === null) return '';
        const height = y(value).toFixed(1);
        const [before, after] = [values[place - 1] ?? null, values[place + 1] ?? null];
        if (before === null && after === null) return `M${x(place)},${height}H${x(place + 1)}`;
        return `${before === null ? 'M' : 'L'}${x(place + 0.5)},${height}`;
      })
      .join('');
  }
}

function number(value: number): string {
  return Number(value.toPrecision(3)).toLocaleString('en');
}

function faultText({ name, about }: { readonly name: string; readonly about: string }): string {
  return about === '' ? name : `${name} ${about}`;
}

export function charts(): void {
  const { width, buckets } = data.series;
  if (buckets.length === 0) return;
  const perSecond = 1000 / width;
  new Chart('rate', 'operations/s', [
    { name: 'ok', values: buckets.map(({ ok }) => ok * perSecond) },
    { name: 'fail', values: buckets.map(({ fail }) => fail * perSecond) },
    { name: 'info', values: buckets.map(({ info }) => info * perSecond) },
  ]).show();
  new Chart('latency', 'ms', [
    { name: 'p50', values: buckets.map(({ p50 }) => p50) },
    { name: 'p99', values: buckets.map(({ p99 }) => p99) },
  ]).show();
}
