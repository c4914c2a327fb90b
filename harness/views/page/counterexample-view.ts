/** The timeline of a counterexample, with a row per process and controls to step through its orders. */
import {
  axisLabels,
  describeOperation,
  gridLines,
  LABEL_WIDTH,
  markSelected,
  processLabels,
  scrollToFailing,
  selectableBar,
  operationToSelection,
  type AxisTick,
} from './bars.ts';
import type { Counterexample, FaultWindow, Operation, OrderStep } from './data.ts';
import { byId, element, bindKeyActions, CHAR_WIDTH, onResize, svgElement, truncateToWidth } from './dom.ts';
import { faultBand, drawFaultShading, type TimeAxis } from './fault-band.ts';
import type { SelectionListener } from './log-view.ts';
import { onDrag } from './viewport.ts';
import { ticks, formatTickSeconds } from './ticks.ts';

const MAX_ZOOM = 40;
/** The least width in px for each invocation or completion. A wider counterexample scrolls. */
const MIN_EVENT_WIDTH = 36;
const TICK_WIDTH = 100;
/** A row has each label above its bar, and both start at the same x. So a label cannot be taken for a neighbor's. */
const ROW_HEIGHT = 34;
const BAR_HEIGHT = 11;
const LEFT_MARGIN = LABEL_WIDTH + 32;
const MIN_RIGHT_MARGIN = 48;

interface EventAxis extends TimeAxis {
  readonly isToScale: boolean;
  /** Takes the index of an invocation or a completion. */
  readonly xOfEvent: (index: number) => number;
}

const FAILING_PREFIX = '✗ ';

function labelOf({ node, text }: Operation, prefix: string): string {
  return `${prefix}${node === null ? '' : `${node}: `}${text}`;
}

export class CounterexampleView {
  readonly #counterexample: Counterexample;
  readonly #faults: readonly FaultWindow[];
  readonly #onSelect: SelectionListener;
  readonly #frame = byId('timeline');
  readonly #readout = byId('timeline-readout');
  readonly #hint = this.#readout.textContent;
  readonly #toScaleCheckbox = byId<HTMLInputElement>('to-scale');
  readonly #orderSelect = byId<HTMLSelectElement>('orders');
  /** The invocations and completions, in the order of the history. */
  readonly #events: readonly { readonly index: number; readonly time: number }[];
  readonly #hasTimes: boolean;
  #zoom = 1;
  #step: number;
  #selectedOperation: number | undefined;

  constructor(counterexample: Counterexample, faults: readonly FaultWindow[], onSelect: SelectionListener) {
    this.#counterexample = counterexample;
    this.#faults = faults;
    this.#onSelect = onSelect;
    this.#events = counterexample.operations
      .flatMap(({ id, end, from, until }) => [
        { index: id, time: from },
        ...(until === null || end === null ? [] : [{ index: end, time: until }]),
      ])
      .sort((a, b) => a.index - b.index);
    this.#hasTimes = this.#events.some(({ time }) => time > 0);
    this.#step = this.#steps.length - 1;
  }

  show(): void {
    const actions = {
      ArrowLeft: () => this.#goTo(this.#step - 1),
      ArrowRight: () => this.#goTo(this.#step + 1),
      '+': () => this.#zoomBy(1.5),
      '-': () => this.#zoomBy(1 / 1.5),
      Home: () => {
        this.#onSelect(undefined);
        this.#reset();
      },
    };
    bindKeyActions(this.#frame, actions);
    byId('earlier').addEventListener('click', actions.ArrowLeft);
    byId('later').addEventListener('click', actions.ArrowRight);
    byId('zoom-in').addEventListener('click', actions['+']);
    byId('zoom-out').addEventListener('click', actions['-']);
    byId('timeline-reset').addEventListener('click', actions.Home);
    this.#toScaleCheckbox.parentElement!.hidden = this.#events[0]?.time === this.#events.at(-1)?.time;
    this.#toScaleCheckbox.addEventListener('change', () => this.#draw());
    this.#orderSelect.addEventListener('change', () => this.#goTo(Infinity));
    const onWheel = (event: WheelEvent): void => {
      if (!event.ctrlKey) return;
      event.preventDefault();
      this.#zoomBy(event.deltaY < 0 ? 1.2 : 1 / 1.2);
    };
    this.#frame.addEventListener('wheel', onWheel, { passive: false });
    onDrag(this.#frame, (pixels) => this.#frame.scrollBy(-pixels, 0));
    onResize(this.#frame, () => this.#draw());
    this.#reset();
  }

  #reset(): void {
    this.#zoom = 1;
    this.#selectedOperation = undefined;
    this.#readout.textContent = this.#hint;
    this.#goTo(Infinity);
    scrollToFailing(this.#frame);
  }

  get #steps(): readonly OrderStep[] {
    return this.#counterexample.orders[Number(this.#orderSelect.value)]?.steps ?? [];
  }

  #goTo(step: number): void {
    this.#step = Math.max(0, Math.min(this.#steps.length - 1, step));
    this.#draw();
  }

  /** The selected operation stays in place, or else the failing one. */
  #zoomBy(factor: number): void {
    const kept = this.#selectedOperation ?? this.#counterexample.blocked;
    const left = (): number =>
      this.#frame.querySelector(`[data-id="${kept}"] .body`)?.getBoundingClientRect().left ?? 0;
    const before = left();
    this.#zoom = Math.max(1, Math.min(MAX_ZOOM, this.#zoom * factor));
    this.#draw();
    this.#frame.scrollBy(left() - before, 0);
  }

  /** Unless the axis is to scale, events are evenly spaced in their order, which a clock may not show. */
  #timeAxis(length: number): EventAxis {
    const events = this.#events;
    const from = events[0]!.time;
    const until = events.at(-1)!.time;
    const isToScale = this.#toScaleCheckbox.checked && from < until;
    const atRank = (rank: number): number => LEFT_MARGIN + (rank / Math.max(1, events.length - 1)) * length;
    const x = (ms: number): number => {
      if (isToScale) return LEFT_MARGIN + ((ms - from) / (until - from)) * length;
      const next = events.findIndex(({ time }) => time >= ms);
      if (next <= 0) return atRank(next === 0 ? 0 : events.length - 1);
      return atRank(next - (events[next]!.time - ms) / (events[next]!.time - events[next - 1]!.time));
    };
    const xOfEvent = (index: number): number => {
      const rank = events.findIndex((event) => event.index === index);
      return isToScale ? x(events[rank]!.time) : atRank(rank);
    };
    return { from, until, x, xOfEvent, isToScale };
  }

  #axisTicks({ from, until, x, xOfEvent, isToScale }: EventAxis, width: number): readonly AxisTick[] {
    const textOf = (time: number): string => formatTickSeconds(Number(time.toFixed(3)));
    const all = isToScale
      ? ticks(from, until, width / TICK_WIDTH).map((time) => ({ x: x(time), text: textOf(time) }))
      : this.#events.map(({ index, time }) => ({
          x: xOfEvent(index),
          text: this.#hasTimes ? textOf(time) : `op ${index}`,
        }));
    const shownTicks: AxisTick[] = [];
    for (const tick of all)
      if (tick.x >= (shownTicks.at(-1)?.x ?? -Infinity) + 0.8 * TICK_WIDTH) shownTicks.push(tick);
    return shownTicks;
  }

  /** Shortens the axis until the failing operation's label fits into the frame. If that is not enough, the picture scrolls. */
  #layout(): { readonly axis: EventAxis; readonly width: number } {
    const room = this.#frame.clientWidth - LEFT_MARGIN;
    const failing = this.#failingLabelExtent(this.#timeAxis(1));
    const longest = Math.min(
      room - MIN_RIGHT_MARGIN,
      (room - failing.width) / Math.max(1e-6, failing.left - LEFT_MARGIN),
    );
    const length = Math.max(MIN_EVENT_WIDTH * (this.#events.length - 1), Math.floor(longest)) * this.#zoom;
    const axis = this.#timeAxis(length);
    const label = this.#failingLabelExtent(axis);
    const end = Math.max(LEFT_MARGIN + length + MIN_RIGHT_MARGIN, label.left + label.width);
    return { axis, width: Math.max(this.#frame.clientWidth, Math.floor(end)) };
  }

  #failingLabelExtent({ xOfEvent }: EventAxis): { readonly left: number; readonly width: number } {
    const { operations, blocked } = this.#counterexample;
    const failing = operations.find(({ id }) => id === blocked);
    if (failing === undefined) return { left: LEFT_MARGIN, width: 0 };
    return { left: xOfEvent(failing.id), width: labelOf(failing, FAILING_PREFIX).length * CHAR_WIDTH + 8 };
  }

  /** Each process has a row. An operation gets another if it overlaps with the previous one, or fails and has no room for its label. */
  #rows({ xOfEvent }: EventAxis): readonly (readonly Operation[])[] {
    const { operations, blocked } = this.#counterexample;
    const collide = (first: Operation | undefined, second: Operation | undefined): boolean =>
      first !== undefined &&
      second !== undefined &&
      xOfEvent(first.id) + labelOf(first, '00. ').length * CHAR_WIDTH > xOfEvent(second.id);
    const rows: Operation[][] = [];
    for (const operation of operations) {
      const { process, id } = operation;
      const row = rows.find((one) => one[0]!.process === process && (one.at(-1)!.end ?? Infinity) < id);
      if (row === undefined) rows.push([operation]);
      else row.push(operation);
    }
    return rows.flatMap((row) => {
      const at = row.findIndex(({ id }) => id === blocked);
      const isCrowded = collide(row[at - 1], row[at]) || collide(row[at], row[at + 1]);
      return isCrowded ? [row.filter(({ id }) => id !== blocked), [row[at]!]] : [row];
    });
  }

  #draw(): void {
    const { axis, width } = this.#layout();
    const shownTicks = this.#axisTicks(axis, width);
    const rows = this.#rows(axis);
    const faults = this.#hasTimes ? this.#faults : [];
    const height = rows.length * ROW_HEIGHT + 4;
    const orderedIds = this.#steps.slice(1, this.#step + 1).map(({ operation }) => operation!);
    const picture = svgElement(
      'svg',
      { class: 'rows', width, height, 'aria-label': 'Operations of the counterexample' },
      drawFaultShading(faults, axis, height),
      ...gridLines(shownTicks, height),
      ...processLabels(
        rows.map(([first]) => first!.process),
        ROW_HEIGHT,
      ),
      ...rows.flatMap((row, index) =>
        row.map((operation, at) => this.#drawBar(operation, row[at + 1], index, axis, width, orderedIds)),
      ),
    );
    this.#frame.replaceChildren(axisLabels(shownTicks, width), faultBand(faults, axis, width), picture);
    markSelected(this.#frame, this.#selectedOperation);
    this.#explainStep(orderedIds.length);
  }

  #drawBar(
    operation: Operation,
    next: Operation | undefined,
    row: number,
    axis: EventAxis,
    width: number,
    orderedIds: readonly number[],
  ): SVGElement {
    const { id, end, until } = operation;
    const { blocked } = this.#counterexample;
    const place = orderedIds.indexOf(id);
    const kind = id === blocked ? 'blocked' : place >= 0 ? 'placed' : 'waiting';
    const left = axis.xOfEvent(id);
    const right = until === null || end === null ? width - 4 : Math.max(left + 6, axis.xOfEvent(end));
    const label = labelOf(operation, id === blocked ? FAILING_PREFIX : place >= 0 ? `${place + 1}. ` : '');
    const room = (next === undefined ? width : axis.xOfEvent(next.id)) - left - 6;
    const bottom = (row + 1) * ROW_HEIGHT - 2;
    return selectableBar(
      {
        id,
        classes: until === null ? `${kind} outcome-info` : kind,
        isFocusable: true,
        details: describeOperation(operation, this.#hasTimes),
        onSelect: () => {
          markSelected(this.#frame, (this.#selectedOperation = id));
          this.#readout.textContent = describeOperation(operation, this.#hasTimes);
          this.#onSelect(operationToSelection(operation));
        },
      },
      svgElement('rect', {
        class: 'body',
        x: left,
        y: bottom - BAR_HEIGHT,
        width: right - left,
        height: BAR_HEIGHT,
        rx: 3,
      }),
      svgElement(
        'text',
        { x: left, y: bottom - BAR_HEIGHT - 5 },
        id === blocked ? label : truncateToWidth(label, room),
      ),
    );
  }

  #explainStep(orderedCount: number): void {
    const step = this.#steps[this.#step];
    if (step === undefined) return;
    const { operations } = this.#counterexample;
    const textOf = (id: number): string => `op ${id}: ${operations.find((one) => one.id === id)?.text ?? ''}`;
    byId('place').textContent = `${orderedCount} of ${operations.length} in order`;
    byId<HTMLButtonElement>('earlier').disabled = this.#step === 0;
    byId<HTMLButtonElement>('later').disabled = this.#step >= this.#steps.length - 1;
    const last = step.operation === undefined ? 'Before any operation' : `After ${textOf(step.operation)}`;
    byId('state').replaceChildren(`${last}, the state is `, element('code', {}, step.state));
    byId('remaining').replaceChildren(
      ...step.remaining.map(({ operation, why, possible }) =>
        element(
          'li',
          { class: possible ? 'possible' : 'soft' },
          element('code', {}, textOf(operation)),
          ` ${why}`,
        ),
      ),
    );
  }
}
