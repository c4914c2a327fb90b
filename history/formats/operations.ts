/**
 * Converts whole operations (one record with a start and an end, as in Porcupine) to invocations and completions.
 * Intervals are closed: an operation that returns at the time of another's call overlaps with it.
 */
import { isEtcdFunction } from '../etcd.ts';
import { isList } from '../json.ts';
import { HistoryFormatError } from '../malformed.ts';
import type { Json, Op, ProcessId } from '../op.ts';
import { stepsOf } from '../steps.ts';
import { parseCall, type Call } from './call.ts';
import { etcdCalls, nonEmptyStoreProblem } from './etcd/calls.ts';
import { parseExchange, isEtcdRequest, type RequestWithResponse } from './etcd/records.ts';
import { FieldError } from './field-error.ts';
import type { FieldLookup } from './members.ts';
import { TimestampConverter, parseMoment, type Timestamp } from './moment.ts';
import type { OpMaker, UnindexedOp } from './op-maker.ts';
import { isOutcomeName } from './outcome-names.ts';
import { OutcomeClassifier } from './outcomes.ts';
import type { ParserOptions } from './parser.ts';
import { shellWord } from '../shell-word.ts';

/** Go's largest time, used for an operation that never returned. */
const NEVER_RETURNED = 2n ** 63n - 1n;

export const INVENTED_CLIENTS = 'no client is named, so the processes are made up';

interface Row {
  readonly call: Call;
  readonly process: Json;
  readonly node: Json | undefined;
  readonly startTime: Timestamp;
  /** Undefined if the operation never returned. */
  readonly endTime: Timestamp | undefined;
  readonly line: number;
}

interface Event {
  readonly op: UnindexedOp;
  readonly time: Timestamp;
  readonly line: number;
  /** Identifies the operation that the event belongs to. */
  readonly operation: number;
}

export class OperationSplitter {
  readonly #opMaker: OpMaker;
  readonly #options: ParserOptions;
  readonly #outcomes: OutcomeClassifier;
  readonly #rows: Row[] = [];
  /** The requests of an etcd report. They become calls at the end, because their form depends on all of them. */
  readonly #etcdRequests: (Omit<Row, 'call'> & { readonly exchange: RequestWithResponse })[] = [];
  #hasEndTimes = false;
  #hasClients = false;
  /** The field of the first record that holds a duration. */
  #durationField: string | undefined;

  constructor(maker: OpMaker, options: ParserOptions) {
    this.#opMaker = maker;
    this.#options = options;
    this.#outcomes = new OutcomeClassifier(options);
  }

  /** Throws `FieldError`. */
  push(members: FieldLookup, [from, until]: readonly [Json, Json | undefined], line: number): void {
    const input = members.valueByName('input') ?? members.valueByName('request');
    const isEtcd = isEtcdRequest(input);
    const call = isEtcd ? undefined : parseCall(members, this.#options);
    const startTime = parseMoment(from);
    if (startTime === undefined) throw this.#formatError(line, 'expected the time of this call');
    this.#hasEndTimes ||= until !== undefined;
    if (this.#rows.length === 0) this.#durationField = members.duration;
    const end = parseMoment(until);
    const endTime =
      end === undefined || end === NEVER_RETURNED || (end <= 0 && startTime > 0) ? undefined : end;
    if (endTime !== undefined && endTime < startTime)
      throw this.#formatError(line, `expected a return after the call at ${startTime}, but found ${endTime}`);
    this.#hasClients ||= members.get('process') != null;
    const process = members.get('process') ?? 0;
    const node = members.get('node');
    if (call !== undefined) return this.#add({ call, process, node, startTime, endTime, line });
    const exchange = parseExchange(input, endTime === undefined ? undefined : members.valueByName('output'));
    if (exchange !== undefined)
      this.#etcdRequests.push({ exchange, process, node, startTime, endTime, line });
  }

  #add(row: Row): void {
    this.#outcomes.observe(row.call);
    this.#rows.push(row);
  }

  #addEtcd(): void {
    const rows = this.#etcdRequests
      .splice(0)
      .sort((a, b) => (a.startTime < b.startTime ? -1 : a.startTime > b.startTime ? 1 : 0));
    const calls = etcdCalls(
      rows.map(({ exchange }) => exchange),
      this.#options.file,
    );
    for (const [at, call] of calls.entries()) if (call !== undefined) this.#add({ ...rows[at]!, call });
    const first = rows.find(({ exchange }) => (exchange.response?.revision ?? 0) > 0);
    if (first === undefined || !isEtcdFunction(calls[0]?.f ?? '')) return;
    const problem = nonEmptyStoreProblem(
      first.exchange,
      rows.filter(({ startTime }) => startTime <= first.endTime!).length,
    );
    if (problem !== undefined) throw this.#formatError(first.line, problem);
  }

  end(): void {
    if (this.#etcdRequests.length > 0) this.#addEtcd();
    const unused = this.#outcomes.unusedAlias();
    if (unused !== undefined) throw this.#formatError(1, unused);
    if (!this.#hasEndTimes && this.#durationField !== undefined)
      throw this.#formatError(
        this.#rows[0]!.line,
        `expected the time at which each operation ended, but found only ${this.#durationField}, whose unit is unknown: add a field named end`,
      );
    this.#requireResults();
    const events = this.#rows.splice(0).flatMap((row, operation) => this.#eventsOf(row, operation));
    if (events.length === 0) return;
    if (!this.#hasClients) this.#options.onNormalization(INVENTED_CLIENTS);
    const isReturn = ({ op }: Event): number => (op.type === 'invoke' ? 0 : 1);
    events.sort((a, b) => (a.time < b.time ? -1 : a.time > b.time ? 1 : isReturn(a) - isReturn(b)));
    const gap = Number(events.at(-1)!.time) - Number(events[0]!.time);
    const clock = new TimestampConverter(events[0]!.time, gap / events.length);
    // Go strings cannot be nil, so "" means "no value" unless a client wrote it.
    const hasEmpty = events.some(({ op }) => op.type === 'invoke' && op.value === '');
    const numbers = new ProcessNumbers(events.map(({ op }) => op.process));
    for (const [index, { op, time, line, operation }] of events.entries()) {
      const process = numbers.assignNumber(op, operation);
      const { f, type, process: _, ...rest } = op;
      const nothing = type !== 'invoke' && op.value === '' && !hasEmpty && { value: null };
      this.#options.emit(
        { index, time: clock.sinceStart(time), process, type, f, ...rest, ...nothing },
        line,
      );
    }
  }

  #eventsOf({ call, process, node, startTime, endTime, line }: Row, operation: number): readonly Event[] {
    const { f, key } = call;
    const event = (type: Op['type'], time: Timestamp, value?: Json, error?: Json): Event => ({
      op: this.#opMaker.createOp({ process, type, f, key, value, error, node }),
      time,
      line,
      operation,
    });
    try {
      const { type, value, error } = this.#outcomes.outcomeOf(call);
      const invocation = event('invoke', startTime, withoutReadResults(call.argument));
      if (endTime !== undefined) return [invocation, event(type, endTime, value, error)];
      return type === 'fail' ? [invocation, event(type, startTime, value, error)] : [invocation];
    } catch (error) {
      throw error instanceof FieldError ? this.#formatError(line, error.message) : error;
    }
  }

  /** Throws if no read has a result although reads have a field that was not understood: all would read as null. */
  #requireResults(): void {
    const reads = this.#rows.filter(({ call }) => call.kind === 'read');
    if (reads.some(({ call }) => call.result !== undefined || call.value !== undefined)) return;
    const ofWrites = new Set(
      this.#rows.flatMap(({ call }) =>
        call.kind === 'read' ? [] : call.unreadFields.map(({ name }) => name),
      ),
    );
    for (const { call, line } of reads) {
      const unread = call.unreadFields.find(
        ({ name, normalizedName, place }) =>
          !isOutcomeName(normalizedName) &&
          !this.#options.aliases?.has(name) &&
          (place === 'response' || !ofWrites.has(name)),
      );
      if (unread === undefined) continue;
      throw this.#formatError(
        line,
        `expected the result of ${call.f} in a field named value or result, but found ${unread.name}: rename it, or use --map ignore=${shellWord(unread.name)}`,
      );
    }
  }

  #formatError(line: number, expected: string): HistoryFormatError {
    return new HistoryFormatError(this.#options.file, line, 1, expected);
  }
}

/** A transaction's record contains what its reads returned, which its invocation must not. */
function withoutReadResults(argument: Json | undefined): Json | undefined {
  const steps = stepsOf(argument);
  if (steps === undefined || !isList(argument)) return argument;
  return argument.map((step, at) =>
    steps[at]!.f === 'read' && isList(step) ? [...step.slice(0, 2), null] : step,
  );
}

/**
 * Assigns a process number to each operation. A client keeps one number, but an operation that overlaps with another of
 * the same client gets a spare one, because a process runs one operation at a time.
 */
class ProcessNumbers {
  /** The number of each client that has a name. */
  readonly #numberByName = new Map<string, number>();
  readonly #busyProcesses = new Set<number>();
  readonly #spareNumbers: number[] = [];
  readonly #processByOperation = new Map<number, number>();
  #highestNumber: number;

  constructor(clients: readonly ProcessId[]) {
    this.#highestNumber = clients.reduce<number>(
      (max, client) => (typeof client === 'number' && client > max ? client : max),
      -1,
    );
  }

  assignNumber({ process, type }: UnindexedOp, operation: number): number {
    const ownNumber = this.#numberOf(process);
    if (type === 'invoke') {
      const number = this.#busyProcesses.has(ownNumber)
        ? (this.#spareNumbers.pop() ?? ++this.#highestNumber)
        : ownNumber;
      this.#busyProcesses.add(number);
      this.#processByOperation.set(operation, number);
      return number;
    }
    const number = this.#processByOperation.get(operation)!;
    this.#processByOperation.delete(operation);
    // Do not reuse a process number after an unknown outcome, because that operation may still take effect.
    if (type === 'info') return number;
    if (number === ownNumber) this.#busyProcesses.delete(number);
    else this.#spareNumbers.push(number);
    return number;
  }

  #numberOf(process: ProcessId): number {
    if (typeof process === 'number') return process;
    if (!this.#numberByName.has(process)) this.#numberByName.set(process, ++this.#highestNumber);
    return this.#numberByName.get(process)!;
  }
}
