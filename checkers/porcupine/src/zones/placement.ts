/**
 * Builds a linearization from the order of blocks (`order.ts`), and inserts the operations that do not constrain that
 * order: no-ops and failed compare-and-set (cas) operations, together called *lookers*. A failed cas needs an instant
 * between its call and return at which the object is not in the state that the cas expected.
 *
 * A *version* is a state of the object together with its *producer*, the write, cas or append that created the state
 * (`versions.ts`). A *block* is the initial version or a written version, followed by the chain of versions that cas
 * and append operations derived from it (`blocks.ts`). A version or block is *due* at the latest time at which it can
 * begin. A version is *unobserved* if no operation is known to have seen it.
 *
 * One sweep over time begins every version when it is due, so that a failed cas called earlier still finds the previous
 * version. If a failed cas returns and the object has been in the expected state throughout, the sweep *forces* a
 * change of state. It begins the next version of the block, an unobserved write of unknown outcome, or a block that was
 * due later. That choice may be wrong, so a failure to place a cas gives `undecided`, unless `failed-cas.ts` proves
 * that no choice works.
 */
import type { Budget } from '../budget.ts';
import { sortByTime } from '../structures/by-time.ts';
import { rowLinearizationOf } from './linearization.ts';
import {
  violationFromSurroundingProofs,
  violationFromUnchangedState,
  type PartitionFacts,
} from './failed-cas.ts';
import type { PrefixResult } from './first-violation.ts';
import { createUndecidedResult } from './history.ts';
import { UNKNOWN_CAS, NONE, NOOP, FAILED_CAS, UPDATE, WRITE } from '../structures/kinds.ts';
import { Slots } from './slots.ts';
import { INITIAL_VERSION } from './versions.ts';

/** Maximum number of blocks examined when looking for a block that can begin early. */
const MAX_BLOCKS_EXAMINED = 256;

/** Places all operations, except unneeded operations of unknown outcome. */
export function placeOperations<S, I, O>(
  partitionFacts: PartitionFacts<S, I, O>,
  budget: Budget,
): PrefixResult {
  const { history, cutoffTime } = partitionFacts;
  const { count, kindOf, return: end, scratch } = history;
  const lookers = scratch.int32(count);
  let looking = 0;
  for (let i = 0; i < count; i++) {
    const kind = kindOf[i]!;
    if ((kind !== FAILED_CAS && kind !== NOOP) || end[i]! > cutoffTime) continue;
    const casViolation = kind === FAILED_CAS ? violationFromSurroundingProofs(partitionFacts, i) : undefined;
    if (casViolation) return casViolation;
    lookers[looking++] = i;
  }
  const sweep = new PlacementSweep(partitionFacts, budget);
  if (sweep.run(lookers.subarray(0, looking))) return rowLinearizationOf(partitionFacts, sweep.slots);
  const violation =
    sweep.firstUnplacedCas === NONE
      ? undefined
      : violationFromUnchangedState(partitionFacts, sweep.firstUnplacedCas);
  return violation ?? createUndecidedResult('a failed cas has no valid position in this order');
}

class PlacementSweep<S, I, O> {
  /** The first failed compare-and-set for which no position in the linearization was found. */
  firstUnplacedCas = NONE;
  readonly slots: Slots;
  readonly #facts: PartitionFacts<S, I, O>;
  readonly #budget: Budget;
  #version = INITIAL_VERSION;
  /** The block that contains the current version, or `NONE` if that version is unobserved and so is in no block. */
  #block = 0;
  /** The string that the object holds, if an unobserved append produced it. Such a version has no state number. */
  #unobservedAppendResult: string | undefined;
  #stateByText: Map<string, number> | undefined;
  #state: number;
  /**
   * By version: the latest time at which it can begin. For the first version of a block, `order.latestStarts` is used
   * instead.
   */
  readonly #deadlineByVersion: Float64Array;
  /** Whether each block has begun. */
  readonly #hasBlockBegun: Uint8Array;
  /** An index into `order.blocks`. All blocks before this index have begun. */
  #position = 0;
  /** Failed cas operations that were called and have so far found only the state that they expected. */
  #pendingFailedCas: number[] = [];
  /**
   * Pending operations whose effect nothing observed, latest call first. The first field holds writes and appends; the
   * second holds compare-and-sets, grouped by the state that they expect.
   */
  readonly #unobservedWrites: number[] = [];
  readonly #unobservedCasByState = new Map<number, number[]>();

  constructor(facts: PartitionFacts<S, I, O>, budget: Budget) {
    this.#facts = facts;
    this.#budget = budget;
    const { history, versions, blocks } = facts;
    this.slots = new Slots(history, blocks, versions);
    this.#state = history.initialState;
    this.#deadlineByVersion = history.scratch.float64(versions.producer.length);
    this.#hasBlockBegun = history.scratch.uint8(blocks.root.length);
    this.#schedule(0);
  }

  /** Returns whether a position in the linearization was found for all `lookers` (no-ops and failed cas operations). */
  run(lookers: Int32Array): boolean {
    const { call, return: end } = this.#facts.history;
    if (lookers.length > 0) this.#collectUnobservedOperations();
    sortByTime(lookers, call);
    const returning = lookers.slice();
    sortByTime(returning, end);
    let called = 0;
    for (let i = 0; i < returning.length; i++) {
      const observer = returning[i]!;
      while (called < lookers.length && call[lookers[called]!]! <= end[observer]!) {
        const next = lookers[called++]!;
        // If a state must begin exactly at the time of a call, the call comes first.
        if (!this.#advanceTo(call[next]!, false)) return false;
        this.#placeObserver(next);
      }
      if (!this.#advanceTo(end[observer]!, true)) return false;
      if (this.slots.slotOf[observer] !== NONE || this.#forceStateChange(observer)) continue;
      this.firstUnplacedCas = observer;
      return false;
    }
    return this.#advanceTo(Infinity, true);
  }

  #collectUnobservedOperations(): void {
    const { history, evidence, cutoffTime } = this.#facts;
    const { count, kindOf, call, return: end } = history;
    const { versionOf } = evidence;
    for (let i = 0; i < count; i++) {
      if (end[i]! <= cutoffTime || call[i]! > cutoffTime || versionOf[i] !== NONE) continue;
      const kind = kindOf[i];
      if (kind === WRITE || kind === UPDATE) this.#unobservedWrites.push(i);
      else if (kind === UNKNOWN_CAS) {
        const from = history.from[i]!;
        const others = this.#unobservedCasByState.get(from);
        if (others) others.push(i);
        else this.#unobservedCasByState.set(from, [i]);
      }
    }
    const latestFirst = (a: number, b: number): number => call[b]! - call[a]!;
    this.#unobservedWrites.sort(latestFirst);
    for (const attempts of this.#unobservedCasByState.values()) attempts.sort(latestFirst);
  }

  /**
   * Advances to `time`, applying each state change that must have happened by then. Returns false if the next block (a
   * write and the operations that depend on it) must begin before the current block can end.
   */
  #advanceTo(time: number, inclusive: boolean): boolean {
    const { blocks, order } = this.#facts;
    for (;;) {
      this.#budget.tick();
      while (this.#position < order.blocks.length && this.#hasBlockBegun[order.blocks[this.#position]!])
        this.#position++;
      const block = this.#position < order.blocks.length ? order.blocks[this.#position]! : NONE;
      const next = blocks.nextVersion[this.#version]!;
      if (block === NONE && next === NONE) return true;
      const blockDue = block === NONE ? Infinity : order.latestStarts[block]!;
      const nextDue = next === NONE ? Infinity : this.#deadlineByVersion[next]!;
      const due = Math.min(blockDue, nextDue);
      if (due > time || (due === time && !inclusive)) return true;
      if (next !== NONE && nextDue <= blockDue) this.#enterVersion(next);
      else if (this.#earliestEnd() > due) return false;
      else this.#beginBlock(block);
    }
  }

  /** Returns the earliest time at which the current block can end. */
  #earliestEnd(): number {
    return this.#block === NONE ? -Infinity : this.#facts.blocks.last[this.#block]!;
  }

  #placeObserver(observer: number): void {
    const { kindOf, from } = this.#facts.history;
    if (kindOf[observer] === NOOP || from[observer] !== this.#state) this.slots.placeInLatestState(observer);
    else this.#pendingFailedCas.push(observer);
  }

  /**
   * Changes the state early for a failed compare-and-set that would otherwise find its expected state from call to
   * return. Returns whether the compare-and-set could then be linearized.
   */
  #forceStateChange(observer: number): boolean {
    const { history, versions, blocks } = this.#facts;
    const now = history.return[observer]!;
    const next = blocks.nextVersion[this.#version]!;
    if (next !== NONE) {
      if (history.call[versions.producer[next]!]! > now) return false;
      this.#enterVersion(next);
    } else if (this.#earliestEnd() > now) return false;
    else {
      const unseen = this.#findUnobservedCas(now);
      if (unseen !== undefined) this.#applyUnobservedOperation(unseen);
      else if (!this.#tryBeginBlockEarly(now) && !this.#tryMoveBlockToEnd(now)) return false;
    }
    return this.slots.slotOf[observer] !== NONE;
  }

  #findUnobservedCas(now: number): number | undefined {
    const { call, to } = this.#facts.history;
    const attempts = this.#unobservedCasByState.get(this.#state);
    if (attempts && attempts.length > 0 && call[attempts.at(-1)!]! <= now) return attempts.pop();
    const write = this.#unobservedWrites.at(-1);
    if (write === undefined || call[write]! > now || to[write] === this.#state) return undefined;
    return this.#unobservedWrites.pop();
  }

  /**
   * Begins a block (a write and the operations that depend on it) earlier than required, and returns whether one was
   * found. The write must have been called by `now`. Prefers the first such block that can end by `now`, then one that
   * can end before the next block in the order must begin.
   */
  #tryBeginBlockEarly(now: number): boolean {
    const { history, versions, blocks, order } = this.#facts;
    const end = Math.min(order.blocks.length, this.#position + MAX_BLOCKS_EXAMINED);
    let found = NONE;
    let first = NONE;
    for (let i = this.#position; i < end; i++) {
      const block = order.blocks[i]!;
      if (this.#hasBlockBegun[block]) continue;
      if (first === NONE) first = block;
      if (history.call[versions.producer[blocks.root[block]!]!]! > now) continue;
      const isOver = blocks.last[block]! <= now;
      // The next block in the order may always begin early, because all other blocks can begin after it.
      if (
        isOver ||
        (found === NONE && (block === first || blocks.last[block]! <= order.latestStarts[first]!))
      )
        found = block;
      if (isOver) break;
    }
    if (found === NONE) return false;
    this.#beginBlock(found);
    return true;
  }

  #tryMoveBlockToEnd(now: number): boolean {
    const block = this.slots.tryMoveBlockToEnd(this.#state, now, this.#pendingFailedCas);
    if (block === NONE) return false;
    this.#block = block;
    this.#setCurrentVersion(this.slots.versions.at(-1)!);
    return true;
  }

  /** Enters the remaining versions of the current block, then begins `block`. */
  #beginBlock(block: number): void {
    const { blocks } = this.#facts;
    for (let next = blocks.nextVersion[this.#version]!; next !== NONE; next = blocks.nextVersion[next]!)
      this.#enterVersion(next);
    this.#hasBlockBegun[block] = 1;
    this.#block = block;
    this.#schedule(block);
    this.#enterVersion(blocks.root[block]!);
  }

  #schedule(block: number): void {
    const { nextVersion, root, firstReturn } = this.#facts.blocks;
    if (nextVersion[root[block]!] === NONE) return;
    const versions: number[] = [];
    for (let v = root[block]!; v !== NONE; v = nextVersion[v]!) versions.push(v);
    let due = Infinity;
    for (const version of versions.reverse()) {
      due = Math.min(due, firstReturn[version]!);
      this.#deadlineByVersion[version] = due;
    }
  }

  #applyUnobservedOperation(operation: number): void {
    this.#block = NONE;
    this.#enterVersion(this.#facts.versions.versionByOperation[operation]!);
  }

  #enterVersion(version: number): void {
    this.slots.push(version, this.#block);
    this.#setCurrentVersion(version);
  }

  #setCurrentVersion(version: number): void {
    const { state, producer, versionByOperation } = this.#facts.versions;
    const producingOperation = producer[version]!;
    const unseen =
      this.#facts.history.kindOf[producingOperation] === UPDATE &&
      versionByOperation[producingOperation] === version;
    this.#unobservedAppendResult = unseen
      ? this.#currentText() + this.#facts.history.appends.get(producingOperation)!
      : undefined;
    this.#version = version;
    this.#state =
      this.#unobservedAppendResult === undefined
        ? state[version]!
        : (this.#stateOf(this.#unobservedAppendResult) ?? NONE);
    if (this.#pendingFailedCas.length === 0) return;
    const looking = this.#pendingFailedCas;
    this.#pendingFailedCas = [];
    for (const observer of looking) this.#placeObserver(observer);
  }

  /**
   * Returns the string that the object holds in the current version. No read returned the result of an unobserved
   * append, but a failed cas may have expected that string, so it is rebuilt from the appends.
   */
  #currentText(): string {
    const { model, history, versions } = this.#facts;
    if (this.#unobservedAppendResult !== undefined) return this.#unobservedAppendResult;
    const appended: string[] = [];
    let version = this.#version;
    for (; versions.state[version] === NONE; version = versions.parent[version]!)
      appended.push(history.appends.get(versions.producer[version]!)!);
    return model.text!(history.states.get(versions.state[version]!))! + appended.reverse().join('');
  }

  #stateOf(text: string): number | undefined {
    const { model, history } = this.#facts;
    if (!this.#stateByText) {
      this.#stateByText = new Map();
      for (let state = 0; state < history.states.size; state++)
        this.#stateByText.set(model.text!(history.states.get(state))!, state);
    }
    return this.#stateByText.get(text);
  }
}
