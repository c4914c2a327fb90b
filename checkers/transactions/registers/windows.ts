/**
 * Decides weaker levels near the violations of a strong level, instead of on the whole history.
 *
 * The *suspects* are the transactions involved in the violations. Without their reads, the history has an execution at the strong
 * level. A *window* is a stretch of that execution around a suspect, long enough for each of the suspect's reads to return a write
 * of the window or the value at its start.
 *
 * A weaker level holds if each window satisfies it, starting from the values before the window and ending with the values that are
 * read after it. The executions of the windows then replace those stretches, and each transaction sees all stretches before its
 * own. The level is violated if the transactions of one window violate it. If neither is the case, the windows grow.
 */
import { type Budget, catchOutOfBudget } from '../../budget.ts';
import { stronglyConnectedComponents } from '../graph.ts';
import type { Proof } from '../judge.ts';
import type { Isolation, OrderConstraint } from './constraints.ts';
import { decideIsolationLevel, findExecution, type LevelDecision } from './decide.ts';
import { RegisterHistory } from './history.ts';
import { standaloneHistory, subHistory } from './parts.ts';
import { withoutReadsOf } from './versions.ts';

/** Windows that cover a larger share of the history save too little. */
const MAX_SHARE = 1 / 4;
/** A search for the execution can find further violations. Each search is a pass over the whole history. */
const MAX_SEARCHES = 2;
/** Each round extends the windows this many times further than the last. */
const MARGIN_GROWTH = 4;

/** A range of blocks, including both ends. A *block* is a shortest stretch of the execution that no other transaction overlaps. */
type Window = readonly [first: number, last: number];

/**
 * `proof` shows that the level, or a weaker one, is violated. Returns undefined if the violations are too many, or if some read
 * has no single source. Throws `OutOfBudget`.
 */
export function findWindows(
  history: RegisterHistory,
  [isolation, order]: readonly ['snapshot' | 'serial', OrderConstraint],
  proof: Proof,
  budget: Budget,
  maxTransactions = MAX_SHARE * history.recording.length,
): Windows | undefined {
  const { recording, versions } = history;
  if (versions.misreads.length > 0 || versions.ambiguousReads.length > 0) return undefined;
  let suspects: ReadonlySet<number> = new Set();
  let violations = violationsOf(proof);
  for (let search = 0; search < MAX_SEARCHES; search++) {
    suspects = suspects.union(new Set(violations.flat()));
    if (suspects.size > maxTransactions) break;
    const relaxed = new RegisterHistory(recording, withoutReadsOf(versions, suspects), versions.read);
    const found = findExecution(relaxed, isolation, order, budget);
    if (!('kind' in found)) return new Windows(history, found, suspects, maxTransactions);
    const further = violationsOf(found);
    // A search that finds more violations than the last suggests that the whole history has them. Another search would fail too.
    if (further.length > violations.length) break;
    violations = further;
  }
  return undefined;
}

/**
 * Returns one group of transactions for each violation. The dependency graph of a proof may have cycles besides the one that the
 * proof cites, so each of its strongly connected components counts as a violation.
 */
function violationsOf(proof: Proof): readonly (readonly number[])[] {
  if (proof.kind === 'exhausted') return [proof.transactions];
  if (proof.kind === 'cases') return proof.proofs.flatMap(violationsOf);
  if (proof.kind !== 'forced') return [];
  const { constraints } = proof;
  return stronglyConnectedComponents(constraints.graph, { kinds: -1 }).cyclicComponents.map((nodes) =>
    nodes.map((node) => constraints.transactionOf(node)).filter((one) => one >= 0),
  );
}

export class Windows {
  readonly #history: RegisterHistory;
  readonly #maxTransactions: number;
  /** The transactions in the order of their commits. */
  readonly #commits: Int32Array;
  /** By block: where it starts in `#commits`. The last entry is the end. */
  readonly #blockStarts: number[] = [0];
  /** The number of the block that each transaction belongs to. */
  readonly #blocks: Int32Array;
  /** The smallest window of each suspect, ordered by start. */
  readonly #smallestWindows: readonly Window[];

  /** `events` is an execution (`witness.ts`) in which only the reads of `suspects` may be wrong. */
  constructor(
    history: RegisterHistory,
    events: Int32Array,
    suspects: ReadonlySet<number>,
    maxTransactions: number,
  ) {
    const { allVersions, byKey, read, writtenVersions } = history.versions;
    this.#history = history;
    this.#maxTransactions = maxTransactions;
    this.#commits = new Int32Array(events.length / 2);
    const blocks = (this.#blocks = new Int32Array(history.recording.length));
    const overwritingBlocks = new Int32Array(allVersions.length).fill(events.length);
    const currentVersions = Int32Array.from(byKey, (_, key) => key);
    for (let at = 0, count = 0; at < events.length; at++) {
      if ((events[at]! & 1) === 0) continue;
      const one = (this.#commits[count++] = events[at]! >> 1);
      blocks[one] = this.#blockStarts.length - 1;
      for (const version of writtenVersions[one]!) {
        const { key } = allVersions[version]!;
        overwritingBlocks[currentVersions[key]!] = blocks[one];
        currentVersions[key] = version;
      }
      if (2 * count === at + 1) this.#blockStarts.push(count);
    }
    this.#smallestWindows = [...suspects]
      .map((one): Window => {
        let first = blocks[one]!;
        let last = first;
        for (const version of read[one]!) {
          const writer = history.writers[version]!;
          first = Math.min(first, overwritingBlocks[version]!);
          if (writer >= 0) last = Math.max(last, blocks[writer]!);
        }
        return [first, last];
      })
      .sort(([a], [b]) => a - b);
  }

  /** The strong level must imply this one. Returns undefined if the windows grow too large. Throws `OutOfBudget`. */
  decide(
    [isolation, order]: readonly [Isolation, OrderConstraint],
    budget: Budget,
  ): LevelDecision | undefined {
    for (let margin = 0; ; margin = MARGIN_GROWTH * Math.max(1, margin)) {
      const windows = this.#windowsWithMargin(margin);
      const size = windows.reduce((sum, window) => sum + this.#membersOf(window).length, 0);
      if (size > this.#maxTransactions) return undefined;
      let holds = true;
      for (const window of windows) {
        const members = [...this.#membersOf(window)];
        const standalone = standaloneHistory(this.#history, members, this.#finalVersionsOf(window));
        const half = budget.subBudget(budget.remainingWork / 2);
        if (catchOutOfBudget(() => decideIsolationLevel(standalone, isolation, order, half)) === 'holds')
          continue;
        const part = subHistory(this.#history, members);
        const decision = decideIsolationLevel(part.history, isolation, order, budget);
        if (decision !== 'holds') return { ...decision, part };
        holds = false;
      }
      if (holds) return 'holds';
      if (size === this.#commits.length) return undefined;
    }
  }

  /** Extends each window by `margin` blocks on both sides, and merges those that touch. */
  #windowsWithMargin(margin: number): readonly Window[] {
    const windows: [number, number][] = [];
    for (const [first, last] of this.#smallestWindows) {
      const previous = windows.at(-1);
      const end = Math.min(last + margin, this.#blockStarts.length - 2);
      if (previous !== undefined && first - margin <= previous[1] + 1)
        previous[1] = Math.max(previous[1], end);
      else windows.push([Math.max(first - margin, 0), end]);
    }
    return windows;
  }

  #membersOf([first, last]: Window): Int32Array {
    return this.#commits.subarray(this.#blockStarts[first], this.#blockStarts[last + 1]);
  }

  /** Returns the versions that are written in the window and read after it. */
  #finalVersionsOf(window: Window): readonly number[] {
    const { allVersions, writtenVersions } = this.#history.versions;
    const isLater = (reader: number): boolean => this.#blocks[reader]! > window[1];
    return [...this.#membersOf(window)]
      .flatMap((one) => writtenVersions[one]!)
      .filter(
        (version) =>
          allVersions[version]!.readers.some(isLater) || allVersions[version]!.updaters.some(isLater),
      );
  }
}
