/**
 * Fast path that tests whether transactions on lists can be replayed serially. Every read and append determines the
 * list length that it saw, so no search is needed: a transaction runs once its lists have those lengths and all other
 * readers of those states have run. A blocked transaction waits for one condition at a time, so the replay takes linear
 * time. If all transactions run, the order is a valid serialization and no dependency graph is needed.
 */
import { FAILED, OK, type Recording, UNKNOWN } from '../recording.ts';

/**
 * The conditions that a step can place on its list before its transaction may run. Only a transaction's first step on
 * each list has one.
 */
const NO_CONDITION = 0;
const READ = 1;
const APPEND = 2;
const APPEND_AFTER_READ = 3;

/**
 * Returns `strict-serializable` if a serial order respects real time, or `serializable` for any serial order. Returns
 * undefined if there is no order or a read is irregular, in which case the full check is needed.
 */
export function findLevelByReplay(recording: Recording): 'strict-serializable' | 'serializable' | undefined {
  if (recording.irregularLists.length > 0) return undefined;
  const replay = new Replay(recording);
  if (!replay.hasReplayableReads || !replay.run()) return undefined;
  if (replay.isFinished) return 'strict-serializable';
  return replay.runWithoutTime() && replay.isFinished ? 'serializable' : undefined;
}

class Replay {
  /** Whether every element read was appended exactly once, by a transaction that did not fail. */
  readonly hasReplayableReads: boolean;
  readonly #recording: Recording;
  /**
   * A list has one *state* per length, up to that of its longest read. The states of all lists share one numbering. By
   * element: the state to which it was appended, or -1 if no read returned it.
   */
  readonly #priorStateByElement: Int32Array;
  /** By list: its first state and its current state. */
  readonly #initialStates: Int32Array;
  readonly #currentStates: Int32Array;
  /** By state: the number of remaining readers, and the head of the list of waiting transactions. */
  readonly #readers: Int32Array;
  readonly #firstWaiterByState: Int32Array;
  /** By step: its requirement and the state that it refers to. */
  readonly #stepRequirements: Uint8Array;
  readonly #stateByStep: Int32Array;
  /** By transaction: its current step, how many completions precede it, and the next transaction in its wait list. */
  readonly #steps: Int32Array;
  readonly #requiredStates: Int32Array;
  readonly #nextWaiter: Int32Array;
  readonly #isDone: Uint8Array;
  /** By n: the head of the list of transactions that wait for the first n completed transactions to run. */
  readonly #realTimeWaiters: Int32Array;
  #endedCount = 0;
  #remainingCount = 0;
  readonly #readyStack: Int32Array;
  #readyCount = 0;

  constructor(recording: Recording) {
    this.#recording = recording;
    const { keys, values, length, stepKeys, committedTransactions } = recording;
    this.#priorStateByElement = new Int32Array(values.length).fill(-1);
    this.#initialStates = new Int32Array(keys.length);
    let states = 0;
    let isRead = true;
    for (let key = 0; key < keys.length; key++) {
      const { longestElements } = keys[key]!;
      this.#initialStates[key] = states;
      for (const element of longestElements) {
        const writer = recording.writers.at(element);
        if (
          writer < 0 ||
          recording.outcomes.at(writer) === FAILED ||
          this.#priorStateByElement[element]! >= 0
        )
          isRead = false;
        this.#priorStateByElement[element] = states++;
      }
      states++;
    }
    this.hasReplayableReads = isRead;
    this.#currentStates = this.#initialStates.slice();
    this.#readers = new Int32Array(states);
    this.#firstWaiterByState = new Int32Array(states).fill(-1);
    this.#stepRequirements = new Uint8Array(stepKeys.length);
    this.#stateByStep = new Int32Array(stepKeys.length);
    this.#steps = new Int32Array(length);
    this.#requiredStates = new Int32Array(length);
    this.#nextWaiter = new Int32Array(length);
    this.#isDone = new Uint8Array(length);
    this.#readyStack = new Int32Array(length);
    this.#realTimeWaiters = new Int32Array(committedTransactions.length + 1).fill(-1);
    this.#computeRealTimeOrder();
  }

  #computeRealTimeOrder(): void {
    const { begins, ends, committedTransactions, length } = this.#recording;
    let ended = 0;
    // Transactions are numbered in the order in which they began.
    for (let one = 0; one < length; one++) {
      const begin = begins.at(one);
      while (ended < committedTransactions.length && ends.at(committedTransactions.at(ended)) < begin)
        ended++;
      this.#requiredStates[one] = ended;
    }
  }

  /** Whether every transaction has run. */
  get isFinished(): boolean {
    return this.#remainingCount === 0;
  }

  /** Returns false if a transaction needs a state that its list has already passed. */
  run(): boolean {
    const { outcomes, committedTransactions, length } = this.#recording;
    const unknown = this.#findObservedUnknowns();
    const read = new Int32Array(this.#initialStates.length).fill(-1);
    const appended = new Int32Array(this.#initialStates.length).fill(-1);
    for (let one = 0; one < length; one++) {
      if (outcomes.at(one) !== OK && unknown[one] !== 1) continue;
      this.#remainingCount++;
      if (!this.#recordRequirements(one, read, appended)) return false;
    }
    // Most stores commit in response order.
    for (let at = 0; at < committedTransactions.length; at++)
      if (!this.#runWithDependents(committedTransactions.at(at))) return false;
    for (let one = 0; one < length; one++)
      if (unknown[one] === 1 && !this.#runWithDependents(one)) return false;
    return true;
  }

  /** Continues the replay without real-time constraints. */
  runWithoutTime(): boolean {
    this.#endedCount = Infinity;
    for (let at = 0; at < this.#realTimeWaiters.length; at++) {
      this.#wakeWaiters(this.#realTimeWaiters, at);
      if (!this.#runReady()) return false;
    }
    return true;
  }

  /** Marks transactions of unknown outcome that must have committed, because a read returned one of their appends. */
  #findObservedUnknowns(): Uint8Array {
    const { keys, writers, outcomes, length } = this.#recording;
    const seen = new Uint8Array(length);
    for (const { longestElements } of keys) {
      for (const element of longestElements) {
        const writer = writers.at(element);
        if (outcomes.at(writer) === UNKNOWN) seen[writer] = 1;
      }
    }
    return seen;
  }

  /** Records a transaction's requirements. `read` and `appended` hold the last such transaction for each list. */
  #recordRequirements(one: number, read: Int32Array, appended: Int32Array): boolean {
    const { firstSteps, stepKeys, stepValues, reads, keys } = this.#recording;
    this.#steps[one] = firstSteps.at(one);
    for (let step = firstSteps.at(one); ; step++) {
      const key = stepKeys.at(step);
      if (key < 0) return true;
      const value = stepValues.at(step);
      const isFirst = appended[key] !== one;
      if (value < 0) {
        // Give up: this read would have to return an append of its own transaction, but no read returned that append.
        if (appended[key] === -2 - one) return false;
        const state = this.#initialStates[key]! + reads.at(-1 - value);
        this.#stateByStep[step] = state;
        if (!isFirst || read[key] === one) continue;
        read[key] = one;
        this.#stepRequirements[step] = READ;
        this.#readers[state]!++;
        continue;
      }
      const state = this.#priorStateByElement[value]!;
      // Unread appends follow all appends that were read.
      this.#stateByStep[step] =
        state < 0 ? -1 - (this.#initialStates[key]! + keys[key]!.longestElements.length) : state;
      if (isFirst && appended[key] !== -2 - one)
        this.#stepRequirements[step] = read[key] === one ? APPEND_AFTER_READ : APPEND;
      appended[key] = state < 0 ? -2 - one : one;
    }
  }

  /** Runs a transaction and all that it unblocks. Returns false if one of them needs a state that has passed. */
  #runWithDependents(first: number): boolean {
    this.#readyStack[this.#readyCount++] = first;
    return this.#runReady();
  }

  #runReady(): boolean {
    while (this.#readyCount > 0) {
      const one = this.#readyStack[--this.#readyCount]!;
      if (this.#requiredStates[one]! > this.#endedCount) {
        this.#nextWaiter[one] = this.#realTimeWaiters[this.#requiredStates[one]!]!;
        this.#realTimeWaiters[this.#requiredStates[one]!] = one;
        continue;
      }
      const state = this.#awaitedState(one);
      if (state === STATE_ALREADY_PASSED) return false;
      if (state >= 0) {
        this.#nextWaiter[one] = this.#firstWaiterByState[state]!;
        this.#firstWaiterByState[state] = one;
      } else if (!this.#runTransaction(one)) return false;
    }
    return true;
  }

  /** Returns the state that the transaction waits for, -1 if the transaction can run, or `STATE_ALREADY_PASSED`. */
  #awaitedState(one: number): number {
    const { stepKeys } = this.#recording;
    for (let step = this.#steps[one]!; ; step++) {
      const key = stepKeys.at(step);
      if (key < 0) return -1;
      const asks = this.#stepRequirements[step]!;
      if (asks === NO_CONDITION) continue;
      const state = this.#stateByStep[step]! < 0 ? -1 - this.#stateByStep[step]! : this.#stateByStep[step]!;
      if (this.#currentStates[key]! > state) return STATE_ALREADY_PASSED;
      const others = asks === READ ? 0 : this.#readers[state]! - (asks === APPEND_AFTER_READ ? 1 : 0);
      if (this.#currentStates[key] === state && others === 0) continue;
      // Resume here next time: the earlier steps stay satisfied until the transaction runs.
      this.#steps[one] = step;
      return state;
    }
  }

  #runTransaction(one: number): boolean {
    const { firstSteps, stepKeys, stepValues, committedTransactions } = this.#recording;
    for (let step = firstSteps.at(one); ; step++) {
      const key = stepKeys.at(step);
      if (key < 0) break;
      const isUnread = this.#stateByStep[step]! < 0;
      const state = isUnread ? -1 - this.#stateByStep[step]! : this.#stateByStep[step]!;
      if (this.#currentStates[key] !== state) return false;
      if (isUnread) {
        if (this.#readers[state]! > 0) return false;
        continue;
      }
      if (stepValues.at(step) >= 0) {
        this.#currentStates[key] = state + 1;
        this.#wakeWaiters(this.#firstWaiterByState, state + 1);
      } else if (this.#stepRequirements[step] === READ && --this.#readers[state]! <= 1)
        this.#wakeWaiters(this.#firstWaiterByState, state);
    }
    this.#isDone[one] = 1;
    this.#remainingCount--;
    while (
      this.#endedCount < committedTransactions.length &&
      this.#isDone[committedTransactions.at(this.#endedCount)] === 1
    ) {
      this.#wakeWaiters(this.#realTimeWaiters, ++this.#endedCount);
    }
    return true;
  }

  #wakeWaiters(waiting: Int32Array, at: number): void {
    let one = waiting[at]!;
    waiting[at] = -1;
    for (; one >= 0; one = this.#nextWaiter[one]!) this.#readyStack[this.#readyCount++] = one;
  }
}

const STATE_ALREADY_PASSED = -2;
