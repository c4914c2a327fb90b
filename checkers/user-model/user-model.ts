/** Adapts a model from the user's code for the checkers, and attributes its exceptions to that code. */
import { inspect, isDeepStrictEqual, types } from 'node:util';
import {
  INTERCHANGEABLE_WITH,
  isBuiltIn,
  labelOfKey,
  mapModel,
  models,
  splitByModel,
  splittersOf,
  validateMembers,
  withProvenHints,
  type Model,
} from 'porcupine-ts';
import type { Input, Output } from '../linearizable/recorded-operations.ts';
import { AbsentFields } from './absent-fields.ts';

/** An exception in a function of the user's model. The message includes the location. */
export class ModelError extends Error {
  override readonly name = 'ModelError';
}

type RecordedModel = Model<unknown, Input, Output>;

export interface UserModel extends RecordedModel {
  /** The model as the user supplied it. */
  readonly source: RecordedModel;
  /** The model under the user's name, with its own exceptions. */
  readonly unguarded: RecordedModel;
  /** Whether the model has read the `process` of an input from `watchProcess`. */
  readsProcess: boolean;
  readonly absentFields: AbsentFields;
  /** Further fields for the model's inputs, by the index of the invocation. */
  readonly extraFields: Map<number, object>;
  /** Returns and clears the first exception. The search catches exceptions, so they are also kept here. */
  takeError(): ModelError | undefined;
  /** Called with the arguments and the result of each call of the user's `step`. */
  onStep?: ((state: unknown, input: Input, output: Output | undefined, next: unknown) => void) | undefined;
}

/** Tests for a property, not a class, because the bundle and the package each have a copy of this module. */
export function isUserModel(model: Model | undefined): model is Model & UserModel {
  return model !== undefined && 'source' in model && 'takeError' in model;
}

/** `decode` converts an input or output to the form that the model expects. Throws `TypeError` for an unusable member. */
export function wrapUserModel(
  originalModel: Model<unknown, never, never> | Model,
  decode?: <T>(part: T) => T,
): Model {
  validateMembers(originalModel);
  const source = withProvenHints(originalModel as RecordedModel);
  const name = source.name || 'a model';
  const { keyOf, partition } = splittersOf(source);
  const decoding = mapModel({ describeOperation, ...mapModel(source), name }, decode);
  const base = isBuiltInLock(source) ? mapModel(decoding, falseAsRefusal) : decoding;
  const unguarded: RecordedModel = {
    ...base,
    step: Object.assign(
      (state: unknown, input: Input, output: Output | undefined): unknown =>
        isMismatch(output) ? stepMismatch(base, state, input) : base.step(state, input, output),
      base.step,
    ),
  };

  let firstError: ModelError | undefined;
  const guard = <F extends (...args: never[]) => unknown>(method: string, call: F): F =>
    ((...args: never[]): unknown => {
      try {
        return call(...args);
      } catch (cause) {
        // The deadline passed within a step of a nondeterministic model.
        if (types.isNativeError(cause) && cause.name === 'OutOfBudget') throw cause;
        const error = new ModelError(errorMessage(name, method, args, cause));
        firstError ??= error;
        throw error;
      }
    }) as F;
  const { keyOf: _, partition: __, ...members } = unguarded;
  const step = guard('step', unguarded.step);
  const partitioner = { name, ...(partition && { partition: base.partition! }) };

  const model: UserModel = {
    ...members,
    ...Object.fromEntries(
      Object.entries(members).flatMap(([method, call]) =>
        typeof call === 'function' ? [[method, guard(method, call)]] : [],
      ),
    ),
    // Worker threads create models by name and must not mistake this one for a built-in model.
    name: `${name}, your own`,
    // A `partition` without `keyOf` gets the whole history.
    keyOf: guard('keyOf', (input: Input) =>
      labelOfKey(keyOf ? base.keyOf!(input) : partition ? '' : input.key),
    ),
    ...(partition && {
      partition: guard<NonNullable<RecordedModel['partition']>>('partition', (operations) =>
        splitByModel(partitioner, [{ label: '', operations }]),
      ),
    }),
    step(state, input, output) {
      const next = step(state, input, output);
      model.onStep?.(state, input, output, next);
      return next;
    },
    source,
    unguarded,
    readsProcess: false,
    absentFields: new AbsentFields(source),
    extraFields: new Map(),
    takeError() {
      const error = firstError;
      firstError = undefined;
      return error;
    },
  };
  return model as Model;
}

/**
 * Returns an input that the search takes for equal to those of other processes. Of equal operations of unknown outcome
 * it tries only one, which saves exponential time. That can miss an order if the model reads the process, so the input
 * notes when it does, and `audit.ts` then repeats the check.
 */
export function watchProcess(model: UserModel, input: Input): Input {
  if (model.readsProcess) return input;
  const { process, ...request } = input;
  const watched = {
    ...request,
    get process() {
      model.readsProcess = true;
      return process!;
    },
  };
  return Object.defineProperty(watched, INTERCHANGEABLE_WITH, { value: request });
}

/** A built-in model may be passed as an object, such as `mutex()`. */
function isBuiltInLock(model: RecordedModel): boolean {
  return isBuiltIn(model) && 'acquire' in models[model.name]!.functions;
}

function falseAsRefusal<T>(part: T): T {
  const isFalse = (part as Output | undefined)?.value === false && !('f' in (part as object));
  return isFalse ? ({ ok: false } as T) : part;
}

/** Whether the output is that of a `cas` that was recorded as `fail`, with the error `mismatch`. */
function isMismatch(output: Output | undefined): boolean {
  return output?.ok === false && output.value === undefined;
}

/** A model that does not read `ok` would take a mismatch for a success. For such a model it has no effect, like any `fail`. */
function stepMismatch(model: RecordedModel, state: unknown, input: Input): unknown {
  let isRead = false;
  const output = {
    get ok() {
      isRead = true;
      return false;
    },
  };
  try {
    const next = model.step(state, input, output);
    return isRead ? next : state;
  } catch (error) {
    if (isRead) throw error;
    return state;
  }
}

/** For example `put k1 "a"` or `get k1 → "a"`. */
function describeOperation({ f, key, value }: Input, output: Output | undefined): string {
  const words = [f, key, value === undefined ? undefined : describeValue(value)];
  const result = output?.value === undefined ? output?.ok : output.value;
  return `${words.filter((word) => word !== undefined).join(' ')}${result === undefined ? '' : ` → ${describeValue(result)}`}`;
}

/** JSON, unless that would hide or change a part of the value. */
function describeValue(value: unknown): string {
  try {
    const json = JSON.stringify(value);
    if (isDeepStrictEqual(JSON.parse(json), value)) return json;
  } catch {
    // It has a bigint.
  }
  return inspect(value, { breakLength: Infinity, compact: true, depth: 6 });
}

function errorMessage(name: string, method: string, args: readonly unknown[], cause: unknown): string {
  // `splitByModel` and `toModel` name the method themselves.
  if (cause instanceof TypeError && cause.message.startsWith(`${method}() of your model`))
    return cause.message;
  // A test runner may add a query to the file's URL.
  const frame = types.isNativeError(cause)
    ? /^\s+at .*?([^/\\(?]+)(?:\?[^/\\]*)?(:\d+:\d+)\)?$/m.exec(cause.stack ?? '')
    : null;
  const [, input, output] = args as [unknown, Input, Output | undefined];
  const operation = method === 'step' ? ` for ${describeOperation(input, output)}` : '';
  const hint =
    method === 'step' && output === undefined ? '; output is undefined if the outcome is unknown' : '';
  return `${method}() of your model "${name}" threw${operation}: ${String(cause)}${frame ? ` (${frame[1]}${frame[2]})` : ''}${hint}`;
}
