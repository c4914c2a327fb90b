/**
 * Decides the levels weaker than snapshot isolation for a history with *ambiguous reads*: reads of a value that was
 * written more than once, so that the write they saw (their *source*) is unknown. A level that is violated without
 * those reads is also violated with them. A level holds if it holds for some choice of sources.
 */
import type { Budget } from '../../budget.ts';
import { combinations } from '../combinations.ts';
import { OK } from '../recording.ts';
import type { Isolation, OrderConstraint } from './constraints.ts';
import { decideIsolationLevel, type LevelDecision } from './decide.ts';
import { RegisterHistory } from './history.ts';
import { indexVersions } from './versions.ts';
import { countBelow } from './visibility.ts';

/** With more combinations of sources than this, only the most likely combination is tried. */
const MAX_COMBINATIONS = 1024;

/** Returns undefined if the level cannot be decided. Throws `OutOfBudget`. */
export function decideByEnumeratingWriters(
  history: RegisterHistory,
  isolation: Isolation,
  order: OrderConstraint,
  budget: Budget,
): LevelDecision | undefined {
  const relaxed = decideIsolationLevel(history, isolation, order, budget);
  if (relaxed !== 'holds') return relaxed;
  const { recording, writers } = history;
  const { ambiguousReads } = history.versions;
  const isExhaustive =
    ambiguousReads.reduce((count, { candidates }) => count * candidates.length, 1) <= MAX_COMBINATIONS;
  const lists = likelyWriters(history).map((likely, at) => {
    const { candidates, reader } = ambiguousReads[at]!;
    const others = isExhaustive ? candidates.filter((one) => one !== likely && writers[one] !== reader) : [];
    return [likely, ...others];
  });
  for (const sources of combinations(lists)) {
    budget.spend(10_000 + 50 * recording.stepKeys.length);
    const chosenHistory = new RegisterHistory(recording, indexVersions(recording, sources));
    if (isolation === 'parallel' && chosenHistory.versions.misreads.length > 0) continue;
    if (decideIsolationLevel(chosenHistory, isolation, order, budget) === 'holds') return 'holds';
  }
  if (!isExhaustive) return undefined;
  return {
    kind: 'exhausted',
    keys: [...new Set(ambiguousReads.map(({ key }) => key))],
    transactions: [...new Set(ambiguousReads.map(({ reader }) => reader))],
    isAboutRepeats: true,
  };
}

/** For each ambiguous read: the candidate that completed last before the reader did, or else the first to complete. */
function likelyWriters({ recording, versions, writers }: RegisterHistory): readonly number[] {
  const { outcomes, ends } = recording;
  const endOf = (version: number): number => {
    const writer = writers[version]!;
    return writer < 0 ? -1 : outcomes.at(writer) === OK ? ends.at(writer) : 2 ** 31;
  };
  const sorted = new Map<
    readonly number[],
    { readonly byEnd: readonly number[]; readonly times: readonly number[] }
  >();
  return versions.ambiguousReads.map(({ reader, candidates }) => {
    if (!sorted.has(candidates)) {
      const byEnd = candidates.toSorted((a, b) => endOf(a) - endOf(b));
      sorted.set(candidates, { byEnd, times: byEnd.map(endOf) });
    }
    const { byEnd, times } = sorted.get(candidates)!;
    return byEnd[countBelow(times, ends.at(reader)) - 1] ?? byEnd.find((one) => writers[one] !== reader)!;
  });
}
