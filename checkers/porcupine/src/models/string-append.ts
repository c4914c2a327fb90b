/**
 * An append-only string, initially empty, with `append` and `read`. Implemented as one key of the key-value model. A
 * read that returns no value observed the empty string.
 */
import type { Model } from '../model.ts';
import { kv, type KvInput, type KvState } from './kv.ts';
import { partitionByKey, describeCall, keyOf, type Answer } from './observe.ts';
import { proven } from './proven.ts';

export type StringAppendInput = { readonly key?: string } & (
  | { readonly f: 'append'; readonly value: string }
  | { readonly f: 'read' }
);

/** Creates the model of a string with `append` and `read`. */
export function stringAppend(): Model<KvState, StringAppendInput, Answer> {
  const store = kv();
  return proven(
    {
      name: 'string-append',
      init: () => '',
      step: (state, input, output) => store.step(state, toKvInput(input), observedOutput(input, output)),
      equal: (a, b) => store.equal!(a, b),
      hash: (state) => store.hash!(state),
      partition: partitionByKey,
      keyOf,
      effect: (input, output) => store.effect!(toKvInput(input), observedOutput(input, output)),
      lineage: (state) => store.lineage!(state),
      describeOperation: (input, output) =>
        describeCall(input, observedOutput(input, output), input.f === 'read'),
      describeState: (state) => store.describeState!(state),
    },
    { comparesAnyValue: true },
  );
}

function toKvInput(input: StringAppendInput): KvInput {
  switch (input.f) {
    case 'read':
      return { f: 'get' };
    case 'append':
      if (typeof input.value === 'string') return input;
  }
  throw new TypeError(`a string has no operation ${JSON.stringify(input)}`);
}

function observedOutput({ f }: StringAppendInput, output: Answer | undefined): Answer | undefined {
  return f === 'read' && output !== undefined ? { value: output.value ?? '' } : output;
}
