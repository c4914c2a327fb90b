/**
 * Converts JSON objects or CSV rows with varying field names to ops. A record is one op, a whole operation with a
 * call time and a return time, or the call or return of an operation.
 */
import { isDeepStrictEqual } from 'node:util';
import { excerpt } from '../notation.ts';
import { isObject } from '../json.ts';
import type { Json, Op } from '../op.ts';
import { HistoryFormatError } from '../malformed.ts';
import { AssignedFields } from './assigned-fields.ts';
import { isRemark } from './call.ts';
import { functionKind } from './function-kind.ts';
import { CallEvents, isCallEvent, isInvocationWithId } from './call-events.ts';
import { ABSENT_NUMBER } from './json/fast-line.ts';
import { FieldError } from './field-error.ts';
import type { KeyNames } from './key-names.ts';
import { parseMoment } from './moment.ts';
import { OpMaker, type UnindexedOp } from './op-maker.ts';
import { OperationSplitter } from './operations.ts';
import { OpSorter } from './order.ts';
import type { ParserOptions } from './parser.ts';
import { assignValue, FieldLookup } from './members.ts';

/** Jepsen's `:final?` and `:seek-to-beginning?`, by their plain names. */
const FINAL_FLAGS = ['final?', 'final', 'seektobeginning?'];
const OTHER_USED_FIELDS = [...FINAL_FLAGS, 'failure', 'rebalancelog', 'attempts', 'servertext'];
const TRANSACTION_FORM =
  'if these are the steps of a transaction, record it as {"process": 1, "type": "ok", "f": "txn", "value": [["r", "x", 1], ["w", "y", 2]]}';

export class RecordConverter {
  readonly order: OpSorter;
  readonly #options: ParserOptions;
  readonly #opMaker: OpMaker;
  readonly #assigned: AssignedFields;
  /** The argument of each process's last invocation. */
  readonly #arguments = new Map<Op['process'], Op['value']>();
  readonly #ignoresKeys: boolean;
  readonly #operations: OperationSplitter;
  readonly #calls: CallEvents;
  /** Leading invocations with IDs. The first completion shows whether they are ops or calls. */
  readonly #undecidedRecords: (readonly [FieldLookup, line: number])[] = [];
  /** Whether a record was an invocation or a completion, as opposed to a whole operation. */
  #hasEvents = false;

  constructor(options: ParserOptions) {
    this.#options = options;
    this.#assigned = new AssignedFields(options.fields);
    this.#ignoresKeys = options.key.from === 'nowhere';
    this.#opMaker = new OpMaker(options.key, options.keepsValues);
    this.order = new OpSorter(options);
    this.#operations = new OperationSplitter(this.#opMaker, options);
    this.#calls = new CallEvents(options);
  }

  get keyNames(): KeyNames {
    return this.#opMaker.keyNames;
  }

  /** Accepts an op from `FastLine`. Returns false if the line must go through `push` instead. */
  tryAccept(op: Op, line: number): boolean {
    const isKeyDropped = this.#ignoresKeys || (typeof op.process !== 'number' && op.type !== 'invoke');
    if ((isKeyDropped && op.key !== undefined) || this.#calls.hasBegun || this.#undecidedRecords.length > 0)
      return false;
    this.#hasEvents = true;
    if (this.order.tryEmit(op, line)) return true;
    if (op.type === 'invoke') this.#arguments.set(op.process, op.value);
    const { index, time } = op;
    this.order.push(
      op,
      index === ABSENT_NUMBER ? undefined : index,
      time === ABSENT_NUMBER ? undefined : time,
      line,
    );
    return true;
  }

  /** Takes a record, or a wrapper such as `{"operations": […]}`. `lineOf` returns the line of a record inside it. Throws `FieldError`. */
  pushForm(form: Json, line: number, lineOf: (record: Json) => number = () => line): void {
    const name = isObject(form) ? nameOfRecords(form) : undefined;
    if (name === undefined) return this.push(form, line);

    const { facts, file } = this.#options;
    const { [name]: records, ...header } = form as { readonly [name: string]: Json };
    facts.addUnusedOfHeader(facts.addHeader(this.#assigned.rename(header)));
    for (const record of records as readonly Json[]) {
      const at = lineOf(record);
      try {
        this.push(record, at);
      } catch (error) {
        if (!(error instanceof FieldError)) throw error;
        const mayBeSteps =
          /^(?:ops|steps|txn)$/i.test(name) &&
          new FieldLookup(record as typeof header).get('process') === undefined;
        throw new HistoryFormatError(
          file,
          at,
          1,
          mayBeSteps ? `${error.message}; ${TRANSACTION_FORM}` : error.message,
        );
      }
    }
  }

  /** Throws `FieldError`. */
  push(record: Json, line: number): void {
    if (typeof record !== 'object' || record === null || Array.isArray(record))
      throw new FieldError(`expected an op: an object, but found ${excerpt(record)}`);
    const { facts } = this.#options;
    const renamed = this.#assigned.rename(record as { readonly [name: string]: Json });
    const members = new FieldLookup(renamed);
    if (isRemark(members)) {
      facts.addHeader(renamed);
      return facts.addSkipped(line);
    }

    const { startAndEnd } = members;
    if (
      startAndEnd !== undefined &&
      !this.#calls.hasBegun &&
      (startAndEnd[1] !== undefined || this.#isUnfinished(members))
    ) {
      if (this.order.hasEmittedOps)
        throw new FieldError('expected an op as before, but found a whole operation');
      facts.hasTimes = true;
      this.#operations.push(members, startAndEnd, line);
      return;
    }
    if (this.#operations.hasBegun && members.get('type') === undefined)
      throw new FieldError('expected the time at which this operation started, as in the records before it');
    if (this.#hasEvents) return this.#pushOp(members, line);
    if (this.#calls.hasBegun || isCallEvent(members)) {
      for (const earlier of this.#undecidedRecords.splice(0)) this.#calls.push(...earlier);
      this.#calls.push(members, line);
    } else if (isInvocationWithId(members)) this.#undecidedRecords.push([members, line]);
    else {
      this.#pushUndecided();
      this.#pushOp(members, line);
    }
  }

  #pushUndecided(): void {
    for (const [members, line] of this.#undecidedRecords.splice(0)) {
      try {
        this.#pushOp(members, line);
      } catch (error) {
        throw error instanceof FieldError
          ? new HistoryFormatError(this.#options.file, line, 1, error.message)
          : error;
      }
    }
  }

  #pushOp(members: FieldLookup, line: number): void {
    this.#hasEvents = true;
    const source = this.#options.key;
    const key = source.from === 'member' ? members.key(source.name) : undefined;
    const type = members.get('type');
    const result =
      this.#assigned.hasResult && !/invoke/i.test(String(type)) ? members.valueByName('result') : undefined;
    const op = this.#opMaker.createOp({
      process: members.get('process'),
      type,
      f: members.get('f'),
      key,
      value:
        result !== undefined
          ? result
          : this.#assigned.hasResult
            ? members.get('value')
            : members.value(assignValue(type)),
      node: members.get('node'),
      error: members.get('error'),
      failure: members.valueByName('failure'),
      isFinal: FINAL_FLAGS.some((name) => members.valueByName(name) === true),
      isRebalanced: members.valueByName('rebalancelog') != null,
    });
    this.#addFacts(op, members, result);
    const index = parseIndex(members.get('index'));
    this.order.push(op, index, parseMoment(members.get('time')), line);
  }

  #addFacts({ process, type, f, value }: UnindexedOp, members: FieldLookup, result: Json | undefined): void {
    const { facts, key } = this.#options;
    const unused = members
      .fieldsWithoutRole(this.#assigned.hasResult ? [...OTHER_USED_FIELDS, 'result'] : OTHER_USED_FIELDS)
      .filter(({ name }) => key.from !== 'member' || name !== key.name);
    facts.addUnused(unused, type !== 'invoke');
    facts.hasSeparateSums ||= typeof result === 'number' && functionKind(f) === 'update';
    if (type === 'invoke') this.#arguments.set(process, value);
    if (type !== 'ok') return;
    const isEcho = (value ?? null) === null || isDeepStrictEqual(value, this.#arguments.get(process));
    facts.addAnswer(f, !isEcho, unused);
  }

  /** Whether a record with a start and no end is a whole operation that never returned. */
  #isUnfinished(members: FieldLookup): boolean {
    if (members.valueByName('input') !== undefined) return true;
    return !this.#hasEvents && !this.order.hasEmittedOps && !/^:?invoke$/i.test(String(members.get('type')));
  }

  end(): void {
    const { problem } = this.#assigned;
    if (problem !== undefined) throw new HistoryFormatError(this.#options.file, 1, 1, problem);
    this.#pushUndecided();
    this.order.end();
    this.#calls.end(this.#operations);
    this.#operations.end();
  }
}

/** Parses an index. Jepsen uses a negative number for a missing index. */
export function parseIndex(index: Json | undefined): number | undefined {
  if (index === undefined || index === null || index === '') return undefined;
  const number = typeof index === 'string' && /^-?\d{1,15}$/.test(index) ? Number(index) : index;
  if (typeof number !== 'number' || !Number.isSafeInteger(number))
    throw new FieldError(`expected index, an integer, but found ${excerpt(index)}`);
  return number < 0 ? undefined : number;
}

/** Returns the name of the list of records, if the object is a wrapper around them. */
function nameOfRecords(form: { readonly [name: string]: Json }): string | undefined {
  const all = Object.keys(form).filter((name) => {
    const value = form[name];
    return Array.isArray(value) && value.length > 0 && value.every(isObject);
  });
  const lists = all.length > 1 ? all.filter((name) => /^(?:history|operations|ops)$/i.test(name)) : all;
  return lists.length === 1 && !('type' in form) && !('Input' in form) ? lists[0] : undefined;
}
