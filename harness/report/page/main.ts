/** Entry point of the report page: renders the embedded data. */
import { charts } from './charts.ts';
import type { Counterexample, Operation, Order } from './data.ts';
import { at, data, element, seconds, svg } from './dom.ts';
import { HistoryView } from './history.ts';
import { ticks, tickSeconds } from './ticks.ts';

/** Truncates a string to `length` characters, with an ellipsis. */
function short(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length - 1)}…` : text;
}

/** Timeline of the counterexample, with a row per process and controls to step through its orders. */
class Timeline {
  readonly #counterexample: Counterexample;
  readonly #rows: readonly string[];
  readonly #from: number;
  readonly #until: number;
  /** If false, events are evenly spaced by order, which separates operations that are microseconds apart. */
  #isByTime = false;
  #zoom = 1;
  #order = 0;
  #step = 0;
  #selected: number | undefined;

  constructor(counterexample: Counterexample) {
    this.#counterexample = counterexample;
    const { operations, blocked } = counterexample;
    this.#rows = [...new Set(operations.map(({ process }) => process))];
    this.#from = Math.min(...operations.map(({ from }) => from));
    const end = operations.find(({ id }) => id === blocked)?.until ?? 0;
    this.#until = Math.max(end, ...operations.map(({ from, until }) => until ?? from));
    this.#selected = blocked;
    this.#step = this.#steps.length - 1;
  }

  get #steps(): Order['steps'] {
    return this.#counterexample.orders[this.#order]?.steps ?? [];
  }

  show(): void {
    at('earlier').addEventListener('click', () => this.#go(this.#step - 1));
    at('later').addEventListener('click', () => this.#go(this.#step + 1));
    at('zoom-in').addEventListener('click', () => this.#zoomTo(this.#zoom * 1.5));
    at('zoom-out').addEventListener('click', () => this.#zoomTo(this.#zoom / 1.5));
    at('scale').addEventListener('click', () => {
      this.#isByTime = !this.#isByTime;
      at('scale').textContent = this.#isByTime ? 'by order' : 'by time';
      this.#draw();
    });
    at('orders').addEventListener('change', (event) => {
      this.#order = Number((event.target as HTMLSelectElement).value);
      this.#go(this.#steps.length - 1);
    });
    at('timeline').addEventListener('keydown', (event) => {
      const { key } = event;
      if (key === 'ArrowLeft') this.#go(this.#step - 1);
      else if (key === 'ArrowRight') this.#go(this.#step + 1);
      else if (key === '+') this.#zoomTo(this.#zoom * 1.5);
      else if (key === '-') this.#zoomTo(this.#zoom / 1.5);
      else return;
      event.preventDefault();
    });
    at('timeline').addEventListener(
      'wheel',
      (event) => {
        if (!event.ctrlKey) return;
        event.preventDefault();
        this.#zoomTo(this.#zoom * (event.deltaY < 0 ? 1.2 : 1 / 1.2));
      },
      { passive: false },
    );
    addEventListener('resize', () => this.#draw());
    this.#draw();
  }

  #go(step: number): void {
    this.#step = Math.max(0, Math.min(this.#steps.length - 1, step));
    this.#draw();
  }

  #zoomTo(zoom: number): void {
    this.#zoom = Math.max(1, Math.min(40, zoom));
    this.#draw();
  }

  /** Returns a function that maps a time to an x offset. */
  #scale(width: number): (ms: number) => number {
    if (this.#isByTime) {
      const length = Math.max(1e-6, this.#until - this.#from);
      return (ms) => ((Math.min(ms, this.#until) - this.#from) / length) * width;
    }
    const moments = this.#counterexample.operations.flatMap(({ from, until }) =>
      until === null ? [from] : [from, until],
    );
    const sorted = [...new Set(moments)].sort((a, b) => a - b);
    return (ms) => {
      const after = sorted.findIndex((moment) => moment >= ms);
      return (
        ((after === -1 ? sorted.length : after + (sorted[after] === ms ? 0.5 : 0)) / sorted.length) * width
      );
    };
  }

  /** Returns the tick positions: round times if the axis is to scale, and otherwise the times of the events. */
  #ticks(width: number): readonly number[] {
    if (this.#isByTime) return ticks(this.#from, this.#until, width / 100);
    const events = this.#counterexample.operations.flatMap(({ from, until }) => [from, until ?? from]);
    return [...new Set(events)].sort((a, b) => a - b);
  }

  #draw(): void {
    const frame = at('timeline');
    const label = 96;
    const width = Math.max(320, (frame.clientWidth - 4) * this.#zoom);
    const row = 34;
    const height = this.#rows.length * row + 34;
    const scale = this.#scale(width - label - 24);
    const x = (ms: number): number => label + scale(ms);
    const picture = svg('svg', {
      width,
      height,
      role: 'img',
      'aria-label': 'operations of the counterexample',
    });
    for (const fault of data.faults) {
      if (fault.until < this.#from || fault.from > this.#until) continue;
      const from = Math.max(label, x(Math.max(fault.from, this.#from)));
      const shade = svg('rect', {
        class: 'fault',
        x: from,
        y: 0,
        width: Math.max(2, x(fault.until) - from),
        height,
      });
      shade.append(
        svg('title', {}, `${fault.name} ${fault.about}, ${seconds(fault.from)} to ${seconds(fault.until)}`),
      );
      picture.append(shade);
    }
    for (const [index, process] of this.#rows.entries()) {
      const y = index * row;
      picture.append(svg('text', { class: 'label', x: 4, y: y + 22 }, short(`process ${process}`, 13)));
      picture.append(svg('line', { class: 'grid', x1: label, x2: width, y1: y + row, y2: y + row }));
    }
    const placed = this.#steps.slice(1, this.#step + 1).map(({ operation }) => operation!);
    for (const operation of this.#counterexample.operations) {
      picture.append(this.#bar(operation, this.#rows.indexOf(operation.process) * row, x, width, placed));
    }
    const base = this.#rows.length * row + 20;
    let free = 0;
    for (const tick of this.#ticks(width - label)) {
      // Skip a tick whose label would overlap the previous label.
      if (x(tick) < free) continue;
      free = x(tick) + 90;
      const anchor = x(tick) > width - 45 ? 'end' : 'middle';
      picture.append(svg('line', { class: 'grid', x1: x(tick), x2: x(tick), y1: base - 20, y2: base - 13 }));
      picture.append(
        svg(
          'text',
          { class: 'label tick', x: x(tick), y: base, 'text-anchor': anchor },
          tickSeconds(Number(tick.toFixed(3))),
        ),
      );
    }
    frame.replaceChildren(picture);
    this.#explain(placed);
  }

  #bar(
    operation: Operation,
    y: number,
    x: (ms: number) => number,
    width: number,
    placed: readonly number[],
  ): SVGElement {
    const { id, from, until, text, node } = operation;
    const isBlocked = id === this.#counterexample.blocked;
    const left = x(from);
    const right = until === null ? width - 4 : Math.max(left + 6, x(until));
    const place = placed.indexOf(id);
    const kind = isBlocked ? 'blocked' : place >= 0 ? 'placed' : 'waiting';
    const group = svg('g', {
      class: `bar ${kind}${id === this.#selected ? ' selected' : ''}`,
      tabindex: 0,
      role: 'button',
    });
    const ends = until === null ? 'never answered' : `to ${seconds(until)}`;
    group.append(
      svg('title', {}, `op ${id}, ${text}, ${seconds(from)} ${ends}${node === null ? '' : `, ${node}`}`),
    );
    group.append(
      svg('rect', {
        x: left,
        y: y + 8,
        width: right - left,
        height: 20,
        rx: 3,
        ...(until === null && { 'stroke-dasharray': '4 3' }),
      }),
    );
    const mark = isBlocked ? '✗ ' : place >= 0 ? `${place + 1}. ` : '';
    group.append(
      svg(
        'text',
        { x: left + 5, y: y + 22 },
        `${mark}${short(text, Math.max(4, Math.floor((right - left) / 7)))}`,
      ),
    );
    const select = (): void => {
      this.#selected = id;
      logs(operation);
      this.#draw();
    };
    group.addEventListener('click', select);
    group.addEventListener('keydown', (event) => {
      if ((event as KeyboardEvent).key === 'Enter') select();
    });
    return group;
  }

  #explain(placed: readonly number[]): void {
    const step = this.#steps[this.#step];
    const { operations } = this.#counterexample;
    const textOf = (id: number): string => `op ${id}: ${operations.find((one) => one.id === id)?.text ?? ''}`;
    at('place').textContent = `${placed.length} of ${operations.length} in order`;
    (at('earlier') as HTMLButtonElement).disabled = this.#step === 0;
    (at('later') as HTMLButtonElement).disabled = this.#step >= this.#steps.length - 1;
    if (step === undefined) return;
    const last = step.operation === undefined ? 'Before any operation' : `After ${textOf(step.operation)}`;
    at('state').replaceChildren(`${last}, the state is `, element('code', {}, step.state));
    at('remaining').replaceChildren(
      ...step.remaining.map(({ operation, why, possible }) =>
        element(
          'li',
          { class: possible ? 'possible' : 'impossible' },
          element('code', {}, textOf(operation)),
          ` ${why}`,
        ),
      ),
    );
  }
}

/** Shows the log of the operation's node during the operation, or without an operation the logs of all nodes. */
function logs(operation: Operation | undefined): void {
  const margin = 50;
  const nodes = Object.entries(data.logs).filter(
    ([node]) => operation?.node == null || node === operation.node,
  );
  const [from, until] =
    operation === undefined
      ? [-Infinity, Infinity]
      : [operation.from - margin, (operation.until ?? Infinity) + margin];
  const title = operation === undefined ? 'around the violation' : `during op ${operation.id}`;
  const sections = nodes.flatMap(([node, lines]) => {
    const shown = lines.filter(({ time }) => time >= from && time <= until);
    if (shown.length === 0) return [];
    const text = shown.map((line) => `${seconds(line.time).padStart(10)}  ${line.text}`).join('\n');
    const summary = element(
      'summary',
      {},
      `${node} ${title}: ${shown.length} line${shown.length === 1 ? '' : 's'}`,
    );
    return [
      element('details', operation === undefined ? {} : { open: '' }, summary, element('pre', {}, text)),
    ];
  });
  // The page has no log section if no node logged anything.
  document
    .getElementById('logs')
    ?.replaceChildren(...(sections.length > 0 ? sections : [`No log lines ${title}.`]));
}

if (data.counterexample !== null) new Timeline(data.counterexample).show();
if (data.history !== null) new HistoryView(data.history).show();
charts();
logs(undefined);
for (const button of document.querySelectorAll<HTMLButtonElement>('button[data-copy]')) {
  button.addEventListener('click', () => {
    void navigator.clipboard
      ?.writeText(button.dataset['copy'] ?? '')
      .then(() => (button.textContent = 'copied'));
  });
}
