/**
 * Checks that all nodes commit one log. A status identifies the entry at its commit index by the entry's term or by a
 * hash. Such a statement stays true, so statuses of any time and of any start of a node can be compared.
 */
import type { Broken } from '../../../systems/contract.ts';
import { FirstReports } from '../../../systems/kit/first-reports.ts';
import type { ExactNumber } from '../status/exact-numbers.ts';
import {
  citeObservation,
  createViolation,
  type CitedObservation,
  type Observation,
  type GroupRule,
} from '../status/observation.ts';

interface CommittedEntry {
  readonly index: ExactNumber;
  readonly term: ExactNumber;
  readonly claim: CitedObservation;
}

export class CommittedEntries implements GroupRule {
  readonly about = 'no two nodes commit different entries at the same index';
  readonly #hashes = new FirstReports<ExactNumber, CitedObservation>();
  /** The first and the last entry of each term that are known to be committed, in the order of the terms. */
  readonly #terms: { firstEntry: CommittedEntry; lastEntry: CommittedEntry }[] = [];
  #hasSeenTermOrHash = false;

  observe(observation: Observation): Broken | undefined {
    const { commit, commitTerm, commitHash } = observation.status;
    if (commit === undefined || commit <= 0) return undefined;
    const claim = citeObservation(observation, { commit, commitTerm, commitHash });
    // Libraries report term 0 for an entry that they have compacted.
    const hasTerm = commitTerm !== undefined && commitTerm > 0;
    this.#hasSeenTermOrHash ||= hasTerm || commitHash !== undefined;
    return (
      (hasTerm ? this.#checkTerm({ index: commit, term: commitTerm, claim }) : undefined) ??
      (commitHash === undefined ? undefined : this.#checkHash(commit, claim))
    );
  }

  missingEvidence(): string | undefined {
    return this.#hasSeenTermOrHash
      ? undefined
      : 'no status had a `commit` with a `commitTerm` or `commitHash`';
  }

  #checkHash(index: ExactNumber, claim: CitedObservation): Broken | undefined {
    const first = this.#hashes.earlierReport(index, claim.node, claim)?.value;
    if (first === undefined || first.fields['commitHash'] === claim.fields['commitHash']) return undefined;
    const subject = first.node === claim.node ? `${claim.node} has` : `${first.node} and ${claim.node} have`;
    return createViolation(`${subject} committed different entries at index ${index}`, first, claim);
  }

  /** Terms never decrease along a log, so this finds a conflict even if no two statuses have the same index. */
  #checkTerm(entry: CommittedEntry): Broken | undefined {
    const terms = this.#terms;
    const place = terms.findLastIndex(({ firstEntry }) => firstEntry.term < entry.term) + 1;
    if (terms[place]?.firstEntry.term !== entry.term)
      terms.splice(place, 0, { firstEntry: entry, lastEntry: entry });
    const span = terms[place]!;
    if (entry.index < span.firstEntry.index) span.firstEntry = entry;
    if (entry.index > span.lastEntry.index) span.lastEntry = entry;
    const older = terms[place - 1]?.lastEntry;
    const newer = terms[place + 1]?.firstEntry;
    if (older !== undefined && older.index >= entry.index) return conflictBetween(older, entry);
    return newer !== undefined && newer.index <= entry.index ? conflictBetween(newer, entry) : undefined;
  }
}

function conflictBetween(earlier: CommittedEntry, later: CommittedEntry): Broken {
  const { node } = later.claim;
  const first = `${earlier.claim.node} committed an entry of term ${earlier.term} at index ${earlier.index}`;
  const second = `${node === earlier.claim.node ? 'later' : node} one of term ${later.term} at index ${later.index}`;
  const reasonSuffix = earlier.index === later.index ? '' : ', but terms never decrease along a log';
  return createViolation(`${first}, and ${second}${reasonSuffix}`, earlier.claim, later.claim);
}
