/**
 * Determines which *versions* (states of the object, each with the operation that produced it) certainly existed up to
 * a given time, because their producer returned or another operation observed them.
 *
 * Ambiguous operations are weakened, so that an `invalid` verdict stays sound: a read of a state with several possible
 * producers is dropped, and a cas that found such a state counts as a write. `undecidedReason` is then set, because a
 * history that appears valid may not be.
 *
 * An operation of unknown outcome whose version was never observed is dropped. If the operation took effect, nothing
 * read its result before the next write, so the history is linearizable without it, except that a failed cas may need
 * it.
 */
import type { PlainReason } from '../algorithm.ts';
import type { Budget } from '../budget.ts';
import type { History } from './history.ts';
import { UNKNOWN_CAS, CAS, NONE, READ, UPDATE, WRITE } from '../structures/kinds.ts';
import { NO_PRODUCER } from './texts.ts';
import { INITIAL_VERSION, type Versions } from './versions.ts';

export interface Violation {
  readonly is: PlainReason;
  /** The positions of the operations that show it. */
  readonly suspects: readonly number[];
}

export interface Evidence {
  /** For each version, the completed operation that proves that the version existed, or `NONE`. */
  readonly provenBy: Int32Array;
  /** For each operation, the version that it produced or observed, or `NONE` if irrelevant. */
  readonly versionOf: Int32Array;
  /** Number of versions that certainly existed, excluding the initial version. */
  readonly provenVersionCount: number;
  /** For each version, the version that it certainly derives from by a compare-and-set or an append. */
  readonly parent: Int32Array;
  readonly undecidedReason: string | undefined;
}

const AMBIGUOUS_WRITER_REASON = 'an observed value may have been written by more than one operation';
const UNKNOWN_CAS_REASON = 'whether some cas took effect is unknown';

/** Collects the evidence from the calls and returns up to the time `until`. */
export function collectEvidence(
  history: Pick<
    History<unknown, unknown, unknown>,
    'count' | 'kindOf' | 'from' | 'call' | 'return' | 'scratch'
  >,
  versions: Versions,
  until: number,
  budget: Budget,
): Evidence | Violation {
  const { count, kindOf, from, call, return: end, scratch } = history;
  const { producer, parent: parentOf, versionByState, versionByOperation } = versions;
  const shownBy = scratch.int32(producer.length, NONE);
  const parent = scratch.int32(producer.length, NONE);
  const versionOf = scratch.int32(count, NONE);
  let live = 0;
  let undecidedReason: string | undefined;

  /** Records that `observer` proves the existence of a version and its ancestors. Returns a violation, if any. */
  const show = (version: number, observer: number): Violation | undefined => {
    for (let v = version; v !== INITIAL_VERSION && shownBy[v] === NONE;) {
      const producingOperation = producer[v]!;
      if (call[producingOperation]! > until) return { is: 'never supplied', suspects: [observer] };
      shownBy[v] = observer;
      live++;
      const other = versionOf[producingOperation]!;
      // This is a violation: an append takes effect only once, but this append would have produced two versions.
      if (other !== NONE)
        return { is: 'used twice', suspects: [observer, shownBy[other]!, producingOperation] };
      versionOf[producingOperation] = v;
      const before = parentOf[v]!;
      if (before === NONE) return undefined;
      if (before === NO_PRODUCER) return { is: 'never supplied', suspects: [observer, producingOperation] };
      if (before < 0) {
        undecidedReason = AMBIGUOUS_WRITER_REASON;
        return undefined;
      }
      parent[v] = before;
      v = before;
    }
    return undefined;
  };

  budget.spend(count);
  /** The number of versions whose existence is first shown by their own write rather than by a read. */
  let writes = 0;
  let areOthers = false;
  for (let i = 0; i < count; i++) {
    if (end[i]! > until) continue;
    const kind = kindOf[i]!;
    if (kind === READ) {
      const version = versionByState[from[i]!]!;
      if (version === NO_PRODUCER) return { is: 'never supplied', suspects: [i] };
      if (version < 0) undecidedReason = AMBIGUOUS_WRITER_REASON;
      else {
        versionOf[i] = version;
        // Usually another operation has already proved this version.
        const violation = shownBy[version] === NONE ? show(version, i) : undefined;
        if (violation) return violation;
      }
    } else if (kind === WRITE) {
      // Fast path: the body of `show` for a version without a parent.
      const version = versionByOperation[i]!;
      if (shownBy[version] !== NONE) continue;
      shownBy[version] = i;
      versionOf[i] = version;
      writes++;
    } else if (kind === CAS) {
      const violation =
        shownBy[versionByOperation[i]!] === NONE ? show(versionByOperation[i]!, i) : undefined;
      if (violation) return violation;
    } else if (kind > CAS) areOthers = true;
  }
  live += writes;
  for (let i = 0; areOthers && i < count; i++) {
    if (end[i]! > until || versionOf[i] !== NONE) continue;
    if (kindOf[i] === UNKNOWN_CAS) undecidedReason ??= UNKNOWN_CAS_REASON;
    else if (kindOf[i] === UPDATE) {
      versionOf[i] = versionByOperation[i]!;
      shownBy[versionByOperation[i]!] = i;
      live++;
    }
  }
  return { provenBy: shownBy, versionOf, provenVersionCount: live, parent, undecidedReason };
}
