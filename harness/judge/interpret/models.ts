/**
 * Finds the models that support a history's functions, and validates arguments so that an unsupported op is reported
 * with its position.
 */
import { models } from 'porcupine-ts';
import { incDecToAdd, conversionFor } from './edn-words.ts';
import { FunctionNameMap } from '../../../checkers/by-function.ts';
import { OperationReader } from '../../../checkers/linearizable/operations.ts';
import { excerpt } from '../../../history/notation.ts';
import { isClientOp, type Op, type ProcessId } from '../../../history/op.ts';
import { matchingFunction } from './operations/function-names.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';

/** The required type of an invocation's value. With `any`, the model validates the value. */
type ArgumentType = 'none' | 'value' | 'text' | 'pair' | 'any';

type ArgumentTypes = { readonly [f: string]: ArgumentType };

/** The most commonly used models. */
const COMMON_MODELS: { readonly [model: string]: ArgumentTypes } = {
  register: { read: 'none', write: 'value', cas: 'pair' },
  kv: { get: 'none', put: 'value', append: 'text', cas: 'pair', delete: 'none' },
};

/** The functions of each model, by model name. */
export const MODELS: { readonly [name: string]: ArgumentTypes } = {
  ...Object.fromEntries(
    Object.values(models).map(({ name, functions }) => [
      name,
      Object.fromEntries(Object.keys(functions).map((f) => [f, 'any' as const])),
    ]),
  ),
  'cas-register': COMMON_MODELS['register']!,
  ...COMMON_MODELS,
};

/**
 * Returns the first common model that supports all of `functions`, or else every model that does. Synonyms are tried
 * only if no model matches the exact names.
 */
export function findSupportingModels(functions: readonly string[]): readonly string[] {
  const having = (
    names: readonly string[],
    has: (knownFunctions: readonly string[], f: string) => boolean,
  ): readonly string[] => names.filter((name) => functions.every((f) => has(Object.keys(MODELS[name]!), f)));
  const byName = (knownFunctions: readonly string[], f: string): boolean => knownFunctions.includes(f);
  const byWord = (knownFunctions: readonly string[], f: string): boolean =>
    matchingFunction(f, knownFunctions) !== undefined;
  for (const has of [byName, byWord]) {
    const [common] = having(Object.keys(COMMON_MODELS), has);
    if (common !== undefined) return [common];
    const all = having(
      Object.keys(MODELS).filter((name) => name !== 'atomic-counter' && name !== 'versioned-register'),
      has,
    );
    if (all.length > 0) return all;
  }
  return [];
}

/** Whether `--init` applies to the model. */
export function acceptsInitialValue(name: string | undefined): boolean {
  return [
    'register',
    'cas-register',
    'versioned-register',
    'kv',
    'multi-register',
    'counter',
    'atomic-counter',
    'semaphore',
  ].includes(name ?? '');
}

/** Returns a function that takes the ops of a history in order and reports any that the model cannot interpret. */
export function unsupportedOpDetector(name: string): (op: Op) => string | undefined {
  const argumentTypes = new Map(Object.entries(MODELS[name]!));
  const argumentOf = new FunctionNameMap((f) => argumentTypes.get(f));
  const probe =
    Object.hasOwn(COMMON_MODELS, name) || name === 'cas-register' ? undefined : createOpValidator(name);
  return (op) => {
    if (!isClientOp(op)) return undefined;
    const argument = argumentOf.getOrCreate(op.f);
    if (argument === undefined) {
      const names = [...argumentTypes.keys()];
      return `expected a function of the model ${name} (${names.join(', ')}), but found ${op.f}; to map it to one of them, use --map ${names[0]}=${shellWord(op.f)}`;
    }
    if (argument === 'any') return probe?.(op);
    if (op.type !== 'invoke' || argument === 'none') return undefined;
    if (op.value === undefined) return `expected a value for ${op.f}, but found none`;
    if (argument === 'text' && typeof op.value !== 'string') return `expected a string for ${op.f}`;
    if (argument === 'pair' && !(Array.isArray(op.value) && op.value.length === 2))
      return `expected [expected, new] for ${op.f}, but found ${excerpt(op.value)}`;
    return undefined;
  };
}

/**
 * Returns a function that applies an op to the model's initial state. Models throw a `TypeError` for a value of the
 * wrong type, so a malformed op is found while its line number is still known.
 */
function createOpValidator(name: string): (op: Op) => string | undefined {
  const entry = models[name]!;
  const model = entry.make();
  const initial = model.init();
  const reader = new OperationReader(model);
  const convert = name.endsWith('counter') ? incDecToAdd : (conversionFor(name) ?? ((op: Op): Op => op));
  const invocations = new Map<ProcessId, Op>();
  return (read) => {
    const op = convert(read);
    if (op.type === 'invoke') invocations.set(op.process, op);
    else if (op.type !== 'ok') return undefined;
    const invocation = invocations.get(op.process) ?? op;
    try {
      const outcome = op.type === 'ok' ? reader.outcomeOf(invocation, op) : undefined;
      const input = reader.inputOf(invocation);
      const output = outcome?.kind === 'known' ? outcome.output : undefined;
      model.step(initial, input, output);
      model.effect?.(input, output);
      model.collection?.event(input, output);
      return undefined;
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
      const role = op.type === 'invoke' ? 'argument' : 'result';
      return `expected ${`${op.f} ${entry.functions[op.f]}`.trim()} for the model ${name}, but found the ${role} ${excerpt(read.value)}`;
    }
  };
}
