/**
 * A key-value store with get, put, append, cas and delete. Keys are independent, and each is null until written.
 *
 * A state is the value of one key. Repeated appends produce many long strings, so an appended string carries an
 * incremental hash, which costs time proportional only to the appended part. Such strings are compared only if their
 * hashes match.
 */
import { ILLEGAL, type Model } from '../model.ts';
import { EMPTY_HASH, extendHash } from './hash.ts';
import { partitionByKey, describeCall, effectOfCas, effectOfRead, keyOf, type Answer } from './observe.ts';
import { describeValue, hashOfValue, sameValue, type Value } from './value.ts';
import { proven } from './proven.ts';

export type KvInput = { readonly key?: string } & (
  | { readonly f: 'get' | 'delete' }
  | { readonly f: 'put'; readonly value: Value }
  /** Treats a missing key as an empty string. Leaves a non-string value unchanged. */
  | { readonly f: 'append'; readonly value: string }
  /** The value is `[expected, new]`. */
  | { readonly f: 'cas'; readonly value: readonly [Value, Value] }
);

export type KvOutput = Answer;

/** The value of a key, or null if the key is missing. */
export type KvState = Value | AppendedString;

/** A string built by appending, with its cached hash. */
class AppendedString {
  readonly text: string;
  /** Equals `hashOfValue(text)`. */
  readonly hash: number;

  constructor(text: string, hash: number) {
    this.text = text;
    this.hash = hash;
  }
}

/** Creates the model of a key-value store with `get`, `put`, `append`, `cas` and `delete`. */
export function kv(): Model<KvState, KvInput, KvOutput> {
  return proven(
    {
      name: 'kv',
      init: () => null,
      step(state, input, output) {
        switch (input.f) {
          case 'get':
            return output === undefined || sameValue(getStoredValue(state), output.value ?? null)
              ? state
              : ILLEGAL;
          case 'put':
            return input.value;
          case 'delete':
            return null;
          case 'append':
            return appendText(state, input.value);
          case 'cas': {
            const matches = sameValue(getStoredValue(state), input.value[0]);
            if (output?.ok !== undefined && output.ok !== matches) return ILLEGAL;
            return matches ? input.value[1] : state;
          }
          default:
            throw new TypeError(`a key-value store has no operation ${JSON.stringify(input)}`);
        }
      },
      equal: sameState,
      hash: hashOf,
      partition: partitionByKey,
      keyOf,
      effect(input, output) {
        switch (input.f) {
          case 'get':
            return effectOfRead((value) => value, output);
          case 'put':
            return { kind: 'write', state: input.value };
          case 'delete':
            return { kind: 'write', state: null };
          case 'append':
            return {
              kind: 'update',
              shows: (state) => getStoredString(state)?.includes(input.value) === true,
              appends: input.value,
            };
          case 'cas':
            return effectOfCas(input.value[0], input.value[1], output);
          default:
            return undefined;
        }
      },
      lineage: iterateStatePrefixes,
      text: (state) => (state === null ? '' : getStoredString(state)),
      describeOperation: (input, output) => describeCall(input, output, input.f === 'get'),
      describeState: (state) => describeValue(getStoredValue(state)),
    },
    { comparesAnyValue: true },
  );
}

/** Returns the value that a get would return in this state. */
export function getStoredValue(state: KvState): Value {
  return state instanceof AppendedString ? state.text : state;
}

function getStoredString(state: KvState): string | undefined {
  const value = getStoredValue(state);
  return typeof value === 'string' ? value : undefined;
}

function hashOf(state: KvState): number {
  return state instanceof AppendedString ? state.hash : hashOfValue(state);
}

function sameState(a: KvState, b: KvState): boolean {
  if (a === b) return true;
  if (!(a instanceof AppendedString) && !(b instanceof AppendedString)) return sameValue(a, b);
  return hashOf(a) === hashOf(b) && getStoredValue(a) === getStoredValue(b);
}

function appendText(state: KvState, text: string): KvState {
  if (state === null) return text;
  const before = getStoredString(state);
  return before === undefined ? state : new AppendedString(before + text, extendHash(hashOf(state), text));
}

/** Yields the state and, for a string, its prefixes from longest to shortest, then null (the missing key). */
function* iterateStatePrefixes(state: KvState): Iterable<KvState> {
  yield state;
  const text = getStoredString(state);
  if (text === undefined) return;
  const hashes = new Int32Array(text.length + 1);
  hashes[0] = EMPTY_HASH;
  for (let i = 0; i < text.length; i++) hashes[i + 1] = extendHash(hashes[i]!, text[i]!);
  for (let end = text.length - 1; end >= 0; end--) yield new AppendedString(text.slice(0, end), hashes[end]!);
  yield null;
}
