/**
 * Interns states as numbers. Two states get the same number if and only if the model considers them equal. The hash
 * only finds candidates, and `equal` decides.
 */
import { checkCurrentMemory } from '../budget.ts';
import type { Model } from '../model.ts';
import { EMPTY_HASH, extendHash, scatterHash } from '../models/hash.ts';
import { MIN_STATE_BYTES, stateMeterFor, type StateMeter } from './reachable.ts';
import type { ScratchArena } from './scratch.ts';
import { hashOfContent, sameContent } from './content.ts';

/** Returned by `find` if the state is not in the table. */
export const ABSENT = -1;

/** Maximum table size in bytes per expected state. */
export const STATE_BYTES = 32;

const INITIAL_SLOTS = 8;
/** Array entries per slot: the hash, and the state number plus 1 (0 marks an empty slot). */
const SLOT_SIZE = 2;

/** Uses open addressing in one array, because a Map of a million states takes twice as long. */
export class StateTable<S> {
  readonly #states: S[] = [];
  readonly #equal: (a: S, b: S) => boolean;
  readonly #hash: (state: S) => number;
  readonly #makeSlots: (length: number) => Int32Array;
  readonly #meter: StateMeter | undefined;
  #slots: Int32Array;
  #mask: number;

  /**
   * `expected` is the estimated number of states, and the table grows if necessary. `hash` is a result of `stateHasher`. If
   * `scratch` is given, only `get` may be used after the scratch memory is freed.
   */
  constructor(
    model: Pick<Model<S>, 'equal' | 'hash' | 'effect' | 'collection'>,
    expected = 0,
    hash = stateHasher(model),
    scratch?: Pick<ScratchArena, 'int32'>,
  ) {
    let slots = INITIAL_SLOTS;
    while (slots < 2 * expected) slots *= 2;
    // Assign through a local variable: V8 would otherwise keep the scratch memory alive through the closure until the
    // next full garbage collection.
    const makeSlots = (length: number): Int32Array => scratch?.int32(length) ?? new Int32Array(length);
    this.#makeSlots = makeSlots;
    this.#slots = this.#makeSlots(SLOT_SIZE * slots);
    this.#mask = slots - 1;
    this.#equal = stateComparer(model);
    this.#hash = hash;
    this.#meter = stateMeterFor(model);
  }

  get size(): number {
    return this.#states.length;
  }

  /** Approximate memory use of the states. */
  get bytes(): number {
    return this.#meter?.bytes ?? MIN_STATE_BYTES * this.size;
  }

  get(id: number): S {
    return this.#states[id]!;
  }

  find(state: S): number {
    return this.#slots[this.#slotOf(state, this.#hash(state)) + 1]! - 1;
  }

  /** Returns the state's number, adding the state if new. A given `hash` must come from the table's hash function. */
  intern(state: S, hash = this.#hash(state)): number {
    const slot = this.#slotOf(state, hash);
    const existing = this.#slots[slot + 1]! - 1;
    if (existing !== ABSENT) return existing;
    const count = this.#states.push(state);
    this.#slots[slot] = hash;
    this.#slots[slot + 1] = count;
    if (2 * count > this.#mask) this.#grow();
    if (this.#meter) {
      this.#meter.add(state);
      checkCurrentMemory(this.#meter.bytes);
    }
    return count - 1;
  }

  /** Returns the slot that holds the state, or the empty slot to insert it in. */
  #slotOf(state: S, hash: number): number {
    const slots = this.#slots;
    for (let at = scatterHash(hash) & this.#mask; ; at = (at + 1) & this.#mask) {
      const slot = SLOT_SIZE * at;
      const id = slots[slot + 1]! - 1;
      if (id === ABSENT) return slot;
      if (slots[slot] === hash && this.#equal(this.#states[id]!, state)) return slot;
    }
  }

  #grow(): void {
    const old = this.#slots;
    this.#mask = 2 * this.#mask + 1;
    this.#slots = this.#makeSlots(2 * old.length);
    for (let slot = 0; slot < old.length; slot += SLOT_SIZE) {
      if (old[slot + 1] === 0) continue;
      let at = scatterHash(old[slot]!) & this.#mask;
      while (this.#slots[SLOT_SIZE * at + 1] !== 0) at = (at + 1) & this.#mask;
      this.#slots[SLOT_SIZE * at] = old[slot]!;
      this.#slots[SLOT_SIZE * at + 1] = old[slot + 1]!;
    }
  }
}

export function stateComparer<S>(model: Pick<Model<S>, 'equal'>): (a: S, b: S) => boolean {
  return model.equal?.bind(model) ?? sameContent;
}

/** Returns a function that maps equal states of the model to the same integer. */
export function stateHasher<S>(model: Pick<Model<S>, 'equal' | 'hash'>): (state: S) => number {
  const modelHash = model.hash?.bind(model);
  if (modelHash) {
    return (state) => {
      const hash = modelHash(state);
      return typeof hash === 'number' ? hash | 0 : extendHash(EMPTY_HASH, hash);
    };
  }
  // The model's `equal` may ignore any part of the content, so all states share one bucket.
  return model.equal ? () => 0 : hashOfContent;
}
