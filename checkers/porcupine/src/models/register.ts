/** A register with read, write and compare-and-set. If operations have keys, each key is a separate register. */
import { ILLEGAL, type Model } from '../model.ts';
import { partitionByKey, describeCall, effectOfCas, effectOfRead, keyOf, type Answer } from './observe.ts';
import { describeValue, hashOfValue, sameValue, type Value } from './value.ts';
import { proven } from './proven.ts';

export type RegisterInput = { readonly key?: string } & (
  | { readonly f: 'read' }
  | { readonly f: 'write'; readonly value: Value }
  /** The value is `[expected, new]`. */
  | { readonly f: 'cas'; readonly value: readonly [Value, Value] }
);

export type RegisterOutput = Answer;

/** Creates the model of a register with `read`, `write` and `cas`. `initial` is the value before the first write. */
export function register(initial: Value = null): Model<Value, RegisterInput, RegisterOutput> {
  return proven(
    {
      name: 'register',
      init: () => initial,
      step(state, input, output) {
        switch (input.f) {
          case 'read':
            return output === undefined || sameValue(state, output.value ?? null) ? state : ILLEGAL;
          case 'write':
            return input.value;
          case 'cas': {
            const matches = sameValue(state, input.value[0]);
            if (output?.ok !== undefined && output.ok !== matches) return ILLEGAL;
            return matches ? input.value[1] : state;
          }
          default:
            throw new TypeError(`a register has no operation ${JSON.stringify(input)}`);
        }
      },
      equal: sameValue,
      hash: hashOfValue,
      partition: partitionByKey,
      keyOf,
      effect(input, output) {
        switch (input.f) {
          case 'read':
            return effectOfRead((value) => value, output);
          case 'write':
            return { kind: 'write', state: input.value };
          case 'cas':
            return effectOfCas(input.value[0], input.value[1], output);
          default:
            return undefined;
        }
      },
      describeOperation: (input, output) => describeCall(input, output, input.f === 'read'),
      describeState: describeValue,
    },
    { comparesAnyValue: true },
  );
}
