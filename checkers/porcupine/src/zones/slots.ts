/**
 * The linearization built so far, as a sequence of *versions* (states of the object) that are grouped in *blocks*
 * (`blocks.ts`). Each version has a slot, which also holds the *lookers* (no-ops and failed cas operations) placed
 * while the version was current.
 *
 * A block that was placed earlier than necessary can be moved to the end, to make room for a failed cas. For example,
 * writes that were never read are initially placed in return order:
 *
 *     put 1   |---------|            The return order 2, 1 cannot explain the failed cas.
 *     put 2     |----|               Put 1 was called before put 2 returned, so 1, 2 is also allowed.
 *     cas 1 → mismatch    |--|
 */
import type { Blocks } from './blocks.ts';
import type { History } from './history.ts';
import { NONE } from '../structures/kinds.ts';
import { INITIAL_VERSION, type Versions } from './versions.ts';

/** Maximum number of slots that `tryMoveBlockToEnd` looks back. */
const MAX_LOOK_BACK_SLOTS = 32;
/** Marks a no-op or failed cas that has no position in the linearization yet but may get one later. */
const NOT_YET_PLACED = -2;

export class Slots {
  readonly #history: Pick<History<unknown, unknown, unknown>, 'call' | 'return' | 'from'>;
  readonly #blocks: Pick<Blocks, 'first' | 'last'>;
  readonly #stateOf: Int32Array;
  readonly #producerBySlot: Int32Array;
  readonly versions: number[] = [INITIAL_VERSION];
  /** The block of each slot, or `NONE` for an unobserved version. */
  readonly #blockBySlot: number[] = [0];
  /**
   * Linked lists of the no-ops and failed cas operations in each slot: the last entry, and each entry's predecessor.
   */
  readonly #lastObserverBySlot: number[] = [NONE];
  readonly #previousObserver: Int32Array;
  /** For each no-op or failed cas, the index in `versions` of the state in which the operation is linearized. */
  readonly slotOf: Int32Array;

  constructor(
    history: Pick<History<unknown, unknown, unknown>, 'count' | 'call' | 'return' | 'from' | 'scratch'>,
    blocks: Pick<Blocks, 'first' | 'last'>,
    { state, producer }: Pick<Versions, 'state' | 'producer'>,
  ) {
    this.#history = history;
    this.#blocks = blocks;
    this.#stateOf = state;
    this.#producerBySlot = producer;
    this.slotOf = history.scratch.int32(history.count, NONE);
    this.#previousObserver = history.scratch.int32(history.count, NONE);
  }

  /** Appends a slot. `block` is `NONE` for an unobserved version. */
  push(version: number, block: number): void {
    this.versions.push(version);
    this.#blockBySlot.push(block);
    this.#lastObserverBySlot.push(NONE);
  }

  /** Linearizes a no-op or failed cas in the latest state. */
  placeInLatestState(observer: number): void {
    this.#placeObserver(observer, this.versions.length - 1);
  }

  /**
   * Moves a block (a write and the operations that depend on it) to the end of the linearization. Chooses the latest
   * block that may follow all its successors and ends in a state other than `state`. Returns that block, or `NONE`.
   * Never moves a block across an unobserved version, because an append, for example, would then produce a different
   * string. No-ops and failed cas operations that lose their place but return after `now` are removed from their slots
   * and added to `again`.
   */
  tryMoveBlockToEnd(state: number, now: number, again: number[]): number {
    const count = this.versions.length;
    let lasts = -Infinity;
    let end = count;
    for (let slot = count - 1; slot > 0 && slot >= count - MAX_LOOK_BACK_SLOTS; slot--) {
      const block = this.#blockBySlot[slot]!;
      if (block <= 0 || this.#stateOf[this.versions[slot]!] === NONE) return NONE;
      if (this.#blockBySlot[slot - 1] === block) continue;
      const last = this.#stateOf[this.versions[end - 1]!];
      const mayBeLast = end < count && this.#blocks.first[block]! >= lasts && last !== state;
      if (mayBeLast && this.#moveBlockToEnd(slot, end, lasts, now, again)) return block;
      lasts = Math.max(lasts, this.#blocks.last[block]!);
      end = slot;
    }
    return NONE;
  }

  /**
   * Moves the block in slots [begin, end) to the end, if every no-op and failed cas from `begin` on keeps a place or
   * may still find one. Returns whether the block was moved. The blocks after it last until `lasts`.
   */
  #moveBlockToEnd(begin: number, end: number, lasts: number, now: number, again: number[]): boolean {
    const count = this.versions.length;
    const shift = end - begin;
    const due = this.#blocks.first[this.#blockBySlot[begin]!]!;
    const last = this.#stateOf[this.versions[end - 1]!];
    const over = Math.max(lasts, this.#blocks.last[this.#blockBySlot[begin]!]!);
    const { call, return: returned, from } = this.#history;
    const lookers = this.#observersIn(begin, count).sort((a, b) => call[a]! - call[b]!);
    /**
     * The earliest return among the no-ops and failed cas operations moved to the slot that follows the removed block.
     * Operations called after that time cannot be placed in an earlier slot.
     */
    let wentOn = Infinity;
    const places = lookers.map((observer) => {
      const slot = this.slotOf[observer]!;
      // No operation of the block had returned when this operation was called, so this one may precede the block.
      if (call[observer]! <= due) {
        if (slot >= end) return slot - shift;
        const place = this.#newSlotFor(begin, end, observer, wentOn < call[observer]!);
        if (place === begin) wentOn = Math.min(wentOn, returned[observer]!);
        if (place !== NONE) return place;
      }
      // Otherwise the operation moves with the block, if all later blocks' operations were called by its return.
      if (slot < end && returned[observer]! >= lasts) return slot + count - end;
      if (returned[observer]! >= over && from[observer] !== last) return count - 1;
      return returned[observer]! > now ? NOT_YET_PLACED : NONE;
    });
    if (places.includes(NONE) || !this.#respectsRealTime(lookers, places)) return false;
    for (const list of [this.versions, this.#blockBySlot])
      for (const moved of list.splice(begin, shift)) list.push(moved);
    this.#lastObserverBySlot.fill(NONE, begin);
    lookers.forEach((observer, i) => {
      if (places[i] !== NOT_YET_PLACED) return this.#placeObserver(observer, places[i]!);
      this.slotOf[observer] = NONE;
      again.push(observer);
    });
    return true;
  }

  /**
   * Returns a new slot for a no-op or failed cas from slots [begin, end), numbered as if those slots were removed. That
   * is the preceding slot or, if the preceding slot has the state that the cas expected or `isLate` is set, the
   * following slot. Returns `NONE` if neither fits.
   */
  #newSlotFor(begin: number, end: number, observer: number, isLate: boolean): number {
    const { call, return: returned, from } = this.#history;
    const rejected = from[observer];
    if (!isLate && this.#stateOf[this.versions[begin - 1]!] !== rejected) return begin - 1;
    // Of the operations in the following slot, only the one that produces the state must precede this one.
    const next = this.versions[end]!;
    const mayBeThere =
      call[this.#producerBySlot[next]!]! <= returned[observer]! && this.#stateOf[next] !== rejected;
    return mayBeThere ? begin : NONE;
  }

  /** Returns whether `places` respects the real-time order of `lookers`, which must be sorted by call. */
  #respectsRealTime(lookers: readonly number[], places: readonly number[]): boolean {
    const { call, return: returned } = this.#history;
    const returning = [...lookers.keys()].sort((a, b) => returned[lookers[a]!]! - returned[lookers[b]!]!);
    let returnedCount = 0;
    let latest = NONE;
    return lookers.every((observer, i) => {
      for (; returned[lookers[returning[returnedCount]!]!]! < call[observer]!; returnedCount++)
        latest = Math.max(latest, places[returning[returnedCount]!]!);
      return places[i] === NOT_YET_PLACED || places[i]! >= latest;
    });
  }

  /** Returns the no-ops and failed cas operations in slots [begin, end). */
  #observersIn(begin: number, end: number): number[] {
    const found: number[] = [];
    for (let slot = begin; slot < end; slot++)
      for (
        let observer = this.#lastObserverBySlot[slot]!;
        observer !== NONE;
        observer = this.#previousObserver[observer]!
      )
        found.push(observer);
    return found;
  }

  #placeObserver(observer: number, slot: number): void {
    this.slotOf[observer] = slot;
    this.#previousObserver[observer] = this.#lastObserverBySlot[slot]!;
    this.#lastObserverBySlot[slot] = observer;
  }
}
