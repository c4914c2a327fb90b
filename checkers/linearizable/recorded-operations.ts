/**
 * Stores the operations of a history in columns, and creates short-lived operation objects on access. Keeping a million
 * operations would make the garbage collector move three million objects, which is slower than recreating them. Also
 * stores times and nodes, which are needed only for the few operations that are displayed.
 *
 * `recording` is the input of the checker, and is updated as operations are added.
 */
import { Recording, type Model, type Operation } from 'porcupine-ts';
import { CAS_MISMATCH_ERROR, type Json, type Op, type ProcessId } from '../../history/op.ts';
import { FunctionNameMap } from '../by-function.ts';

export interface Input {
  readonly f: string;
  readonly key?: string;
  readonly value?: Json;
  readonly process?: ProcessId;
}

export interface Output {
  readonly value?: Json;
  readonly ok?: boolean;
}

/** The fields of an invocation that describe the client's request. */
export interface RequestFields {
  readonly index: number;
  readonly f: string;
  readonly key?: string | undefined;
  readonly value?: Json | undefined;
  readonly process: ProcessId;
  /** See `Op.client`. A model gets it in place of the process. */
  readonly client?: number | undefined;
}

export interface OperationTiming {
  /** The invocation time in ns. */
  readonly invokedAt: number;
  /**
   * The completion time in ns. For an unknown outcome, the time at which the client gave up, or null if it never did.
   */
  readonly completedAt: number | null;
  readonly node: string | null;
}

/** The operations on some keys, and the invocations on other keys that have some arguments. */
export interface Selection {
  hasKey(key: string): boolean;
  hasValue(value: Json): boolean;
}

/** Operations per chunk, and the initial capacity of the first chunk, since most histories are short. */
const CHUNK_CAPACITY = 1 << 12;
const FIRST_CHUNK_CAPACITY = 1 << 6;
const FLOATS_PER_ROW = 5;
const CALL_COLUMN = 0;
const RETURN_COLUMN = 1;
const PROCESS_COLUMN = 2;
const INVOKED_COLUMN = 3;
const COMPLETED_COLUMN = 4;
const INTS_PER_ROW = 4;
const FUNCTION_COLUMN = 0;
const KEY_COLUMN = 1;
const NODE_COLUMN = 2;
const OUTPUT_COLUMN = 3;
/** The number that is stored for an operation without a key. */
const NO_KEY = -1;

/** The outputs that have no value. An operation stores an index into this list. */
const VALUELESS_OUTPUTS: readonly (Output | undefined)[] = [undefined, {}, { ok: true }, { ok: false }];
/** The code of an output whose value is stored in the `results` column. */
const VALUE_OUTPUT_CODE = VALUELESS_OUTPUTS.length;
/** The code of an output that has such a value, and an `ok` that is false only if the value is. */
const VALUE_AND_OK_CODE = VALUE_OUTPUT_CODE + 1;

class Chunk {
  #floatColumns: Float64Array;
  #intColumns: Int32Array;
  readonly values: (Json | undefined)[] = [];
  readonly results: (Json | undefined)[] = [];

  constructor(operations: number) {
    this.#floatColumns = new Float64Array(FLOATS_PER_ROW * operations);
    this.#intColumns = new Int32Array(INTS_PER_ROW * operations);
  }

  get floats(): Float64Array {
    return this.#floatColumns;
  }

  get ints(): Int32Array {
    return this.#intColumns;
  }

  /** Grows the chunk to hold an operation at position `at`. */
  growTo(at: number): void {
    if (INTS_PER_ROW * at < this.#intColumns.length) return;
    const floats = this.#floatColumns;
    const ints = this.#intColumns;
    this.#floatColumns = new Float64Array(2 * floats.length);
    this.#floatColumns.set(floats);
    this.#intColumns = new Int32Array(2 * ints.length);
    this.#intColumns.set(ints);
  }
}

/** Converts invocations to a model's inputs. */
export interface InputReader {
  /** Whether inputs include the process. */
  readonly needsProcess: boolean;
  inputOf(request: RequestFields): Input;
  /** Like `inputOf`, for an operation of unknown outcome. */
  inputOfUnknown(request: RequestFields): Input;
}

/** Interns recurring strings as numbers. */
class StringInterner {
  readonly texts: (string | undefined)[] = [];
  readonly #numberByText = new Map<string | undefined, number>();
  #lastText: string | undefined;
  #lastNumber = -1;

  intern(text: string | undefined): number {
    if (text === this.#lastText && this.#lastNumber >= 0) return this.#lastNumber;
    const number = this.#numberByText.getOrInsertComputed(text, () => this.texts.push(text) - 1);
    this.#lastText = text;
    this.#lastNumber = number;
    return number;
  }
}

/** An operation's `id` and `call` are its invocation index, and `return` is its completion index. */
export class RecordedOperations {
  readonly recording: Recording<unknown, Input, Output>;
  readonly #reader: InputReader;
  readonly #clientsByCall = new Map<number, number>();
  readonly #chunks: Chunk[] = [];
  #lastChunk = new Chunk(0);
  readonly #functionNames: string[] = [];
  readonly #functions = new FunctionNameMap((f) => this.#functionNames.push(f) - 1);
  readonly #nodes = new StringInterner();
  /** Numbers the keys for a user's model, whose partitions may mix keys. Built-in models store the partition's number instead. */
  readonly #keys: StringInterner | undefined;
  #length = 0;

  /** `model` is the sequential specification of a single key. */
  constructor(reader: InputReader, model: Model<unknown, Input, Output>, isUserModel = false) {
    this.#reader = reader;
    this.#keys = isUserModel ? new StringInterner() : undefined;
    // `replay` steps the model as operations arrive, before the timeout starts, so a user's slow `step` would escape it.
    this.recording = new Recording(model, { operations: this, replay: !isUserModel });
  }

  get length(): number {
    return this.#length;
  }

  /** An undefined `output` means that the outcome is unknown. */
  add(invocation: Op, completion: Op | undefined, output: Output | undefined): void {
    const at = this.#length++ % CHUNK_CAPACITY;
    if (at === 0) {
      this.#lastChunk = new Chunk(this.#chunks.length === 0 ? FIRST_CHUNK_CAPACITY : CHUNK_CAPACITY);
      this.#chunks.push(this.#lastChunk);
    }
    const chunk = this.#lastChunk;
    chunk.growTo(at);
    const { floats, ints, values, results } = chunk;
    const { index: id, f, key, value, client } = invocation;
    if (client !== undefined) this.#clientsByCall.set(id, client);
    const process = invocation.process as number; // clients have numeric processes
    const end = output === undefined ? Infinity : completion!.index;
    const float = FLOATS_PER_ROW * at;
    floats[float + CALL_COLUMN] = id;
    floats[float + RETURN_COLUMN] = end;
    floats[float + PROCESS_COLUMN] = process;
    floats[float + INVOKED_COLUMN] = invocation.time;
    floats[float + COMPLETED_COLUMN] = completion?.time ?? NaN;
    const int = INTS_PER_ROW * at;
    const functionNumber = this.#functions.getOrCreate(f);
    const input = this.#reader.inputOf({ index: id, f, key, value, process, client });
    const partition = this.recording.partitionNamed(
      this.#keys ? this.recording.model.keyOf!(input) : (key ?? ''),
    );
    ints[int + FUNCTION_COLUMN] = functionNumber;
    ints[int + KEY_COLUMN] = key === undefined ? NO_KEY : (this.#keys?.intern(key) ?? partition);
    ints[int + NODE_COLUMN] = this.#nodes.intern(completion?.node ?? invocation.node);
    ints[int + OUTPUT_COLUMN] = outputCode(output);
    values[at] = value;
    results[at] = output?.value;
    this.recording.addTo(partition, { id, process, input, output, call: id, return: end });
  }

  at(index: number): Operation<Input, Output> {
    const { floats, ints, values, results } = this.#chunks[Math.floor(index / CHUNK_CAPACITY)]!;
    const at = index % CHUNK_CAPACITY;
    const id = floats[FLOATS_PER_ROW * at + CALL_COLUMN]!;
    const process = floats[FLOATS_PER_ROW * at + PROCESS_COLUMN]!;
    const output = ints[INTS_PER_ROW * at + OUTPUT_COLUMN]!;
    return {
      id,
      process,
      input: this.#buildInput(
        id,
        ints[INTS_PER_ROW * at + FUNCTION_COLUMN]!,
        ints[INTS_PER_ROW * at + KEY_COLUMN]!,
        values[at],
        process,
        output === 0,
      ),
      output: decodeOutput(output, results[at]!),
      call: id,
      return: floats[FLOATS_PER_ROW * at + RETURN_COLUMN]!,
    };
  }

  #buildInput(
    index: number,
    functionNumber: number,
    on: number,
    value: Json | undefined,
    process: number,
    isUnknown: boolean,
  ): Input {
    const key = this.#keyText(on);
    const client = this.#clientsByCall.size === 0 ? undefined : this.#clientsByCall.get(index);
    const request = { index, f: this.#functionNames[functionNumber]!, key, value, process, client };
    return isUnknown ? this.#reader.inputOfUnknown(request) : this.#reader.inputOf(request);
  }

  /**
   * Returns the history of a built-in model up to the completion of its first `count` operations. It has no nodes, and no
   * completions of unknown outcome. A `fail` is a refusal that the model judges, such as the mismatch of a `cas`.
   */
  toOps(count = this.#length): readonly Op[] {
    const ops: Op[] = [];
    let end = -1;
    for (let i = 0; i < this.#length; i++) {
      const { floats } = this.#chunks[Math.floor(i / CHUNK_CAPACITY)]!;
      const row = FLOATS_PER_ROW * (i % CHUNK_CAPACITY);
      if (i >= count && floats[row + CALL_COLUMN]! > end) continue;

      const [invocation, completion] = this.opsAt(i);
      ops.push(invocation);
      if (completion === undefined || i >= count) continue;
      ops.push(completion);
      end = completion.index;
    }
    return ops.sort((a, b) => a.index - b.index);
  }

  /** Returns the ops of one operation, as `toOps` has them. */
  opsAt(position: number): readonly [invocation: Op] | readonly [invocation: Op, completion: Op] {
    const { floats } = this.#chunks[Math.floor(position / CHUNK_CAPACITY)]!;
    const row = FLOATS_PER_ROW * (position % CHUNK_CAPACITY);
    const { process, input, output, call, return: index } = this.at(position);
    const { f, key = '', value = null } = input;
    const invocation: Op = {
      index: call,
      time: floats[row + INVOKED_COLUMN]!,
      process,
      type: 'invoke',
      f,
      key,
      value,
    };
    if (output === undefined) return [invocation];

    const type = output.ok === false ? 'fail' : 'ok';
    const time = floats[row + COMPLETED_COLUMN]!;
    return [invocation, { index, time, process, type, f, key, value: output.value ?? null }];
  }

  /**
   * Passes on the selected operations that have a known outcome, as ops in the order of the history.
   */
  replayKnown({ hasKey, hasValue }: Selection, onOp: (op: Op) => void): void {
    const calls = new Float64Array(this.#length);
    const byCall: number[] = [];
    const byReturn: number[] = [];
    for (let position = 0; position < this.#length; position++) {
      const { floats, ints, values } = this.#chunks[Math.floor(position / CHUNK_CAPACITY)]!;
      const at = position % CHUNK_CAPACITY;
      if (floats[FLOATS_PER_ROW * at + RETURN_COLUMN] === Infinity) continue;
      if (hasKey(this.#keyText(ints[INTS_PER_ROW * at + KEY_COLUMN]!) ?? '')) byReturn.push(position);
      else if (values[at] == null || !hasValue(values[at])) continue;

      // The order of completions is nearly that of the calls, so an insertion sort is fastest.
      const call = (calls[position] = floats[FLOATS_PER_ROW * at + CALL_COLUMN]!);
      let place = byCall.length;
      for (; place > 0 && calls[byCall[place - 1]!]! > call; place--) byCall[place] = byCall[place - 1]!;
      byCall[place] = position;
    }

    let called = 0;
    for (const position of byReturn) {
      const completion = this.#opAt(position, true);
      while (called < byCall.length && calls[byCall[called]!]! < completion.index)
        onOp(this.#opAt(byCall[called++]!, false));
      onOp(completion);
    }
    while (called < byCall.length) onOp(this.#opAt(byCall[called++]!, false));
  }

  #opAt(position: number, isCompletion: boolean): Op {
    const { floats, ints, values, results } = this.#chunks[Math.floor(position / CHUNK_CAPACITY)]!;
    const at = position % CHUNK_CAPACITY;
    const isMismatch =
      isCompletion && VALUELESS_OUTPUTS[ints[INTS_PER_ROW * at + OUTPUT_COLUMN]!]?.ok === false;
    return {
      index: floats[FLOATS_PER_ROW * at + (isCompletion ? RETURN_COLUMN : CALL_COLUMN)]!,
      time: floats[FLOATS_PER_ROW * at + (isCompletion ? COMPLETED_COLUMN : INVOKED_COLUMN)]!,
      process: floats[FLOATS_PER_ROW * at + PROCESS_COLUMN]!,
      type: isMismatch ? 'fail' : isCompletion ? 'ok' : 'invoke',
      f: this.#functionNames[ints[INTS_PER_ROW * at + FUNCTION_COLUMN]!]!,
      key: this.#keyText(ints[INTS_PER_ROW * at + KEY_COLUMN]!),
      value: isCompletion ? results[at] : values[at],
      client: isCompletion ? undefined : this.#clientsByCall.get(floats[FLOATS_PER_ROW * at + CALL_COLUMN]!),
      node: this.#nodes.texts[ints[INTS_PER_ROW * at + NODE_COLUMN]!],
      error: isMismatch ? CAS_MISMATCH_ERROR : undefined,
    };
  }

  #keyText(on: number): string | undefined {
    return on === NO_KEY ? undefined : (this.#keys?.texts[on] ?? this.recording.labelOf(on));
  }

  /** Returns the operations whose invocations have these indexes, by index, each under its client’s first process. Takes linear time. */
  findAll(ids: ReadonlySet<number>): ReadonlyMap<number, Operation<Input, Output> & OperationTiming> {
    const found = new Map<number, Operation<Input, Output> & OperationTiming>();
    for (let i = 0; i < this.#length && found.size < ids.size; i++) {
      const { floats, ints } = this.#chunks[Math.floor(i / CHUNK_CAPACITY)]!;
      const at = i % CHUNK_CAPACITY;
      const id = floats[FLOATS_PER_ROW * at + CALL_COLUMN]!;
      if (!ids.has(id)) continue;
      const completed = floats[FLOATS_PER_ROW * at + COMPLETED_COLUMN]!;
      const operation = this.at(i);
      found.set(id, {
        ...operation,
        process: this.#clientsByCall.get(id) ?? operation.process,
        invokedAt: floats[FLOATS_PER_ROW * at + INVOKED_COLUMN]!,
        completedAt: Number.isNaN(completed) ? null : completed,
        node: this.#nodes.texts[ints[INTS_PER_ROW * at + NODE_COLUMN]!] ?? null,
      });
    }
    return found;
  }
}

function decodeOutput(code: number, value: Json): Output | undefined {
  if (code < VALUE_OUTPUT_CODE) return VALUELESS_OUTPUTS[code];
  return code === VALUE_OUTPUT_CODE ? { value } : { value, ok: value !== false };
}

function outputCode(output: Output | undefined): number {
  if (output === undefined) return 0;
  if (output.value !== undefined) return output.ok === undefined ? VALUE_OUTPUT_CODE : VALUE_AND_OK_CODE;
  return output.ok === undefined ? 1 : output.ok ? 2 : 3;
}
