/**
 * Joins events such as `call` and `return` into whole operations. An `id` pairs them, or else the client does. A call
 * without a return has an unknown outcome, and its client may continue.
 */
import { isObject } from '../json.ts';
import { HistoryFormatError } from '../malformed.ts';
import { excerpt } from '../notation.ts';
import type { Json } from '../op.ts';
import { ID_FIELDS, parseCall, RESULT_FIELDS, VALUE_FIELDS } from './call.ts';
import { FieldError } from './field-error.ts';
import { FieldLookup, type RecordField } from './members.ts';
import type { OperationSplitter } from './operations.ts';
import { isOutcomeName } from './outcome-names.ts';
import type { ParserOptions } from './parser.ts';

const KIND_FIELDS = ['type', 'event', 'kind', 'phase', 'eventtype'];
const TIME_FIELD = /^(?:time|timestamp|ts)(?:ns|us|ms)?$/;
const CALL_KIND = /^(?:call|start|begin|request|invocation)(?:event)?$/i;
const RETURN_KIND = /^(?:return|ret|end|finish|response|reply|complete|completion)(?:event)?$/i;
const INVOKE_TYPE = /^:?invoke$/i;
const OUTCOME_TYPE = /^:?(?:ok|fail|info)$/i;

interface Event {
  readonly isCall: boolean;
  readonly id: Json | undefined;
  readonly process: Json | undefined;
  readonly time: Json | undefined;
  /** The other fields. */
  readonly fields: readonly RecordField[];
  readonly line: number;
}

/** Whether the record is a call or a return, under a name that Jepsen's format does not have. */
export function isCallEvent(members: FieldLookup): boolean {
  const type = String(members.get('type'));
  return !INVOKE_TYPE.test(type) && !OUTCOME_TYPE.test(type) && kindField(members) !== undefined;
}

/** Whether the record is an `invoke` with an ID, which a `return` may follow. */
export function isInvocationWithId(members: FieldLookup): boolean {
  return (
    INVOKE_TYPE.test(String(members.get('type'))) &&
    ID_FIELDS.some((name) => members.valueByName(name) !== undefined)
  );
}

function kindField(members: FieldLookup): string | undefined {
  return KIND_FIELDS.find((name) => {
    const value = members.valueByName(name);
    // Porcupine's `Event` has `Kind: false` for a call and `true` for a return.
    if (typeof value === 'boolean') return name === 'kind' && members.valueByName('id') !== undefined;
    return typeof value === 'string' && (CALL_KIND.test(value.trim()) || RETURN_KIND.test(value.trim()));
  });
}

export class CallEvents {
  #timeName: string | undefined;
  readonly #options: ParserOptions;
  readonly #events: Event[] = [];

  constructor(options: ParserOptions) {
    this.#options = options;
  }

  get hasBegun(): boolean {
    return this.#events.length > 0;
  }

  /** Throws `FieldError`. */
  push(members: FieldLookup, line: number): void {
    const kindFieldName =
      kindField(members) ?? KIND_FIELDS.find((name) => members.valueByName(name) !== undefined);
    const kind = kindFieldName === undefined ? undefined : members.valueByName(kindFieldName);
    const word = String(kind).trim();
    const isCall = kind === false || CALL_KIND.test(word) || INVOKE_TYPE.test(word);
    if (!isCall && kind !== true && !RETURN_KIND.test(word) && !OUTCOME_TYPE.test(word))
      throw new FieldError(`expected a call or a return as before, but found ${excerpt(kind)}`);
    const id = ID_FIELDS.find((name) => members.valueByName(name) !== undefined);
    const all = members.fields();
    const times = all.filter(
      ({ normalizedName, value }) => TIME_FIELD.test(normalizedName) && !isBlank(value),
    );
    this.#options.facts.hasTimes ||= times.length > 0;
    const fields = all
      .filter(
        ({ normalizedName }) =>
          normalizedName !== kindFieldName && normalizedName !== id && !TIME_FIELD.test(normalizedName),
      )
      // In Porcupine's events, `Value` holds the input of a call and the output of a return.
      .map((field) =>
        field.normalizedName === 'value' && typeof kind === 'boolean'
          ? renameField(field, isCall ? 'input' : 'output')
          : field,
      );
    if (OUTCOME_TYPE.test(word))
      fields.push({ name: 'type', normalizedName: 'type', value: word.replace(':', '') });
    const timeField = times.find(({ name }) => name === 'time') ?? times[0];
    this.#timeName ??= timeField?.name;
    this.#events.push({
      isCall,
      id: id === undefined ? undefined : members.valueByName(id),
      process: members.get('process'),
      time: timeField?.value,
      fields,
      line,
    });
  }

  /** Passes the operations on. Throws `HistoryFormatError`. */
  end(operations: OperationSplitter): void {
    const events = this.#events.splice(0);
    const untimed = events.find(({ time }) => time === undefined);
    if (untimed !== undefined && events.some(({ time }) => time !== undefined))
      throw this.#formatError(untimed, 'expected a time on every event of this history, or on none');
    const positions = new Map(events.map((event, at) => [event, at + 1]));
    const timeOf = (event: Event): Json => event.time ?? positions.get(event)!;
    for (const [call, answer] of this.#pairEvents(events)) {
      try {
        operations.push(
          this.#joinEvents(call, answer),
          [timeOf(call), answer && timeOf(answer)],
          (answer ?? call).line,
          this.#timeName,
        );
      } catch (error) {
        throw error instanceof FieldError ? this.#formatError(call, error.message) : error;
      }
    }
  }

  #pairEvents(events: readonly Event[]): ReadonlyMap<Event, Event | undefined> {
    const pairs = new Map<Event, Event | undefined>();
    // Clients may number their calls separately, so the client is part of the key if returns name it.
    const byClient = events.every(({ process }) => !isBlank(process));
    const unpaired = new Map<string, Event>();
    for (const event of events) {
      const key = JSON.stringify([event.id, byClient && event.process]);
      const other = unpaired.get(key);
      if (other?.isCall === event.isCall) {
        const eventKind = event.isCall ? 'call' : 'return';
        throw this.#formatError(
          event,
          event.id === undefined
            ? `cannot tell which call a return belongs to, because line ${other.line} has another ${eventKind} of this client; add a field id to each event, or name it with --fields id=FIELD`
            : `expected one ${eventKind} with the id ${excerpt(event.id)}, but line ${other.line} has another`,
        );
      }
      if (event.isCall) pairs.set(event, other);
      else if (other !== undefined) pairs.set(other, event);
      if (other === undefined) unpaired.set(key, event);
      else unpaired.delete(key);
    }
    const orphan = [...unpaired.values()].find(({ isCall }) => !isCall);
    if (orphan !== undefined)
      throw this.#formatError(
        orphan,
        'expected a call for this return, but found none; if this is an excerpt, add the call before its first line',
      );
    return pairs;
  }

  /** Returns the record of the whole operation. The result and the outcome in a call are only placeholders. */
  #joinEvents(call: Event, answer: Event | undefined): FieldLookup {
    const requestFields = call.fields.filter(
      ({ normalizedName }) => !isOutcomeName(normalizedName) && !RESULT_FIELDS.includes(normalizedName),
    );
    const isRead = parseCall(createFieldLookup(requestFields), this.#options).kind === 'read';
    const argument = requestFields.find(({ normalizedName }) => VALUE_FIELDS.includes(normalizedName));
    const keptFields = requestFields.filter((field) => !isRead || field !== argument);
    const hasResult = answer?.fields.some(
      ({ normalizedName, value }) => RESULT_FIELDS.includes(normalizedName) && !isBlank(value),
    );
    const answered = (answer?.fields ?? []).flatMap((field): RecordField[] => {
      const { normalizedName, value } = field;
      const earlier = keptFields.find(
        (other) => other.normalizedName === normalizedName && !isBlank(other.value),
      );
      if (earlier === undefined)
        return RESULT_FIELDS.includes(normalizedName) && !hasResult && !isRead ? [] : [field];
      if (earlier !== argument || hasResult || isBlank(value) || value === 0) return [];
      return JSON.stringify(value) === JSON.stringify(earlier.value) ? [] : [renameField(field, 'result')];
    });
    return createFieldLookup([
      ...keptFields.filter(
        ({ normalizedName }) => !answered.some((field) => field.normalizedName === normalizedName),
      ),
      ...answered,
    ]);
  }

  #formatError({ line }: Event, expected: string): HistoryFormatError {
    return new HistoryFormatError(this.#options.file, line, 1, expected);
  }
}

const renameField = ({ value }: RecordField, name: string): RecordField => ({
  name,
  normalizedName: name,
  value,
});
const createFieldLookup = (fields: readonly RecordField[]): FieldLookup =>
  new FieldLookup(Object.fromEntries(fields.map(({ name, value }) => [name, value])));

function isBlank(value: Json | undefined): boolean {
  return (
    value === undefined ||
    value === null ||
    value === '' ||
    (isObject(value) && Object.keys(value).length === 0)
  );
}
