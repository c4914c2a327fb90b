/** Renders ops as table rows. */
import { formatValue } from '../../../../history/notation.ts';
import { isClientOp, type Json, type Op, type OpType } from '../../../../history/op.ts';
import { cell, numberCell, span, type Line, type Span, type Style } from '../spans.ts';
import type { Row } from './history/rows.ts';
import { groupWindowsByLane, type FaultWindow } from './windows.ts';
import { ownTextOf } from '../../../plan/experiment-kind.ts';
import { findCounterpart } from './history/counterpart.ts';
import type { Run } from './run.ts';

/** Values are truncated to this length, which is more than any screen can show. */
const MAX_VALUE_LENGTH = 400;
/** The maximum number of fault columns in the gutter. */
const MAX_FAULT_COLUMNS = 4;

const TYPE_STYLE: { readonly [type in OpType]: Style } = {
  invoke: 'dim',
  ok: 'plain',
  fail: 'unsure',
  info: 'unsure',
};

export interface OpMarks {
  /** The indexes of the failing ops, and of all ops in their counterexamples. */
  readonly violations: ReadonlySet<number>;
  readonly involvedOps: ReadonlySet<number>;
  /** Set for a list of requests, whose ops have words of their own. They need the room of the process and the type. */
  readonly ownTextOf?: ((op: Op, at: number) => string | undefined) | undefined;
}

export function ownTextsOf({ isList, history }: Run): OpMarks['ownTextOf'] {
  if (!isList) return undefined;
  return (op, at) =>
    ownTextOf(op, isClientOp(op) && op.type !== 'invoke' ? findCounterpart(history, op, at) : op);
}

export class OpTable {
  readonly #marks: OpMarks;
  readonly #lanes: readonly (readonly [string, readonly FaultWindow[]])[];

  constructor(windows: readonly FaultWindow[], marks: OpMarks) {
    this.#marks = marks;
    this.#lanes = [...groupWindowsByLane(windows)].slice(0, MAX_FAULT_COLUMNS);
  }

  header(indexWidth: number): Line {
    const columns = this.#marks.ownTextOf ? '' : `${'process'.padStart(9)}  ${'type'.padEnd(6)}  `;
    return [
      span(
        `${' '.repeat(this.#lanes.length + 2)}${'op'.padStart(indexWidth)}  ${'time'.padStart(12)}  ${columns}what`,
        'dim',
      ),
    ];
  }

  line(row: Row, at: number, indexWidth: number, isChosen: boolean): Line {
    const mark = (isMarked: boolean, text: string): Span => span(isMarked ? text : ' ', 'bad');
    const pointer = span(isChosen ? '▶' : ' ', 'bold');
    if (row.kind === 'broken') {
      return [
        ...this.#faultGutter(undefined),
        pointer,
        mark(true, '!'),
        numberCell(String(at), indexWidth),
        span(`  invalid op: ${row.problem}: `, 'bad'),
        span(row.text.slice(0, MAX_VALUE_LENGTH)),
      ];
    }
    const { op } = row;
    const isViolation = this.#marks.violations.has(op.index);
    return [
      ...this.#faultGutter(op.time),
      pointer,
      isViolation ? mark(true, '✗') : mark(this.#marks.involvedOps.has(op.index), '•'),
      numberCell(String(op.index), indexWidth, isChosen ? 'bold' : 'plain'),
      span('  '),
      numberCell(momentText(op.time), 12, 'dim'),
      span('  '),
      ...this.#description(op, at, isChosen),
    ];
  }

  #description(op: Op, at: number, isChosen: boolean): readonly Span[] {
    const ownText = this.#marks.ownTextOf?.(op, at);
    if (ownText !== undefined)
      return [span(ownText, isChosen ? 'bold' : isClientOp(op) ? TYPE_STYLE[op.type] : 'title')];

    return [
      numberCell(String(op.process), 9),
      span('  '),
      cell(op.type, 6, TYPE_STYLE[op.type]),
      span('  '),
      ...operationSpans(op, isChosen),
    ];
  }

  /** Renders one column per nemesis entry, with the initial of the fault that is active at `time`. */
  #faultGutter(time: number | undefined): readonly Span[] {
    return this.#lanes.map(([, windows]) => {
      const on =
        time === undefined
          ? undefined
          : windows.find((window) => window.wasOn && window.from <= time && time <= window.until);
      return on === undefined ? span(' ') : span(on.name.slice(0, 1).toUpperCase(), 'fault');
    });
  }
}

/** Formats an op as `put k1 "9" · n3 · timeout`. */
function operationSpans(op: Op, isChosen: boolean): readonly Span[] {
  const { f, key, value, node, error } = op;
  const style: Style = isChosen ? 'bold' : 'plain';
  return [
    span(f, style),
    ...(key === undefined ? [] : [span(` ${key}`, style)]),
    ...(value === undefined ? [] : [span(` ${valueText(value)}`, style)]),
    ...(node === undefined ? [] : [span(` · ${node}`, 'dim')]),
    ...(error === undefined ? [] : [span(` · ${error.slice(0, MAX_VALUE_LENGTH)}`, 'unsure')]),
  ];
}

function valueText(value: Json): string {
  const text = formatValue(value);
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}

/** Formats ns as `1.529337 s`. Microsecond precision distinguishes neighboring ops. */
export function momentText(ns: number): string {
  return `${(ns / 1e9).toFixed(6)} s`;
}
