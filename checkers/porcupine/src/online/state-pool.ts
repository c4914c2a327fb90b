/**
 * Interns states: each state in use has one object, so two states are equal if and only if they are the same object. A
 * run can be unbounded, so `sweep` discards every state that the caller no longer holds. A discarded state that recurs
 * gets a new object, which cannot be confused with the old object because that is no longer referenced.
 */
import type { Model } from '../model.ts';
import { stateMeterFor, type StateMeter } from '../structures/reachable.ts';
import { stateComparer, stateHasher } from '../structures/states.ts';

export class State<S> {
  readonly value: S;
  /** Number of the last sweep that found this state in use. */
  lastSweep = 0;

  constructor(value: S) {
    this.value = value;
  }
}

export class StatePool<S> {
  #buckets = new Map<unknown, State<S> | State<S>[]>();
  #size = 0;
  #sweepCount = 0;
  readonly #equal: (a: S, b: S) => boolean;
  readonly #getBucketKey: (state: S) => unknown;
  readonly #meter: StateMeter | undefined;

  constructor(model: Pick<Model<S>, 'equal' | 'hash'>) {
    this.#meter = stateMeterFor(model);
    this.#equal = stateComparer(model);
    this.#getBucketKey = model.hash?.bind(model) ?? stateHasher(model);
  }

  get size(): number {
    return this.#size;
  }

  /** Undefined if the model's states are not measured. */
  get bytesPerState(): number | undefined {
    return this.#meter?.bytesPerState;
  }

  /** Returns a state's bucket key. Equal states always share a key, and different states rarely do. */
  bucketOf(value: S): unknown {
    return this.#getBucketKey(value);
  }

  intern(value: S): State<S> {
    const key = this.#getBucketKey(value);
    const bucket = this.#buckets.get(key);
    if (bucket instanceof State) {
      if (this.#equal(bucket.value, value)) return bucket;
    } else {
      const existing = bucket?.find((state) => this.#equal(state.value, value));
      if (existing) return existing;
    }
    const state = new State(value);
    this.#meter?.add(value);
    this.#addToBucket(key, bucket, state);
    return state;
  }

  /** Discards all states except `used`. */
  sweep(used: Iterable<State<S>>): void {
    this.#sweepCount++;
    this.#buckets = new Map();
    this.#size = 0;
    for (const state of used) {
      if (state.lastSweep === this.#sweepCount) continue;
      state.lastSweep = this.#sweepCount;
      const key = this.#getBucketKey(state.value);
      this.#addToBucket(key, this.#buckets.get(key), state);
    }
  }

  #addToBucket(key: unknown, bucket: State<S> | State<S>[] | undefined, state: State<S>): void {
    this.#size++;
    if (bucket === undefined) this.#buckets.set(key, state);
    else if (bucket instanceof State) this.#buckets.set(key, [bucket, state]);
    else bucket.push(state);
  }
}
