/**
 * Several registers that are read and written atomically. They form one object, so there are no partitions. Operations
 * use Jepsen's formats:
 *
 *     txn    [['read', 'x', null], ['write', 'y', 2]]   → the same, with the read values filled in
 *     read   { x: null, y: null } or ['x', 'y']         → { x: 1, y: 2 }
 *     write  { x: 1, y: 2 }
 *
 * `read` and `write` also accept the steps of a `txn`, or a `key` with the arguments of a single register. In steps,
 * `r` and `w` abbreviate `read` and `write`. A transaction sees its own earlier writes.
 *
 * A register holds null until written, and a read of null observes that. With `nullReads: 'unknown'`, a read of null
 * observes nothing, as in Knossos, whose histories cannot distinguish null from an unknown result.
 */
import { refuteWithSuppliers } from '../counterexample/suppliers.ts';
import { isUnknown } from '../jit/compile.ts';
import { ILLEGAL, type Model, type Operation } from '../model.ts';
import { describeStep, type Answer } from './observe.ts';
import { withReasoning, type Projection, type Reasoning } from './reasoning.ts';
import { accessesOf, type MultiRegisterInput, type RegisterAccess } from './register-accesses.ts';
import { entries, get, hashOf, put, sameMap, removeKey, type TextMap } from './text-map.ts';
import { describeValue, sameValue, type Value } from './value.ts';

export interface MultiRegisterOptions {
  /** Initial value of each register. Unlisted registers start as null. */
  readonly initial?: Readonly<Record<string, Value>>;
  readonly nullReads?: 'null' | 'unknown';
}

/** Register values by key. Registers that hold null are omitted. */
export type MultiRegisterState = TextMap<Value>;

type MultiRegisterModel = Model<MultiRegisterState, MultiRegisterInput, Answer>;
type Accesses = typeof accessesOf;

/** Creates the model of several registers that one operation reads and writes atomically. */
export function multiRegister(options: MultiRegisterOptions = {}): MultiRegisterModel {
  const { initial = {}, nullReads = 'null' } = options;
  const accesses: Accesses = (input, output) => {
    const all = accessesOf(input, output);
    if (nullReads === 'null') return all;
    return all.map((access) =>
      access.f === 'read' && access.observedValue === null ? { ...access, observedValue: undefined } : access,
    );
  };
  const start = Object.entries(initial).reduce<MultiRegisterState>(assignRegister, null);
  return withReasoning(reasoningOnRegisters(accesses), modelOf(accesses, start));
}

function modelOf(accesses: Accesses, initial: MultiRegisterState): MultiRegisterModel {
  return {
    name: 'multi-register',
    init: () => initial,
    step(state, input, output) {
      let next = state;
      for (const access of accesses(input, output)) {
        if (access.f === 'write') next = assignRegister(next, [access.key, access.value]);
        else if (isObservation(access) && !sameValue(get(next, access.key) ?? null, access.observedValue))
          return ILLEGAL;
      }
      return next;
    },
    equal: sameMap,
    hash: hashOf,
    pure: (input, output) => accesses(input, output).every(({ f }) => f === 'read'),
    effect(input, output) {
      const all = accesses(input, output);
      if (all.some(isObservation)) return undefined;
      return all.some(({ f }) => f === 'write') ? { kind: 'update' } : { kind: 'noop' };
    },
    describeOperation: (input, output) => describeStep(input, output, 'refused'),
    describeState: (state) =>
      `{${[...entries(state)].map(([key, value]) => `${key}:${describeValue(value)}`).join(',')}}`,
  };
}

function reasoningOnRegisters(accesses: Accesses): Reasoning<MultiRegisterState, MultiRegisterInput, Answer> {
  return {
    projectionsFor(observer, initial) {
      const reads = accesses(observer.input, observer.output).filter(isObservation);
      const keys = new Set(reads.map(({ key }) => key));
      const singles = Array.from(keys, (key) => ({
        part: `register ${JSON.stringify(key)}`,
        hasInitialState: true,
        model: singleRegister(accesses, key, get(initial, key) ?? null),
      }));
      return keys.size > 1 ? [...singles, onlyReadsOf(observer, accesses, initial)] : singles;
    },

    withoutUnobserved(operations) {
      const unknownWriters = new Map<string, Operation[]>();
      for (const operation of operations.filter(isUnknown))
        for (const access of accesses(operation.input, operation.output))
          if (access.f === 'write')
            unknownWriters.getOrInsert(textOf(access.key, access.value), []).push(operation);
      if (unknownWriters.size === 0) return operations;

      const observed = new Set<readonly Operation[] | undefined>();
      for (const { input, output } of operations)
        for (const access of accesses(input, output))
          if (isObservation(access))
            observed.add(unknownWriters.get(textOf(access.key, access.observedValue)));
      const needed = new Set([...observed].flat());
      return operations.filter((operation) => !isUnknown(operation) || needed.has(operation));
    },
  };
}

/** On one register, a transaction is a read, a write or a cas. */
function singleRegister(accesses: Accesses, key: string, initial: Value): MultiRegisterModel {
  const own: Accesses = (input, output) => accesses(input, output).filter((access) => access.key === key);
  const holding = (value: Value): MultiRegisterState => assignRegister(null, [key, value]);
  const model = modelOf(own, holding(initial));
  return {
    ...model,
    effect(input, output) {
      const all = own(input, output);
      const first = all.find((access) => access.f === 'write' || isObservation(access));
      if (first === undefined) return { kind: 'noop' };

      const from = isObservation(first) ? holding(first.observedValue) : null;
      const to = model.step(from, input, output);
      // A transaction that contradicts itself is legal in no state that this model reaches.
      if (to === ILLEGAL) return { kind: 'read', state: assignRegister(null, [`not ${key}`, true]) };
      if (first.f === 'write') return { kind: 'write', state: to };
      return all.some(({ f }) => f === 'write') ? { kind: 'cas', from, to } : { kind: 'read', state: from };
    },
  };
}

/** Ignores the registers that `observer` does not read, and the reads of each transaction that has other steps or another result. */
function onlyReadsOf(
  observer: Operation<MultiRegisterInput, Answer>,
  accesses: Accesses,
  initial: MultiRegisterState,
): Projection<MultiRegisterInput, Answer> {
  const reads = accesses(observer.input, observer.output).filter(isObservation);
  const keys = new Set(reads.map(({ key }) => key));
  const kept: Accesses = (input, output) => {
    const isAlike =
      sameValue(input.value ?? null, observer.input.value ?? null) &&
      sameValue(output?.value ?? null, observer.output?.value ?? null);
    return accesses(input, output).filter(({ f, key }) => keys.has(key) && (isAlike || f === 'write'));
  };
  const suppliesRead = (access: RegisterAccess): boolean =>
    access.f === 'write' &&
    reads.some(({ key, observedValue }) => key === access.key && sameValue(observedValue, access.value));
  const isSupplier = ({ input }: Operation<MultiRegisterInput>): boolean =>
    accesses(input, undefined).some(suppliesRead);
  const start = [...entries(initial)].filter(([key]) => keys.has(key));
  const model = modelOf(kept, start.reduce<MultiRegisterState>(assignRegister, null));
  return {
    part: 'the reads of the marked operation, and the writes to those registers',
    hasInitialState: true,
    model,
    refute: (history, budget) => refuteWithSuppliers(model, isSupplier, history, observer, budget),
  };
}

function isObservation(access: RegisterAccess): access is RegisterAccess & { readonly observedValue: Value } {
  return access.f === 'read' && access.observedValue !== undefined;
}

function textOf(key: string, value: Value): string {
  return `${key} ${describeValue(value)}`;
}

function assignRegister(
  state: MultiRegisterState,
  [key, value]: readonly [string, Value],
): MultiRegisterState {
  return value === null ? removeKey(state, key) : put(state, key, value);
}
