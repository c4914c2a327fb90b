/** Adapts a model from the user's code for the checkers, and attributes its exceptions to that code. */
import { ILLEGAL, type Model } from 'porcupine-ts';
import type { Input, Output } from '../linearizable/recorded-operations.ts';

/** An exception in a function of the user's model. The message includes the location. */
export class ModelError extends Error {
  override readonly name = 'ModelError';
}

export interface UserModel extends Model<unknown, Input, Output> {
  /** The model as the user supplied it. */
  readonly source: Model<unknown, Input, Output>;
  /** Returns and clears the first exception. The search catches exceptions, so they are also kept here. */
  takeError(): ModelError | undefined;
  /** Called with the arguments and the result of each call of the user's `step`. */
  onStep?: ((state: unknown, input: Input, output: Output | undefined, next: unknown) => void) | undefined;
}

const OPTIONAL_METHODS = [
  'equal',
  'hash',
  'partition',
  'pure',
  'subsumes',
  'effect',
  'lineage',
  'text',
  'describeOperation',
  'describeState',
] as const;

/** Tests for a property, not a class, because the bundle and the package each have a copy of this module. */
export function isUserModel(model: Model | undefined): model is Model & UserModel {
  return model !== undefined && 'source' in model && 'takeError' in model;
}

export function wrapUserModel(originalModel: Model<unknown, never, never> | Model): Model {
  const source = originalModel as Model<unknown, Input, Output>;
  let firstError: ModelError | undefined;
  const guarded = (method: 'init' | 'step' | 'keyOf' | (typeof OPTIONAL_METHODS)[number]) => {
    const call = source[method] as (...args: unknown[]) => unknown;
    return (...args: unknown[]): unknown => {
      try {
        return call.apply(source, args);
      } catch (cause) {
        // The deadline passed within a step of a nondeterministic model.
        if (cause instanceof Error && cause.name === 'OutOfBudget') throw cause;
        const error = new ModelError(errorMessage(source.name, method, args, cause));
        firstError ??= error;
        throw error;
      }
    };
  };
  const keyOf = source.keyOf ? guarded('keyOf') : ({ key }: Input): unknown => key;
  const guardedStep = guarded('step');
  const step = (state: unknown, input: Input, output: Output | undefined): unknown => {
    const next = guardedStep(state, input, output);
    // A model may import ILLEGAL from an earlier release, in which the symbol was not registered.
    const result = typeof next === 'symbol' && next.description === 'illegal' ? ILLEGAL : next;
    model.onStep?.(state, input, output, result);
    return result;
  };
  const model: UserModel = {
    describeOperation,
    ...Object.fromEntries(
      OPTIONAL_METHODS.flatMap((method) => (source[method] ? [[method, guarded(method)]] : [])),
    ),
    ...(source.collection && { collection: source.collection }),
    // Worker threads create models by name and must not mistake this one for a built-in model.
    name: `${source.name || 'a model'}, your own`,
    init: guarded('init'),
    keyOf(input) {
      const key = keyOf(input) ?? '';
      return typeof key === 'string' ? key : JSON.stringify(key);
    },
    step(state, input, output) {
      const next = step(state, input, output);
      // A history records a missing result and a result equal to the argument in the same way, so try both
      // interpretations.
      const isAmbiguous = output !== undefined && isEmpty(output) && input.value !== undefined;
      return next === ILLEGAL && isAmbiguous ? step(state, input, { value: input.value }) : next;
    },
    source,
    takeError() {
      const error = firstError;
      firstError = undefined;
      return error;
    },
  };
  return model as Model;
}

function isEmpty({ value, ok }: Output): boolean {
  return value === undefined && ok === undefined;
}

/** For example `put k1 "a"` or `get k1 → "a"`. */
export function describeOperation({ f, key, value }: Input, output: Output | undefined): string {
  const words = [f, key, value === undefined ? undefined : JSON.stringify(value)];
  const result = output?.ok ?? output?.value;
  return `${words.filter((word) => word !== undefined).join(' ')}${result === undefined ? '' : ` → ${JSON.stringify(result)}`}`;
}

function errorMessage(name: string, method: string, args: readonly unknown[], cause: unknown): string {
  const frame = cause instanceof Error ? /^\s+at .*?([^/\\(]+:\d+:\d+)\)?$/m.exec(cause.stack ?? '') : null;
  const [, input, output] = args as [unknown, Input, Output | undefined];
  const operation = method === 'step' ? ` for ${describeOperation(input, output)}` : '';
  const hint =
    method === 'step' && output === undefined ? '; output is undefined if the outcome is unknown' : '';
  return `${method}() of your model "${name}" threw${operation}: ${String(cause)}${frame ? ` (${frame[1]})` : ''}${hint}`;
}
