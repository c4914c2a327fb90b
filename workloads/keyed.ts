/**
 * Generates operations on independent keys. Functions are chosen by weight and keys uniformly. Arguments are chosen to
 * make the history informative:
 *
 * - Each value is written to a key only once, so a read identifies the write that it saw.
 * - A cas usually expects the key's likely current value, so it often succeeds. It sometimes expects a recent value, to
 *   catch a stale node that accepts it.
 */
import { CAS_MISMATCH_ERROR } from '../history/op.ts';
import type { Completion, Invocation, Json } from '../systems/contract.ts';
import type { Generator, Random, WorkloadOptions } from './types.ts';
import { Weights } from './weights.ts';

/** The kind of operation. With `draw`, the system generates a value, stores it and returns it. */
type OperationKind = 'read' | 'write' | 'cas' | 'append' | 'delete' | 'draw';

/** Describes a workload's function names and values. */
export interface Vocabulary {
  /** The kind of each function. */
  readonly kinds: { readonly [f: string]: OperationKind };
  /** The function used for final reads. */
  readonly read: string;
  /** Returns the `n`th value of a key. Writes start at 1, so value 0 is never written. */
  value(n: number): Json;
}

/** The number of recently written values that a cas may expect. */
const RECENT_VALUES = 4;
/** Divisible by every number up to `RECENT_VALUES`, so that a random pick modulo the list length is uniform. */
const RANDOM_RESOLUTION = 12;
/** The percentage of cas operations that expect the last observed value, if there is one. */
const CAS_LAST_SEEN_PERCENT = 75;

interface KeyState {
  readonly key: string;
  /** The number of writes and appends attempted. */
  count: number;
  /** The values of the most recent write attempts, oldest first. */
  readonly recentValues: Json[];
  /** The key's value according to the latest completion, or undefined if unknown. */
  lastSeenValue: Json | undefined;
}

export class KeyedGenerator implements Generator {
  readonly #vocabulary: Vocabulary;
  readonly #random: Random;
  readonly #weights: Weights;
  readonly #keys: readonly KeyState[];
  readonly #byName: ReadonlyMap<string, KeyState>;

  constructor(vocabulary: Vocabulary, { keys, ops }: WorkloadOptions, random: Random) {
    this.#vocabulary = vocabulary;
    this.#random = random;
    this.#weights = new Weights(ops, Object.keys(vocabulary.kinds));
    this.#keys = Array.from({ length: keys }, (_, index) => ({
      key: `k${index + 1}`,
      count: 0,
      recentValues: [],
      lastSeenValue: undefined,
    }));
    this.#byName = new Map(this.#keys.map((state) => [state.key, state]));
  }

  next(): Invocation {
    const f = this.#weights.draw(this.#random);
    const state = this.#keys[this.#random.int(this.#keys.length)]!;
    const { key } = state;
    switch (this.#vocabulary.kinds[f]!) {
      case 'read':
      case 'delete':
      case 'draw':
        return { f, key };
      case 'write':
        return { f, key, value: this.#write(state) };
      case 'append':
        return { f, key, value: ` ${++state.count}` };
      case 'cas': {
        const expected = this.#chooseExpected(state);
        return { f, key, value: [expected, this.#write(state)] };
      }
    }
  }

  completed({ f, key, value }: Invocation, { type, value: answer, error }: Completion): void {
    const state = this.#byName.get(key ?? '');
    if (state === undefined) return;
    const kind = this.#vocabulary.kinds[f];
    if (type === 'fail' && error !== CAS_MISMATCH_ERROR) return;
    if (type !== 'ok') {
      // A cas mismatched, or an operation with an unknown outcome may have replaced the observed value.
      if (kind !== 'read') state.lastSeenValue = undefined;
      return;
    }
    switch (kind) {
      case 'read':
      case 'draw':
        state.lastSeenValue = answer;
        return;
      case 'write':
        state.lastSeenValue = value;
        return;
      case 'cas':
        state.lastSeenValue = Array.isArray(value) ? value[1] : undefined;
        return;
      case 'append':
        state.lastSeenValue = valueAfterAppend(state.lastSeenValue, value);
        return;
      case 'delete':
        state.lastSeenValue = null;
        return;
      case undefined:
    }
  }

  final(): readonly Invocation[] {
    return this.#keys.map(({ key }) => ({ f: this.#vocabulary.read, key }));
  }

  #write(state: KeyState): Json {
    const value = this.#vocabulary.value(++state.count);
    state.recentValues.push(value);
    if (state.recentValues.length > RECENT_VALUES) state.recentValues.shift();
    return value;
  }

  /**
   * Chooses the expected value of a cas. Always consumes two random numbers, so that a different response from the
   * system does not change all later operations.
   */
  #chooseExpected({ lastSeenValue, recentValues }: KeyState): Json {
    const chance = this.#random.int(100);
    const picked = this.#random.int(RANDOM_RESOLUTION);
    if (lastSeenValue !== undefined && lastSeenValue !== null && chance < CAS_LAST_SEEN_PERCENT)
      return lastSeenValue;
    if (recentValues.length > 0) return recentValues[picked % recentValues.length]!;
    return this.#vocabulary.value(0);
  }
}

/** Returns a key's value after an append, or undefined if the previous value is unknown. */
function valueAfterAppend(seen: Json | undefined, value: Json | undefined): Json | undefined {
  if (typeof value !== 'string') return undefined;
  if (seen === null) return value;
  return typeof seen === 'string' ? seen + value : undefined;
}
