/** A zoomable timeline of the history around a violation, with a row per process. It opens on the proof. */
import {
  axisLabels,
  drawOperationBar,
  describeOperation,
  gridLines,
  LABEL_WIDTH,
  markSelected,
  processLabels,
  removeCoveredLabels,
  ROW_HEIGHT,
  scrollToFailing,
  operationToSelection,
} from './bars.ts';
import type { HistoryExcerpt, HistoryOperation, Interval, RunData } from './data.ts';
import { queryAll, byId, element, truncateToWidth, bindKeyActions, onResize, svgElement } from './dom.ts';
import { faultBand, drawFaultShading, type TimeAxis } from './fault-band.ts';
import type { SelectionListener } from './log-view.ts';
import { onDrag, Viewport } from './viewport.ts';
import { ticks, formatTickSeconds } from './ticks.ts';

/** The number of operations that are visible at first on each side of a violation that names only one. */
const VISIBLE_NEIGHBOURS = 8;
/** An operation of the violation is at least this wide, in px. */
const MIN_INVOLVED_WIDTH = 10;

export class HistoryView {
  readonly #run: RunData;
  readonly #excerpt: HistoryExcerpt;
  readonly #onSelect: SelectionListener;
  readonly #frame = byId('operations');
  readonly #keyFilter = byId<HTMLInputElement>('history-key') as HTMLInputElement | null;
  readonly #allOperations: readonly HistoryOperation[];
  readonly #focus: HistoryOperation;
  readonly #viewport: Viewport;
  #selectedOperation: number | undefined;

  constructor(run: RunData, excerpt: HistoryExcerpt, onSelect: SelectionListener) {
    this.#run = run;
    this.#excerpt = excerpt;
    this.#onSelect = onSelect;
    const distinct = new Map(
      [...excerpt.operations, ...excerpt.involved].map((operation) => [operation.id, operation]),
    );
    this.#allOperations = [...distinct.values()].sort((a, b) => a.id - b.id);
    this.#focus = distinct.get(excerpt.focus)!;
    this.#viewport = new Viewport(intervalOf(this.#allOperations), excerpt.hasTimes ? 0.01 : 4, () =>
      this.#draw(),
    );
  }

  show(): void {
    const viewport = this.#viewport;
    const readout = byId('operations-readout');
    const hint = readout.textContent;
    const actions: { readonly [key: string]: () => void } = {
      '+': () => viewport.zoom(1 / 2, this.#anchor),
      '-': () => viewport.zoom(2, this.#anchor),
      ArrowLeft: () => viewport.pan(-1 / 4),
      ArrowRight: () => viewport.pan(1 / 4),
      Home: () => {
        this.#selectedOperation = undefined;
        readout.textContent = hint;
        this.#onSelect(undefined);
        this.#showProof();
      },
    };
    bindKeyActions(this.#frame, actions);
    for (const button of queryAll('[data-history]'))
      button.addEventListener('click', actions[button.dataset['history']!]!);
    for (const button of queryAll('[data-operation]')) {
      const operation = this.#allOperations.find(({ id }) => id === Number(button.dataset['operation']))!;
      button.addEventListener('click', () => this.#selectOperation(operation));
    }
    const onWheel = (event: WheelEvent): void => {
      if (!event.ctrlKey) return;
      event.preventDefault();
      const x = event.clientX - this.#frame.getBoundingClientRect().left - LABEL_WIDTH;
      viewport.zoom(event.deltaY < 0 ? 1 / 1.3 : 1.3, x / this.#plotWidth);
    };
    this.#frame.addEventListener('wheel', onWheel, { passive: false });
    onDrag(this.#frame, (pixels) => viewport.pan(-pixels / this.#plotWidth));
    this.#keyFilter?.addEventListener('change', () => this.#draw());
    onResize(this.#frame, () => this.#draw());
    this.#showProof();
  }

  #showProof(): void {
    this.#viewport.fit(this.#proofSpan());
    scrollToFailing(this.#frame);
  }

  /** A zoom keeps the selected operation in place, or else the failing one, if it is in view. */
  get #anchor(): number {
    const { from, until } = this.#viewport;
    const kept = this.#allOperations.find(({ id }) => id === this.#selectedOperation) ?? this.#focus;
    const isInView = kept.from <= until && (kept.until ?? until) >= from;
    return isInView ? Math.max(0, (kept.from - from) / (until - from)) : 1 / 2;
  }

  get #operations(): readonly HistoryOperation[] {
    return this.#keyFilter?.checked
      ? this.#allOperations.filter(({ key }) => key === this.#focus.key)
      : this.#allOperations;
  }

  get #plotWidth(): number {
    return Math.max(160, this.#frame.clientWidth - LABEL_WIDTH);
  }

  #proofSpan(): Interval {
    const { hasTimes, involved } = this.#excerpt;
    const proof =
      this.#run.counterexample?.operations.map((one) =>
        hasTimes ? one : { from: one.id, until: one.end },
      ) ?? involved;

    // Only the operations of a long final wait complete after the series. They show the damage, but the faults explain it.
    const isLate = ({ until }: Pick<HistoryOperation, 'until'>): boolean =>
      hasTimes && (until ?? 0) > this.#run.series.end + 1;
    const early = [...proof.filter((operation) => !isLate(operation)), ...this.#run.faults];
    if ([this.#focus, ...proof].some(isLate) && early.length > 0) return intervalOf(early);

    if (proof.length > 1) return intervalOf(proof);
    const operations = this.#operations;
    const index = operations.indexOf(this.#focus);
    const neighbors = operations.slice(
      Math.max(0, index - VISIBLE_NEIGHBOURS),
      index + VISIBLE_NEIGHBOURS + 1,
    );
    return intervalOf([this.#focus, ...neighbors.map(({ from }) => ({ from, until: from }))]);
  }

  #selectOperation(operation: HistoryOperation): void {
    const { from, until } = this.#viewport;
    if (operation.from > until || (operation.until ?? Infinity) < from)
      this.#viewport.pan((operation.from - from) / (until - from) - 1 / 2);
    markSelected(this.#frame, (this.#selectedOperation = operation.id));
    byId('operations-readout').textContent = describeOperation(operation, this.#excerpt.hasTimes);
    this.#onSelect(operationToSelection(operation));
  }

  #draw(): void {
    const { from, until } = this.#viewport;
    const { hasTimes } = this.#excerpt;
    const width = LABEL_WIDTH + this.#plotWidth;
    const x = (position: number): number =>
      LABEL_WIDTH + Math.max(0, Math.min(1, (position - from) / (until - from))) * (width - LABEL_WIDTH);
    const axis = { from, until, x };
    const visible = this.#operations.filter(
      (operation) => (operation.until ?? until) >= from && operation.from <= until,
    );
    const involved = visible.filter(({ isInvolved }) => isInvolved);
    const others = visible.filter(({ isInvolved }) => !isInvolved);
    // The processes of the violation come first, so that the proof is visible without scrolling.
    const numbered = others.map(({ process }) => process).sort((a, b) => Number(a) - Number(b));
    const processes = [...new Set([...involved.map(({ process }) => process), ...numbered])];
    const height = Math.max(2, processes.length) * ROW_HEIGHT + 4;
    const faults = hasTimes ? this.#run.faults : [];
    const shownTicks = ticks(from, until, Math.max(3, this.#plotWidth / 100))
      .filter((tick) => tick >= 0 && (hasTimes || Number.isInteger(tick)))
      .map((tick) => ({ x: x(tick), text: hasTimes ? formatTickSeconds(tick) : `op ${tick}` }));
    const picture = svgElement(
      'svg',
      { class: 'rows', width, height, 'aria-label': 'History around the violation' },
      drawFaultShading(faults, axis, height),
      ...gridLines(shownTicks, height),
      ...this.#drawOmissions(axis, height),
      ...processLabels(processes),
      ...[...others, ...involved].map((operation) =>
        this.#drawBar(operation, processes.indexOf(operation.process), axis, involved),
      ),
    );
    removeCoveredLabels(picture);
    const header = element(
      'div',
      { class: 'axis' },
      axisLabels(shownTicks, width),
      faultBand(faults, axis, width),
    );
    this.#frame.replaceChildren(header, picture);
    markSelected(this.#frame, this.#selectedOperation);
  }

  /** Marks the periods for which the page has only the operations of the violation. */
  #drawOmissions({ from, until, x }: TimeAxis, height: number): SVGElement[] {
    const { complete } = this.#excerpt;
    const periods = [
      [x(from), x(complete.from ?? from)],
      [x(complete.until ?? until), x(until)],
    ] as const;
    return periods.flatMap(([left, right]) => {
      if (right <= left) return [];
      const text = truncateToWidth('other operations omitted', right - left - 12);
      return svgElement(
        'g',
        { class: 'omitted' },
        svgElement('rect', { x: left, width: right - left, height }),
        svgElement('text', { class: 'label', x: left + 6, y: height - 12 }, text),
      );
    });
  }

  #drawBar(
    operation: HistoryOperation,
    row: number,
    axis: TimeAxis,
    involvedOperations: readonly HistoryOperation[],
  ): SVGElement {
    const { id, process, outcome, isInvolved } = operation;
    const isBlocked = isInvolved && id === (this.#run.counterexample?.blocked ?? this.#excerpt.focus);
    const left = axis.x(operation.from);
    const right = Math.max(left + (isInvolved ? MIN_INVOLVED_WIDTH : 2), axis.x(operation.until ?? Infinity));
    const siblings = involvedOperations.filter((other) => other.process === process);
    const previous = siblings.findLast((other) => other.id < id);
    const next = siblings.find((other) => other.id > id);
    // Two operations of one process share the space between them.
    const room = [
      previous ? (axis.x(previous.until ?? previous.from) + left) / 2 : LABEL_WIDTH,
      next ? (right + axis.x(next.from)) / 2 : axis.x(Infinity),
    ] as const;
    return drawOperationBar(operation, {
      left,
      right,
      row,
      classes: `outcome-${outcome}${isInvolved ? ' involved' : ''}${isBlocked ? ' blocked' : ''}`,
      ...(isInvolved && { freeRange: room }),
      ...(isBlocked && { uncutRange: [LABEL_WIDTH, axis.x(Infinity)] as const }),
      details: describeOperation(operation, this.#excerpt.hasTimes),
      onSelect: () => this.#selectOperation(operation),
    });
  }
}

function intervalOf(operations: readonly Pick<HistoryOperation, 'from' | 'until'>[]): Interval {
  const times = operations.flatMap(({ from, until }) => [from, until ?? from]);
  return { from: Math.min(...times), until: Math.max(...times) };
}
