/**
 * The inspector pane that steps through an attempt to linearize a counterexample. Each step shows the object's state,
 * the other reachable states, and why each remaining operation can or cannot come next.
 */
import { tagsAsText } from '../../../../../history/notation.ts';
import { plural } from '../../../../../platform/text/text.ts';
import type { Counterexample, LinearizationOrder, OrderStep } from '../../../page/data.ts';
import type { KeyHint } from '../../key-bar.ts';
import type { KeyName } from '../../keys.ts';
import { fitToWidth, line, span, wrapText, type Line } from '../../spans.ts';
import type { Pane, Size, PaneHost } from './pane.ts';
import { logsPane } from './logs-pane.ts';
import type { Run } from '../run.ts';
import {
  faultRows,
  computeLayout,
  progressAtStep,
  scaleLine,
  timelineLines,
  TIMELINE_LABEL_WIDTH,
} from '../timeline.ts';

/** Below this many columns, the header omits secondary details. */
const MIN_DETAIL_COLUMNS = 80;

export class CounterexamplePane implements Pane {
  readonly #run: Run;
  readonly #host: PaneHost;
  readonly #jumpToOp: (index: number) => void;
  #counterexamples: readonly Counterexample[] | undefined;
  #problem: string | undefined;
  #currentIndex = 0;
  #orderIndex = 0;
  #step = 0;
  /** The scroll offset, which applies first to the process rows and then to the remaining operations. */
  #scrollOffset = 0;

  /** `jump` is a callback that selects an op in the list of all ops. */
  constructor(run: Run, host: PaneHost, jump: (index: number) => void) {
    this.#run = run;
    this.#host = host;
    this.#jumpToOp = jump;
    this.#load();
  }

  /** Loads the counterexamples and selects the last step. */
  #load(): void {
    const run = this.#run;
    const host = this.#host;
    run.counterexamples().then(
      (all) => {
        this.#counterexamples = all;
        this.#step = this.#steps.length - 1;
        host.changed();
      },
      (error: unknown) => {
        this.#problem = error instanceof Error ? error.message : String(error);
        host.changed();
      },
    );
  }

  frame(size: Size): readonly Line[] {
    const counterexample = this.#currentCounterexample;
    return counterexample === undefined
      ? this.#emptyStateLines(size.columns)
      : this.#draw(counterexample, size);
  }

  key(name: KeyName): boolean {
    const counterexample = this.#currentCounterexample;
    if (counterexample === undefined) return this.#scroll(name);
    const last = this.#steps.length - 1;
    switch (name) {
      case 'left':
        return this.#goToStep(this.#step - 1);
      case 'right':
        return this.#goToStep(this.#step + 1);
      case 'home':
        return this.#goToStep(0);
      case 'end':
        return this.#goToStep(last);
      case 'up':
        this.#scrollOffset = Math.max(0, this.#scrollOffset - 1);
        return true;
      case 'down':
        this.#scrollOffset++;
        return true;
      case 'o':
        this.#orderIndex = (this.#orderIndex + 1) % Math.max(1, counterexample.orders.length);
        return this.#goToStep(this.#steps.length - 1);
      case 'n':
        this.#currentIndex = (this.#currentIndex + 1) % this.#counterexamples!.length;
        this.#orderIndex = 0;
        this.#scrollOffset = 0;
        return this.#goToStep(this.#steps.length - 1);
      case 'v':
        this.#jumpToOp(counterexample.blocked);
        return true;
      case 'return':
        this.#jumpToOp(this.#steps[this.#step]?.operation ?? counterexample.blocked);
        return true;
      case 'l': {
        const { from, until } = counterexampleTimeRange(counterexample);
        this.#host.open(logsPane(this.#run, from * 1e6, until * 1e6));
        return true;
      }
      default:
        return false;
    }
  }

  /** Scrolls the details of a violation that has no counterexample. */
  #scroll(name: KeyName): boolean {
    const delta = { up: -1, down: 1, pageup: -10, pagedown: 10, home: -Infinity }[name];
    if (delta === undefined) return false;
    this.#scrollOffset = Math.max(0, this.#scrollOffset + delta);
    return true;
  }

  hints(): readonly KeyHint[] {
    const counterexample = this.#currentCounterexample;
    if (counterexample === undefined) return [{ key: '↑↓', description: 'scroll' }];
    return [
      { key: '←→', description: 'step' },
      { key: 'Home/End', description: 'first, last' },
      ...(counterexample.orders.length > 1 ? [{ key: 'o', description: 'another order' }] : []),
      ...((this.#counterexamples?.length ?? 0) > 1
        ? [{ key: 'n', description: counterexample.proof ? 'next proof' : 'next key' }]
        : []),
      { key: 'Enter', description: 'go to op' },
      { key: 'l', description: 'node logs' },
    ];
  }

  get #currentCounterexample(): Counterexample | undefined {
    return this.#counterexamples?.[this.#currentIndex];
  }

  get #steps(): LinearizationOrder['steps'] {
    return this.#currentCounterexample?.orders[this.#orderIndex]?.steps ?? [];
  }

  #goToStep(step: number): true {
    this.#step = Math.max(0, Math.min(this.#steps.length - 1, step));
    return true;
  }

  #emptyStateLines(width: number): readonly Line[] {
    if (this.#problem !== undefined) return wrapText(this.#problem, width, 'bad');
    if (this.#counterexamples === undefined) return [line('  reading …', 'dim')];
    const { findings } = this.#run;
    if (findings === undefined)
      return [line('  Not checked yet: press J to check it, as faultline check does.')];
    const broken = findings.checks.find((check) => check.verdict === 'invalid');
    if (broken === undefined) return [line('  There is no violation in this run.', 'dim')];
    const details = JSON.stringify(broken.details ?? null, tagsAsText, 2).split('\n');
    this.#scrollOffset = Math.min(this.#scrollOffset, details.length - 1);
    return [
      ...wrapText(`${broken.checker}: ${broken.summary}`, width, 'bad'),
      [],
      line('This check has no operation order to step through. Its details:', 'dim'),
      ...details.slice(this.#scrollOffset, this.#scrollOffset + 500).map((one) => line(one)),
    ];
  }

  #draw(shownCounterexample: Counterexample, { columns, rows }: Size): readonly Line[] {
    const { orders, blocked } = shownCounterexample;
    const order = orders[this.#orderIndex];
    const step = order?.steps[this.#step];
    const progress =
      order === undefined
        ? { statuses: new Map(), currentOperation: undefined }
        : progressAtStep(order, this.#step);
    const layout = computeLayout(shownCounterexample, columns - TIMELINE_LABEL_WIDTH);
    // On the last step, where the pane opens, focus on the failing operation instead of the last one linearized.
    const focusId = this.#step >= this.#steps.length - 1 ? blocked : (progress.currentOperation ?? blocked);
    const focus = layout.placedOperations.find(({ operation }) => operation.id === focusId);
    const visible = columns - TIMELINE_LABEL_WIDTH;
    const from =
      layout.width <= visible || focus === undefined
        ? 0
        : Math.max(0, Math.min(layout.width - visible, focus.left - (visible >> 2)));
    const range = counterexampleTimeRange(shownCounterexample);
    const head = headerLines(shownCounterexample, orders, this.#orderIndex, columns);
    const faults = faultRows(layout, this.#run.windows, from, columns, range, 3);
    const detailLines = [
      [],
      ...(step === undefined
        ? explainMissingLinearization(shownCounterexample, columns)
        : stepLines(shownCounterexample, step, this.#step, this.#steps.length - 1, columns)),
    ];
    const processes = timelineLines(layout, blocked, progress, undefined, from, columns);
    const room = rows - head.length - faults.length - 1;
    // The timeline gets at least half of the height; the text below it can be scrolled.
    const height = Math.min(processes.length, Math.max(room - detailLines.length, Math.ceil(room / 2)));
    const left = Math.max(0, room - height);
    const hidden = Math.max(0, processes.length - height);
    const spare = Math.max(0, detailLines.length - left);
    this.#scrollOffset = Math.min(this.#scrollOffset, hidden + spare);
    const focusRow = layout.processes.indexOf(focus?.operation.process ?? '');
    const top = Math.max(
      0,
      Math.min(hidden, this.#scrollOffset > 0 ? this.#scrollOffset : focusRow - height + 1),
    );
    const skipped = Math.max(0, Math.min(spare, this.#scrollOffset - hidden));
    return [
      ...head,
      ...processes.slice(top, top + height),
      ...faults,
      scaleLine(range, columns),
      ...detailLines.slice(skipped, skipped + left),
    ];
  }
}

function headerLines(
  { key, operations, of, size: { operations: count, context }, minimal, blocked, proof }: Counterexample,
  orders: readonly LinearizationOrder[],
  nth: number,
  width: number,
): readonly Line[] {
  const keySuffix = key === '' ? '' : ` of key ${JSON.stringify(key)}`;
  const others = operations.filter(({ needed }) => !needed).map(({ id }) => `op ${id}`);
  const size =
    context.length > 0
      ? `; the proof needs ${count - context.length}`
      : `, ${minimal ? 'none can be left out' : 'possibly not minimal'}`;
  const before = others.length === 0 || width < MIN_DETAIL_COLUMNS ? '' : ` (context: ${others.join(', ')})`;
  const failing = operations.find(({ id }) => id === blocked);
  const positionSuffix = orders.length > 1 ? ` · order ${nth + 1} of ${orders.length}` : '';
  return [
    ...wrapText(
      `${count} of the ${plural(of, 'operation')}${keySuffix} are enough to show it${proof ? `: ${proof.kind}` : size}${before}${positionSuffix}`,
      width,
      'bold',
    ),
    // This line does not scroll, so the failing operation is named on a screen of any size.
    fitToWidth(line(`✗ op ${blocked}, process ${failing?.process}: ${failing?.text}`, 'bad'), width),
  ];
}

function stepLines(
  shownCounterexample: Counterexample,
  step: OrderStep,
  orderedCount: number,
  stepCount: number,
  width: number,
): readonly Line[] {
  const { operations, blocked } = shownCounterexample;
  const textOf = (id: number): string => {
    const operation = operations.find((one) => one.id === id);
    return operation === undefined ? `op ${id}` : `op ${id}, process ${operation.process}: ${operation.text}`;
  };
  const { states, more } = step.reachable;
  const others = states.filter((state) => state !== step.state);
  const reached =
    others.length === 0 && !more
      ? `no other order of ${plural(orderedCount, 'operation')} leads to anything else`
      : `other orders of ${plural(orderedCount, 'operation')} lead to ${others.join(' or ') || 'the same'}${more ? ', and more' : ''}`;
  const after = step.operation === undefined ? 'before any of them' : `after ${textOf(step.operation)}`;
  return [
    ...wrapText(`step ${orderedCount} of ${stepCount}, ${after}`, width, 'title'),
    ...wrapText(`state: ${step.state}${orderedCount === 0 ? '' : `; ${reached}`}`, width),
    ...(step.remaining.length === 0 ? [line('none is left')] : []),
    ...step.remaining.flatMap(({ operation, why, possible }) => {
      const sign = operation === blocked ? '✗' : possible ? '▸' : '×';
      const style = operation === blocked ? 'bad' : possible ? 'bold' : 'plain';
      return wrapText(`${textOf(operation)}: ${why}`, Math.max(10, width - 4)).map((part, row): Line => [
        span(row === 0 ? `  ${sign} ` : '    ', style),
        ...part.map(({ text }) => span(text, style)),
      ]);
    }),
  ];
}

/** Gives the proof in words, or says why there is nothing to step through: the counterexample starts late, or the model is unknown. */
function explainMissingLinearization(shownCounterexample: Counterexample, width: number): readonly Line[] {
  const { proof, start } = shownCounterexample;
  if (proof !== undefined) return proof.sentences.flatMap((sentence) => wrapText(sentence, width));

  const operation = shownCounterexample.operations.find(({ id }) => id === shownCounterexample.blocked);
  return wrapText(
    `No valid order allows op ${shownCounterexample.blocked}, process ${operation?.process}: ${operation?.text}. ${start ?? "Stepping is not available, because there are too many orders or the plan's model is unknown."}`,
    width,
  );
}

function counterexampleTimeRange({ operations, blocked }: Counterexample): {
  readonly from: number;
  readonly until: number;
} {
  const last = operations.find(({ id }) => id === blocked);
  return {
    from: operations.reduce((first, { from }) => Math.min(first, from), Infinity),
    until: operations.reduce((end, { from, until }) => Math.max(end, until ?? from), last?.until ?? 0),
  };
}
