/**
 * Converts whole operations (one record with a start and an end, as in Porcupine) to invocations and completions.
 * Intervals are closed: an operation that returns at the time of another client's call overlaps with it.
 */
import { isEtcdFunction } from '../etcd.ts';
import { HistoryFormatError } from '../malformed.ts';
import type { Json, Op } from '../op.ts';
import { withoutReadResults } from '../steps.ts';
import { parseCall, RESULT_FIELDS, VALUE_FIELDS, type Call } from './call.ts';
import { inClientOrder, ProcessNumbers, type TimedCall } from './client-order.ts';
import { etcdCalls, nonEmptyStoreProblem } from './etcd/calls.ts';
import { parseExchange, isEtcdRequest, type RequestWithResponse } from './etcd/records.ts';
import { FieldError } from './field-error.ts';
import { isIdentityField, type FieldLookup } from './members.ts';
import { TimestampConverter, parseMoment, timeUnitOf, type Timestamp } from './moment.ts';
import type { OpMaker, UnindexedOp } from './op-maker.ts';
import { flagRole, isOutcomeName, parseBoolean } from './outcome-names.ts';
import { OutcomeClassifier } from './outcomes.ts';
import type { OrderedOutput, ParserOptions } from './parser.ts';
import { withoutWrapper, writesOnlyPlainValues } from './tagged-results.ts';
import { byTime, isTooCoarse, SPLIT_CLIENTS, ticksOf, TieOrder, type TiedEvent } from './ties.ts';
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

/** An operation's two ops. The completion is missing if the operation never returned. */
interface SplitOperation extends TimedCall {
  readonly invocation: UnindexedOp;
  readonly completion: UnindexedOp | undefined;
  /** Whether the file names the client. */
  readonly isNamed: boolean;
  readonly line: number;
}

interface Event extends TiedEvent {
  readonly time: Timestamp;
  readonly op: UnindexedOp;
  readonly operation: SplitOperation;
}

export class OperationSplitter {
  readonly #opMaker: OpMaker;
  readonly #options: ParserOptions;
  readonly #outcomes: OutcomeClassifier;
  #rows: Row[] = [];
  /** The requests of an etcd report. They become calls at the end, because their form depends on all of them. */
  readonly #etcdRequests: (Omit<Row, 'call'> & { readonly exchange: RequestWithResponse })[] = [];
  /** The field that holds the start. */
  #timeName: string | undefined;
  #hasEndTimes = false;
  #hasClients = false;
  /** The field of the first record that holds a duration. */
  #durationField: string | undefined;
  /** The fields that may hold the end under an unknown name, while no record has had an end. */
  readonly #possibleEndFields = new Set<string>();

  constructor(maker: OpMaker, options: ParserOptions) {
    this.#opMaker = maker;
    this.#options = options;
    this.#outcomes = new OutcomeClassifier(options);
  }

  /** Throws `FieldError`. */
  push(
    members: FieldLookup,
    [from, until]: readonly [Json, Json | undefined],
    line: number,
    timeName = members.startName,
  ): void {
    const input = members.valueByName('input') ?? members.valueByName('request');
    const isEtcd = isEtcdRequest(input);
    const call = isEtcd ? undefined : parseCall(members, this.#options);
    const startTime = parseMoment(from);
    if (startTime === undefined) throw this.#formatError(line, 'expected the time of this call');
    this.#timeName ??= timeName;
    this.#hasEndTimes ||= until !== undefined;
    if (this.#rows.length === 0) this.#durationField = members.duration;
    if (!this.#hasEndTimes)
      for (const name of possibleEndFields(members, from, startTime)) this.#possibleEndFields.add(name);
    const end = parseMoment(until);
    const endTime =
      end === undefined || end === NEVER_RETURNED || (end <= 0 && startTime > 0) ? undefined : end;
    if (endTime !== undefined && endTime < startTime)
      throw this.#formatError(line, `expected a return after the call at ${startTime}, but found ${endTime}`);
    this.#hasClients ||= members.get('process') != null;
    const process = members.get('process') ?? 0;
    const node = members.get('node');
    if (call !== undefined) return void this.#rows.push({ call, process, node, startTime, endTime, line });
    const exchange = parseExchange(input, endTime === undefined ? undefined : members.valueByName('output'));
    if (exchange !== undefined)
      this.#etcdRequests.push({ exchange, process, node, startTime, endTime, line });
  }

  get hasBegun(): boolean {
    return this.#rows.length > 0;
  }

  #addEtcd(): void {
    const rows = this.#etcdRequests
      .splice(0)
      .sort((a, b) => (a.startTime < b.startTime ? -1 : a.startTime > b.startTime ? 1 : 0));
    const calls = etcdCalls(
      rows.map(({ exchange }) => exchange),
      this.#options.file,
      this.#options.onNormalization,
    );
    for (const [at, call] of calls.entries()) if (call !== undefined) this.#rows.push({ ...rows[at]!, call });
    const first = rows.find(({ exchange }) => (exchange.response?.revision ?? 0) > 0);
    if (first === undefined || !isEtcdFunction(calls[0]?.f ?? '')) return;
    const problem = nonEmptyStoreProblem(
      first.exchange,
      rows.filter(({ startTime }) => startTime <= first.endTime!).length,
    );
    if (problem !== undefined) throw this.#formatError(first.line, problem);
  }

  end(): void {
    if (!this.#options.keepsValues && writesOnlyPlainValues(this.#rows.map(({ call }) => call)))
      this.#rows = this.#rows.map((row) => ({ ...row, call: withoutWrapper(row.call) }));
    if (this.#etcdRequests.length > 0) this.#addEtcd();
    for (const { call } of this.#rows) this.#outcomes.observe(call);
    const unused = this.#outcomes.unusedAlias();
    if (unused !== undefined) throw this.#formatError(1, unused);
    if (!this.#hasEndTimes && this.#durationField !== undefined)
      throw this.#formatError(
        this.#rows[0]!.line,
        `expected the time at which each operation ended, but found only ${this.#durationField}, whose unit is unknown: add a field named end, or name it with --fields end=FIELD`,
      );
    if (!this.#hasEndTimes && this.#possibleEndFields.size > 0)
      throw this.#formatError(
        this.#rows[0]?.line ?? 1,
        `expected the time at which each operation ended in a field named end, but found ${[...this.#possibleEndFields].join(' and ')}: name the two times with --fields start=FIELD,end=FIELD; they need the same unit`,
      );
    this.#requireResults();
    this.#rejectResultsInFlags();
    const operations = this.#rows.splice(0).map((row) => this.#split(row));
    if (operations.length === 0) return;
    if (!this.#hasClients) this.#options.onNormalization(INVENTED_CLIENTS);
    this.#emit(operations);
  }

  #emit(operations: readonly SplitOperation[]): void {
    const events = inClientOrder(operations)
      .flatMap(({ call: operation, isInOrder }): Event[] => {
        const client = isInOrder && this.#hasClients ? operation.client : undefined;
        const { invocation, completion, start, end } = operation;
        const event = (op: UnindexedOp, time: Timestamp): Event => ({
          isInvocation: op === invocation,
          client,
          time,
          op,
          invocation,
          operation,
        });
        return [event(invocation, start), ...(completion === undefined ? [] : [event(completion, end!)])];
      })
      .sort(byTime);
    emitEvents(operations, events, timeUnitOf(this.#timeName, this.#options.fields), this.#options);
  }

  #split({ call, process, node, startTime, endTime, line }: Row): SplitOperation {
    const { f, key } = call;
    const op = (type: Op['type'], value?: Json, error?: Json): UnindexedOp =>
      this.#opMaker.createOp({ process, type, f, key, value, error, node });
    try {
      const { type, value, error } = this.#outcomes.outcomeOf(call);
      this.#addFacts(call, type === 'ok');
      const invocation = op('invoke', withoutReadResults(call.argument));
      const end = endTime ?? (type === 'fail' ? startTime : undefined);
      const completion = end === undefined ? undefined : op(type, value, error);
      const isUnknown = end === undefined || type === 'info';
      return {
        client: invocation.process,
        start: startTime,
        end,
        isUnknown,
        invocation,
        completion,
        isNamed: this.#hasClients,
        line,
      };
    } catch (error) {
      throw error instanceof FieldError ? this.#formatError(line, error.message) : error;
    }
  }

  #addFacts({ f, kind, result, value, unreadFields }: Call, isOk: boolean): void {
    const { facts } = this.#options;
    const unused = unreadFields.filter((field) => !this.#outcomes.reads(field));
    facts.addUnused(unused);
    if (isOk) facts.addAnswer(f, result !== undefined || (kind === 'read' && value !== undefined), unused);
    facts.hasSeparateSums ||= kind === 'update' && typeof result?.value === 'number';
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
        `expected the result of ${call.f} in a field named value or result, but found ${unread.name}: pass --fields ${shellWord(`result=${unread.name}`)}, or ${unread.place === 'response' ? '--map' : '--fields'} ${shellWord(`ignore=${unread.name}`)}`,
      );
    }
  }

  /** Throws if a read without a result has a flag such as `ok` that may hold the result, which would read as null. */
  #rejectResultsInFlags(): void {
    const writesBooleans = this.#rows.some(
      ({ call }) => call.kind === 'write' && typeof call.argument === 'boolean',
    );
    for (const { call, line } of this.#rows) {
      if (call.kind !== 'read' || call.result !== undefined || call.value !== undefined) continue;
      const field = call.unreadFields.find(
        ({ name, normalizedName, value, place }) =>
          place === 'response' &&
          ['ok', 'success', 'found'].includes(flagRole(normalizedName) ?? '') &&
          !this.#options.aliases?.has(name) &&
          value !== null &&
          (writesBooleans || parseBoolean(value) === undefined),
      );
      if (field !== undefined)
        throw this.#formatError(
          line,
          `the field ${field.name} may be the outcome of this ${call.f} or its result: put the result in a field named value, which is null if there is none`,
        );
    }
  }

  #formatError(line: number, expected: string): HistoryFormatError {
    return new HistoryFormatError(this.#options.file, line, 1, expected);
  }
}

/** `events` are those of `operations`, sorted by time. */
function emitEvents(
  operations: readonly SplitOperation[],
  events: readonly Event[],
  unit: number | undefined,
  {
    tieRule = 'lines',
    onTies,
    onReorderable,
    onNormalization,
    emit,
    facts,
  }: OrderedOutput & Pick<ParserOptions, 'onReorderable'>,
): void {
  const ties = new TieOrder(ticksOf(events), tieRule);
  if (ties.turns > 0) onReorderable?.((output) => emitEvents(operations, events, unit, output));
  onTies?.({ turns: ties.turns, followsLines: false, isTooCoarse: isTooCoarse(events) });
  if (ties.turns > 0 && typeof tieRule === 'number') onNormalization(SPLIT_CLIENTS);

  const gap = Number(events.at(-1)!.time) - Number(events[0]!.time);
  const clock = new TimestampConverter(events[0]!.time, gap / events.length, unit);
  // Go strings cannot be nil, so "" means "no value" unless a client wrote it.
  const hasEmpty = operations.some(({ invocation }) => invocation.value === '');
  const numbers = new ProcessNumbers(operations.map(({ client }) => client));
  const processes = new Map<SplitOperation, number>();
  let index = 0;
  for (const tick of ticksOf(events)) {
    for (const { event } of ties.place(tick)) {
      const { isInvocation, operation } = event;
      const { client, completion, isUnknown, line } = operation;
      const begun = isInvocation ? numbers.begin(client) : undefined;
      const process = begun?.process ?? processes.get(operation)!;
      if (isInvocation && process !== client && operation.isNamed) facts.clients.set(process, client);
      if (isInvocation && completion !== undefined) processes.set(operation, process);
      else {
        processes.delete(operation);
        numbers.end(client, process, isUnknown);
      }

      const { f, type, process: _, ...rest } = event.op;
      const nothing = !isInvocation && rest.value === '' && !hasEmpty && { value: null };
      const isMoved = begun !== undefined && begun.first !== process && event.client !== undefined;
      const time = clock.sinceStart(event.time);
      emit(
        {
          index: index++,
          time,
          process,
          type,
          f,
          ...rest,
          ...nothing,
          ...(isMoved && { client: begun.first }),
        },
        line,
      );
    }
  }
}

/** Returns the names of the fields, other than the start itself, that hold a time no earlier than the start. */
function possibleEndFields(members: FieldLookup, from: Json, start: Timestamp): readonly string[] {
  const isLater = (value: Json): boolean => {
    try {
      return (parseMoment(value) ?? -Infinity) >= start;
    } catch (error) {
      if (error instanceof FieldError) return false;
      throw error;
    }
  };
  const hasRole = (name: string): boolean =>
    isIdentityField(name) || [...VALUE_FIELDS, ...RESULT_FIELDS, 'input'].includes(name);
  return members
    .fields()
    .filter(({ normalizedName, value }) => value !== from && !hasRole(normalizedName) && isLater(value))
    .map(({ name }) => name);
}
