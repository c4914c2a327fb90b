/** What a reader learns about a file from elsewhere, besides its ops. */
import { isObject } from '../json.ts';
import type { Json, Op, ProcessId } from '../op.ts';
import type { Origins } from '../origins.ts';
import { formatWithCommas, joinWithAnd } from '../wording.ts';
import { functionKind } from './function-kind.ts';
import { FieldLookup, type RecordField } from './members.ts';
import { isCountField, isHttpStatus, statusWord } from './outcome-names.ts';

/** An unused field that may hold a part which no other field has supplied. */
export interface SuspectField {
  readonly name: string;
  readonly role: 'time' | 'result';
}

/** These match plain names (`members.ts`). */
const CLOCK_NAME =
  /time|stamp|clock|epoch|^(?:wall|mono|start|end|begin|finish|elapsed)|^(?:t|ts|at|when|now|date|tick)?(?:[nuµm]s|nanos?|micros?|millis?|secs?)?$|edat$/;
const DURATION_NAME = /timeout|timedout|lifetime|latency|duration|took|expir|times$/;
const RESULT_NAME = /result|output|resp|reply|answer|return|observed|actual|^(?:res|ret|rv|out|got|seen)$/;
const SENDER_NAME = /(?:from|by|node|server|host)$/;
const INITIAL_NAME = /^init(?:ial)?(?:value|state)?$/;
const NO_STATE = /^(?:empty|none|nil|null|absent|unset)$/i;
const CLOCK_READING = /^[\d:]+(?:\.\d+)?$/;
const ISO_DATE = /^\d{4}-\d\d-\d\d[T ]\d\d:/;
const MAX_FIELDS = 100;
const MAX_LISTED_FIELDS = 12;

export class FileFacts {
  /** The initial value that a header gives. */
  initial: Json | undefined;
  hasIndices = false;
  hasTimes = false;
  hasOnlyCompletions = false;
  /** Whether an update such as `add` has a number in a field for results, which need not be an echo if it equals the argument. */
  hasSeparateSums = false;
  /** The clients that the file knows by another name than their process. */
  readonly clients = new Map<number, ProcessId>();
  readonly #unused = new Set<string>();
  /** The first value of each field that looks like a clock. It is one only if it moves. */
  readonly #firstReadings = new Map<string, Json>();
  readonly #clocks = new Set<string>();
  /** By function: the fields that may be its result, or null once another field has supplied that. */
  readonly #results = new Map<string, Set<string> | null>();
  #skipped: { readonly first: number; count: number } | undefined;
  #lines = new Int32Array(0);
  #lastInvocationLine = 0;
  #sharesLines = false;

  get #hasOwnIndices(): boolean {
    return this.hasIndices && !this.hasOnlyCompletions;
  }

  get skippedCount(): number {
    return this.#skipped?.count ?? 0;
  }

  /** A field that only completions have, such as `response_time`, cannot order the ops. */
  addUnused(fields: readonly RecordField[], isCompletion = false): void {
    for (const { name, normalizedName, value } of fields) {
      if (name === '' || value === null) continue;
      if (this.#unused.size < MAX_FIELDS) this.#unused.add(name);
      if (this.hasTimes || this.#clocks.has(name) || !this.#unused.has(name)) continue;
      if (!this.#firstReadings.has(name) && !isCompletion && isClock(normalizedName, value))
        this.#firstReadings.set(name, value);
      if ((this.#firstReadings.get(name) ?? value) !== value) this.#clocks.add(name);
    }
  }

  /** Takes a successful operation. `isSupplied` says whether a field that was used has its result. */
  addAnswer(f: string, isSupplied: boolean, unused: readonly RecordField[]): void {
    if (isSupplied) return void this.#results.set(f, null);
    if (unused.length === 0 || this.#results.get(f) === null || !hasResult(f)) return;
    for (const { name, normalizedName, value } of unused)
      if (isResult(normalizedName, value)) this.#results.getOrInsert(f, new Set())!.add(name);
  }

  /** Takes a line that is no operation, or the object around the operations. */
  addHeader(header: { readonly [name: string]: Json }): readonly RecordField[] {
    const fields = new FieldLookup(header).fields();
    const nested = fields.flatMap(({ value }) => (isObject(value) ? new FieldLookup(value).fields() : []));
    const initial = [...fields, ...nested].find(isInitialValue);
    this.initial ??= initial?.value;
    return fields.filter((field) => field !== initial);
  }

  /** A header has no part of an operation, so its fields are only named. */
  addUnusedOfHeader(fields: readonly RecordField[]): void {
    for (const { name } of fields.slice(0, MAX_LISTED_FIELDS)) this.#unused.add(name);
  }

  addSkipped(line: number): void {
    (this.#skipped ??= { first: line, count: 0 }).count++;
  }

  addLine({ index, type }: Op, line: number): void {
    if (this.#hasOwnIndices) return;
    if (index >= this.#lines.length) {
      const grown = new Int32Array(2 * index + 1024);
      grown.set(this.#lines);
      this.#lines = grown;
    }
    this.#lines[index] = line;
    if (type !== 'invoke') return;
    this.#sharesLines ||= line === this.#lastInvocationLine;
    this.#lastInvocationLine = line;
  }

  /** A file with indices has its own numbers for ops, and one with several operations on a line has no better ones. */
  get origins(): Origins {
    const hasLines = !this.#hasOwnIndices && !this.#sharesLines;
    return { clients: new Map(this.clients), lines: hasLines ? this.#lines.slice() : undefined };
  }

  /** Called before the ops are emitted in another order. */
  forgetOrigins(): void {
    this.clients.clear();
    this.#lastInvocationLine = 0;
  }

  get suspects(): readonly SuspectField[] {
    const clocks = this.hasIndices || this.hasTimes ? [] : [...this.#clocks];
    const results = new Set([...this.#results.values()].flatMap((names) => [...(names ?? [])]));
    return [
      ...clocks.map((name): SuspectField => ({ name, role: 'time' })),
      ...[...results].map((name): SuspectField => ({ name, role: 'result' })),
    ];
  }

  /** Says what was left out. `usedElsewhere` has the fields that a user's model reads. */
  describe(usedElsewhere: ReadonlySet<string>): readonly string[] {
    const names = [...this.#unused.difference(usedElsewhere)];
    const others = names.length - MAX_LISTED_FIELDS;
    const listed = others > 0 ? [...names.slice(0, MAX_LISTED_FIELDS), `${others} more`] : names;
    const { first, count = 0 } = this.#skipped ?? {};
    const skipped =
      count === 1 ? `line ${first} is` : `${formatWithCommas(count)} lines from line ${first} on are`;
    return [
      ...(names.length > 0 ? [`fields that were not used: ${joinWithAnd(listed)}`] : []),
      ...(count > 0 ? [`${skipped} skipped, for lack of a process, a function and a value`] : []),
    ];
  }
}

/** Returns whether a header's field gives the object's initial value. Fields such as `init: true` and `initial_state: empty` do not. */
function isInitialValue({ normalizedName: name, value }: RecordField): boolean {
  if (name === 'init') return typeof value === 'number' || typeof value === 'object';
  return (
    INITIAL_NAME.test(name) && !(name.endsWith('state') && typeof value === 'string' && NO_STATE.test(value))
  );
}

function isClock(name: string, value: Json): boolean {
  if (DURATION_NAME.test(name) || typeof value === 'boolean') return false;
  if (typeof value === 'string' && !CLOCK_READING.test(value)) return ISO_DATE.test(value);
  return CLOCK_NAME.test(name);
}

/** The result of a write, such as a revision, is not judged. */
const hasResult = (f: string): boolean => functionKind(f) !== 'write' || /^(?:del|remove)/i.test(f);

function isResult(name: string, value: Json): boolean {
  const isStatus = value === null || value === true || statusWord(value) !== undefined || isHttpStatus(value);
  return (
    RESULT_NAME.test(name) &&
    !isStatus &&
    !isCountField(name) &&
    !CLOCK_NAME.test(name) &&
    !SENDER_NAME.test(name)
  );
}
