/** Determines which type of object a workload operates on. Clients need it because `add` and `read` are ambiguous. */
import type { Model } from 'porcupine-ts';
import { traitsOfCheck } from '../checkers/catalogue.ts';
import type { Invocation, Json } from '../systems/contract.ts';
import type { WorkloadTraits } from './types.ts';

const TYPE_BY_MODEL: { readonly [model: string]: string } = {
  kv: 'kv',
  register: 'kv',
  'string-append': 'text',
  set: 'set',
  counter: 'counter',
  log: 'log',
  stack: 'stack',
  'fifo-queue': 'queue',
  'unordered-queue': 'queue',
  'priority-queue': 'queue',
  mutex: 'lock',
  'owned-mutex': 'lock',
  'reentrant-mutex': 'lock',
  'fenced-mutex': 'lock',
  semaphore: 'lock',
};

/** Returns the declared type, or the type that the model or the checks imply; undefined if nothing implies one. */
export function objectTypeOf({ object, model, checks, functions }: WorkloadTraits): string | undefined {
  if (object !== undefined) return object;
  if (model !== undefined && Object.hasOwn(TYPE_BY_MODEL, model.name)) return TYPE_BY_MODEL[model.name];
  const checked = checks.flatMap((check) => traitsOfCheck(check).object ?? [])[0];
  if (checked !== undefined) return checked;
  if (Object.hasOwn(functions, 'transfer')) return 'bank';
  return model !== undefined && Object.hasOwn(functions, 'add') ? typeByInitialState(model) : undefined;
}

/** A custom model with `add` is a counter if it starts with a number, and a set if it starts with a collection. */
function typeByInitialState(model: Model): string | undefined {
  const state: unknown = model.init();
  if (typeof state === 'number' || typeof state === 'bigint') return 'counter';
  return Array.isArray(state) || state instanceof Set ? 'set' : undefined;
}

/** Returns a function that gives the object type of each invocation of one run, in the order of invocation. */
export function objectTypeResolver(workload: WorkloadTraits): (invocation: Invocation) => string | undefined {
  const declared = objectTypeOf(workload);
  // A read step does not show whether its key is a list or a register, so assume registers until the first append. Both
  // types read as empty before that.
  let areLists = declared === 'lists' || declared === 'bank';
  return ({ f, value }) => {
    if (f !== 'txn') return declared;
    areLists ||=
      Array.isArray(value) && value.some((step: Json) => Array.isArray(step) && step[0] === 'append');
    return areLists ? 'lists' : 'registers';
  };
}
