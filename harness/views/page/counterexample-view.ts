/** The timeline of a counterexample, with a row per process and controls to step through its orders. */
import {
  axisLabels,
  drawOperationBar,
  describeOperation,
  gridLines,
  LABEL_WIDTH,
  markSelected,
  processLabels,
  ROW_HEIGHT,
  operationToSelection,
  type AxisTick,
} from './bars.ts';
import type { Counterexample, FaultWindow, Operation, OrderStep } from './data.ts';
import { byId, element, bindKeyActions, onResize, svgElement } from './dom.ts';
import { faultBand, drawFaultShading, type TimeAxis } from './fault-band.ts';
import type { SelectionListener } from './log-view.ts';
import { ticks, formatTickSeconds } from './ticks.ts';

const MAX_ZOOM = 40;
/** The least width in px for each invocation or completion. A wider counterexample scrolls. */
const MIN_EVENT_WIDTH = 36;
const TICK_WIDTH = 100;

export class CounterexampleView {
  readonly #counterexample: Counterexample;
  readonly #faults: readonly FaultWindow[];
  readonly #onSelect: SelectionListener;
  readonly #frame = byId('timeline');
  readonly #toScaleCheckbox = byId<HTMLInputElement>('to-scale');
  readonly #orderSelect = byId<HTMLSelectElement>('orders');
  /** The distinct times of the invocations and completions, in order. */
  readonly #eventTimes: readonly number[];
  #zoom = 1;
  #step: number;
  #selectedOperation: number | undefined;

  constructor(counterexample: Counterexample, faults: readonly FaultWindow[], onSelect: SelectionListener) {
    this.#counterexample = counterexample;
    this.#faults = faults;
    this.#onSelect = onSelect;
    const times = counterexample.operations.flatMap(({ from, until }) => [from, until ?? from]);
    this.#eventTimes = [...new Set(times)].sort((a, b) => a - b);
    this.#step = this.#steps.length - 1;
  }

  show(): void {
    const actions = {
      ArrowLeft: () => this.#goTo(this.#step - 1),
      ArrowRight: () => this.#goTo(this.#step + 1),
      '+': () => this.#zoomBy(1.5),
      '-': () => this.#zoomBy(1 / 1.5),
    };
    bindKeyActions(this.#frame, actions);
    byId('earlier').addEventListener('click', actions.ArrowLeft);
    byId('later').addEventListener('click', actions.ArrowRight);
    byId('zoom-in').addEventListener('click', actions['+']);
    byId('zoom-out').addEventListener('click', actions['-']);
    this.#toScaleCheckbox.addEventListener('change', () => this.#draw());
    this.#orderSelect.addEventListener('change', () => this.#goTo(Infinity));
    const onWheel = (event: WheelEvent): void => {
      if (!event.ctrlKey) return;
      event.preventDefault();
      this.#zoomBy(event.deltaY < 0 ? 1.2 : 1 / 1.2);
    };
    this.#frame.addEventListener('wheel', onWheel, { passive: false });
    onResize(this.#frame, () => this.#draw());
    this.#draw();
  }

  get #steps(): readonly OrderStep[] {
    return this.#counterexample.orders[Number(this.#orderSelect.value)]?.steps ?? [];
  }

  #goTo(step: number): void {
    this.#step = Math.max(0, Math.min(this.#steps.length - 1, step));
    this.#draw();
  }

  #zoomBy(factor: number): void {
    this.#zoom = Math.max(1, Math.min(MAX_ZOOM, this.#zoom * factor));
    this.#draw();
  }

  /** Unless the axis is to scale, events are evenly spaced, which separates operations that are microseconds apart. */
  #timeAxis(width: number): TimeAxis {
    const times = this.#eventTimes;
    const from = times[0]!;
    const until = times.at(-1)!;
    const fraction = (ms: number): number => {
      if (this.#toScaleCheckbox.checked || from === until) return (ms - from) / Math.max(1e-6, until - from);
      const next = Math.max(
        1,
        times.findIndex((time) => time >= ms),
      );
      return (next - (times[next]! - ms) / (times[next]! - times[next - 1]!)) / (times.length - 1);
    };
    return { from, until, x: (ms) => LABEL_WIDTH + 32 + fraction(ms) * (width - LABEL_WIDTH - 80) };
  }

  #axisTicks({ from, until, x }: TimeAxis, width: number): readonly AxisTick[] {
    const shownTicks: AxisTick[] = [];
    for (const time of this.#toScaleCheckbox.checked
      ? ticks(from, until, width / TICK_WIDTH)
      : this.#eventTimes)
      if (x(time) >= (shownTicks.at(-1)?.x ?? -Infinity) + 0.8 * TICK_WIDTH)
        shownTicks.push({ x: x(time), text: formatTickSeconds(Number(time.toFixed(3))) });
    return shownTicks;
  }

  #draw(): void {
    const { operations } = this.#counterexample;
    const width =
      Math.max(LABEL_WIDTH + 80 + MIN_EVENT_WIDTH * (this.#eventTimes.length - 1), this.#frame.clientWidth) *
      this.#zoom;
    const axis = this.#timeAxis(width);
    const shownTicks = this.#axisTicks(axis, width);
    const processes = [...new Set(operations.map(({ process }) => process))];
    const height = processes.length * ROW_HEIGHT + 4;
    const orderedIds = this.#steps.slice(1, this.#step + 1).map(({ operation }) => operation!);
    const picture = svgElement(
      'svg',
      { class: 'rows', width, height, 'aria-label': 'Operations of the counterexample' },
      drawFaultShading(this.#faults, axis, height),
      ...gridLines(shownTicks, height),
      ...processLabels(processes),
      ...operations.map((operation) =>
        this.#drawBar(operation, processes.indexOf(operation.process), axis, width, orderedIds),
      ),
    );
    this.#frame.replaceChildren(axisLabels(shownTicks, width), faultBand(this.#faults, axis, width), picture);
    markSelected(this.#frame, this.#selectedOperation);
    this.#explainStep(orderedIds.length);
  }

  #drawBar(
    operation: Operation,
    row: number,
    { x }: TimeAxis,
    width: number,
    orderedIds: readonly number[],
  ): SVGElement {
    const { id, process, from, until } = operation;
    const { operations, blocked } = this.#counterexample;
    const siblings = operations.filter((other) => other.process === process);
    const index = siblings.indexOf(operation);
    const before = siblings[index - 1];
    const after = siblings[index + 1];
    const place = orderedIds.indexOf(id);
    const kind = id === blocked ? 'blocked' : place >= 0 ? 'placed' : 'waiting';
    return drawOperationBar(operation, {
      left: x(from),
      right: until === null ? width - 4 : Math.max(x(from) + 6, x(until)),
      row,
      classes: until === null ? `${kind} outcome-info` : kind,
      prefix: id === blocked ? '✗ ' : place >= 0 ? `${place + 1}. ` : '',
      freeRange: [before ? x(from) : LABEL_WIDTH, after ? x(after.from) : width],
      details: describeOperation(operation),
      onSelect: () => {
        markSelected(this.#frame, (this.#selectedOperation = id));
        this.#onSelect(operationToSelection(operation));
      },
    });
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
