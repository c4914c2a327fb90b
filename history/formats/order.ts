/**
 * Orders the ops of a history by index if present, else by time, else by file position. Ops are emitted immediately
 * while their indices are consecutive, or while they have neither index nor time. From the first exception on, the rest
 * is buffered until the end.
 */
import type { Op, ProcessId } from '../op.ts';
import { HistoryFormatError } from '../malformed.ts';
import { ClientNumbering } from './clients.ts';
import { TimestampConverter, timeUnitOf, type Timestamp } from './moment.ts';
import type { UnindexedOp } from './op-maker.ts';
import { createOp } from './op-of.ts';
import type { ParserOptions } from './parser.ts';
import { byTime, isTooCoarse, SPLIT_CLIENTS, ticksOf, TieOrder } from './ties.ts';

interface Row {
  readonly op: UnindexedOp;
  readonly index: number | undefined;
  readonly time: Timestamp | undefined;
  readonly line: number;
}

interface PlacedRow {
  readonly row: Row;
  /** See `PlacedEvent`. */
  readonly needsOwnProcess: boolean;
}

type SorterOptions = Pick<
  ParserOptions,
  'file' | 'emit' | 'onNormalization' | 'tieRule' | 'onTies' | 'facts' | 'fields'
>;

const inSameProcess = (row: Row): PlacedRow => ({ row, needsOwnProcess: false });

export class OpSorter {
  readonly #options: SorterOptions;
  readonly #file: string;
  readonly #emit: (op: Op, line: number) => void;
  readonly #onNormalization: (change: string) => void;
  readonly #clients = new ClientNumbering();
  readonly #remainingRows: Row[] = [];
  #clock: TimestampConverter | undefined;
  #nextIndex = 0;
  #time = 0;
  /** The line of the first op, if that op has neither index nor time. All ops then keep their place in the file. */
  #unorderedLine: number | undefined;

  readonly #areIndicesWritten: boolean;

  /** `areIndicesWritten` is false if the parser counts the ops itself. */
  constructor(options: SorterOptions, areIndicesWritten = true) {
    this.#areIndicesWritten = areIndicesWritten;
    const { file, emit, onNormalization } = options;
    this.#options = options;
    this.#file = file;
    this.#emit = emit;
    this.#onNormalization = onNormalization;
  }

  /** Whether any op has been emitted. */
  get hasEmittedOps(): boolean {
    return this.#nextIndex > 0;
  }

  /** Emits an op in Faultline's own format if it is next in order. Returns whether the op was emitted. */
  tryEmit(op: Op, line: number): boolean {
    if (op.index !== this.#nextIndex || op.time < this.#time || this.#remainingRows.length > 0) return false;
    if (this.#unorderedLine !== undefined) return false;
    this.#clock ??= new TimestampConverter(op.time);
    if (!this.#clock.isIdentity || !this.#clients.tryKeepProcess(op)) return false;
    this.#options.facts.hasIndices = true;
    this.#nextIndex++;
    this.#time = op.time;
    this.#emit(op, line);
    return true;
  }

  push(op: UnindexedOp, index: number | undefined, time: Timestamp | undefined, line: number): void {
    const { facts } = this.#options;
    facts.hasIndices ||= index !== undefined && this.#areIndicesWritten;
    facts.hasTimes ||= time !== undefined;
    const isUnordered = index === undefined && time === undefined;
    if (isUnordered && !this.hasEmittedOps && this.#remainingRows.length === 0) this.#unorderedLine = line;
    const isNext = this.#unorderedLine === undefined ? index === this.#nextIndex : isUnordered;
    if (!isNext || this.#remainingRows.length > 0 || !this.#clients.tryKeepProcess(op))
      this.#remainingRows.push({ op, index, time, line });
    else this.#emitOp(op, index, time, line);
  }

  /** Emits the buffered ops. Throws `HistoryFormatError` if they cannot be ordered. */
  end(): void {
    const rows = this.#remainingRows;
    if (rows.length === 0) return;
    for (const { op } of rows) this.#clients.reserve(op.process);
    for (const { row, needsOwnProcess } of this.#sortRows(rows)) {
      const { op, index, time, line } = row;
      const process = this.#clients.assignProcessNumber(op, needsOwnProcess);
      if (typeof process === 'number' && process !== op.process)
        this.#options.facts.clients.set(process, op.process);
      const first = this.#clients.firstNumberOf(op.process);
      const client = op.type === 'invoke' && first !== process ? first : undefined;
      this.#emitOp(process === op.process ? op : { ...op, process, client }, index, time, line);
    }
    this.#clients.describeRenumbering().forEach(this.#onNormalization);
  }

  #sortRows(rows: readonly Row[]): Iterable<PlacedRow> {
    const indexed = rows.filter(({ index }) => index !== undefined);
    const first = this.#unorderedLine;
    if (first === undefined && indexed.length === rows.length)
      return this.#sortByIndex(indexed as readonly IndexedRow[]).map(inSameProcess);
    if (indexed.length > 0 || (first === undefined && this.hasEmittedOps)) {
      const line = first ?? rows.find(({ index }) => index === undefined)!.line;
      throw this.#formatError(line, 'expected an index on every op of this history, or on none');
    }
    const timed = rows.filter(({ time }) => time !== undefined) as readonly TimedRow[];
    if (first === undefined && timed.length === rows.length) return this.#sortByTime(timed);
    const reversalIndex = timed.findIndex(({ time }, at) => at > 0 && time < timed[at - 1]!.time);
    if (reversalIndex < 0) return rows.map(inSameProcess);
    throw this.#formatError(
      timed[reversalIndex]!.line,
      `time runs backwards here, to ${timed[reversalIndex]!.time}, and the ops cannot be sorted by it: some have none (line ${first ?? rows.find(({ time }) => time === undefined)!.line})`,
    );
  }

  #sortByIndex(rows: readonly IndexedRow[]): readonly Row[] {
    const isSorted = rows.every(({ index }, at) => at === 0 || index > rows[at - 1]!.index);
    if (!isSorted) this.#onNormalization('lines were sorted by their index');
    const sorted = isSorted ? rows : [...rows].sort((a, b) => a.index - b.index);
    for (const [at, { index, line }] of sorted.entries()) {
      if (index >= this.#nextIndex && (at === 0 || index !== sorted[at - 1]!.index)) continue;
      throw this.#formatError(
        line,
        `expected each index once, but ${index} is repeated; if this file joins the histories of several clients, remove the indices to order them by time`,
      );
    }
    return sorted;
  }

  *#sortByTime(rows: readonly TimedRow[]): Generator<PlacedRow> {
    const { tieRule = 'lines', onTies, onNormalization } = this.#options;
    const runs = (direction: 1 | -1): boolean =>
      rows.every((row, at) => at === 0 || direction * byTime(rows[at - 1]!, row) <= 0);
    const isSorted = runs(1);
    // One time for all ops says as little as none.
    if (isSorted && rows[0]!.time === rows.at(-1)!.time) return yield* rows.map(inSameProcess);
    if (!isSorted) onNormalization('lines were sorted by their time');

    const lines = (runs(-1) ? rows.toReversed() : rows)
      .map((row) => ({
        row,
        op: row.op,
        invocation: row.op,
        time: row.time,
        client: row.op.process,
        isInvocation: row.op.type === 'invoke',
      }))
      .sort(byTime);
    const open = new Set<ProcessId>();
    const events = [...ticksOf(lines)].flatMap((tick) => withClientsAlternating(tick, open));
    const invocations = new Map<ProcessId, UnindexedOp>();
    for (const event of events) {
      if (event.isInvocation) invocations.set(event.client, event.op);
      else event.invocation = invocations.get(event.client) ?? event.op;
    }

    const ties = new TieOrder(ticksOf(events), tieRule);
    const isInOrder = isSorted && events.every((event, at) => event === lines[at]);
    const followsLines = isInOrder && ordersClientsInTick(events);
    onTies?.({ turns: ties.turns, followsLines, isTooCoarse: isTooCoarse(events) });
    if (ties.turns > 0 && typeof tieRule === 'number') onNormalization(SPLIT_CLIENTS);

    if (isInOrder && (tieRule === 'lines' || !followsLines)) return yield* rows.map(inSameProcess);
    for (const tick of ticksOf(events))
      for (const { event, needsOwnProcess } of ties.place(tick)) yield { row: event.row, needsOwnProcess };
  }

  #emitOp(op: UnindexedOp, index = this.#nextIndex, time: Timestamp | undefined, line: number): void {
    if (time !== undefined) {
      this.#clock ??= new TimestampConverter(
        time,
        this.#averageGap(),
        timeUnitOf('time', this.#options.fields),
      );
      this.#time = Math.max(this.#time, this.#clock.sinceStart(time));
    }
    this.#nextIndex = index + 1;
    const opFields: Partial<Op> = op;
    if (opFields.index === index && opFields.time === this.#time) return this.#emit(op as Op, line);
    const { process, type, f, key, value, node, error } = op;
    const indexedOp = createOp(index, this.#time, process, type, f, key, value, node, error);
    if (op.failure !== undefined) Object.assign(indexedOp, { failure: op.failure });
    if (op.rebalanced) Object.assign(indexedOp, { rebalanced: true });
    if (op.client !== undefined) Object.assign(indexedOp, { client: op.client });
    this.#emit(op.final ? { ...indexedOp, final: true } : indexedOp, line);
  }

  /** Returns the average interval between the buffered ops. */
  #averageGap(): number {
    const first = this.#remainingRows[0]?.time;
    const last = this.#remainingRows.at(-1)?.time;
    if (first === undefined || last === undefined) return 0;
    return Math.abs(Number(last) - Number(first)) / this.#remainingRows.length;
  }

  #formatError(line: number, expected: string): HistoryFormatError {
    return new HistoryFormatError(this.#file, line, 1, expected);
  }
}

type IndexedRow = Row & { readonly index: number };
type TimedRow = Row & { readonly time: Timestamp };

interface LineEvent {
  readonly time: Timestamp;
  readonly client: ProcessId;
  readonly isInvocation: boolean;
}

/**
 * Reorders each client's events among its own places in the tick, since a client runs one operation at a time. `open` holds the
 * clients with a pending operation, and is updated in place.
 */
function withClientsAlternating<Event extends LineEvent>(
  tick: readonly Event[],
  open: Set<ProcessId>,
): Event[] {
  const waiting = new Map<ProcessId, { readonly invocations: Event[]; readonly completions: Event[] }>();
  for (const event of tick.toReversed()) {
    waiting
      .getOrInsertComputed(event.client, () => ({ invocations: [], completions: [] }))
      [event.isInvocation ? 'invocations' : 'completions'].push(event);
  }
  return tick.map(({ client }) => {
    const { invocations, completions } = waiting.get(client)!;
    const event = open.has(client)
      ? (completions.pop() ?? invocations.pop()!)
      : (invocations.pop() ?? completions.pop()!);
    if (event.isInvocation) open.add(client);
    else open.delete(client);
    return event;
  });
}

/** Whether, in some tick, a client's completion comes before an invocation by another. */
function ordersClientsInTick(events: readonly LineEvent[]): boolean {
  for (const tick of ticksOf(events)) {
    const ended = new Set<ProcessId>();
    for (const { client, isInvocation } of tick) {
      if (!isInvocation) ended.add(client);
      else if (ended.size > Number(ended.has(client))) return true;
    }
  }
  return false;
}
