/**
 * Checks Raft's safety properties (Ongaro & Ousterhout, figure 3) against the status that nodes report. A node's
 * `facts` list the terms it led (`led`) and some committed positions (`committed`, `snapshot`) as `[index, term,
 * hash]`, where the hash covers all entries up to the index. These facts never become false, so reports from different
 * times can be compared.
 *
 * Election safety: no term has two leaders.
 *
 * Log matching: if two logs have an entry with the same index and term, they are identical up to that entry.
 *
 * Committed entries survive: all nodes that commit an index have the same entries up to that index. This is state
 * machine safety and leader completeness as seen from outside: a leader that lacked a committed entry would commit a
 * different one at its index.
 */
import type { Broken, Invariant, Json, NodeSample } from '../contract.ts';
import { FirstReports } from '../kit/first-reports.ts';
import type { PrefixSummary } from './commit-chain.ts';
import { parseFactsCached } from './facts.ts';

class OneLeaderPerTerm implements Invariant {
  readonly name = 'one-leader-a-term';
  readonly about = 'each term has at most one leader';
  readonly #leaders = new Map<number, string>();

  observe({ node, status }: NodeSample): Broken | undefined {
    for (const term of parseFactsCached(status?.facts).led) {
      const other = this.#leaders.getOrInsert(term, node);
      if (other === node) continue;
      return {
        what: `${other} and ${node} both led term ${term}`,
        nodes: [other, node],
        evidence: { term, leaders: [other, node] },
      };
    }
    return undefined;
  }
}

class LogsMatch implements Invariant {
  readonly name = 'logs-match';
  readonly about = 'two logs that share an entry’s index and term are identical up to that entry';
  readonly #hashes = new FirstReports<string, number>();

  get compared(): number {
    return this.#hashes.comparisonCount;
  }

  observe({ node, status }: NodeSample): Broken | undefined {
    for (const [index, term, hash] of committedPrefixesIn(status?.facts)) {
      const first = this.#hashes.earlierReport(`${index} ${term}`, node, hash);
      if (first === undefined || first.value === hash) continue;
      return {
        what: `${describeConflictingNodes(first.node, node)} have entry ${index} of term ${term}, and differ before it`,
        nodes: distinctNodes(first.node, node),
        evidence: { index, term, hashes: [first.value, hash] },
      };
    }
    return undefined;
  }
}

class CommittedEntriesSurvive implements Invariant {
  readonly name = 'committed-entries-survive';
  readonly about = 'no two nodes commit different entries at the same index';
  readonly #committedPrefixes = new FirstReports<number, PrefixSummary>();

  get compared(): number {
    return this.#committedPrefixes.comparisonCount;
  }

  observe({ node, status }: NodeSample): Broken | undefined {
    for (const claim of committedPrefixesIn(status?.facts)) {
      const [index, term, hash] = claim;
      const first = this.#committedPrefixes.earlierReport(index, node, claim);
      if (first === undefined || (first.value[1] === term && first.value[2] === hash)) continue;
      const description =
        first.value[1] === term
          ? `${describeConflictingNodes(first.node, node)} have committed different entries up to ${index}`
          : `${first.node} has committed an entry of term ${first.value[1]} at ${index}, and ${node === first.node ? 'later' : node} one of term ${term}`;
      return {
        what: description,
        nodes: distinctNodes(first.node, node),
        evidence: { index, claims: [first.value, claim] },
      };
    }
    return undefined;
  }
}

export const invariants: readonly (() => Invariant)[] = [
  () => new OneLeaderPerTerm(),
  () => new LogsMatch(),
  () => new CommittedEntriesSurvive(),
];

function distinctNodes(first: string, second: string): readonly string[] {
  return first === second ? [first] : [first, second];
}

/** Names the conflicting nodes. A node can also contradict its own report from before a restart. */
function describeConflictingNodes(first: string, second: string): string {
  return first === second ? `the logs of ${first}, earlier and now,` : `${first} and ${second}`;
}

/** Returns the committed positions, including the snapshot's: a snapshot contains only committed entries. */
function committedPrefixesIn(json: Json | undefined): readonly PrefixSummary[] {
  const { committed, snapshot } = parseFactsCached(json);
  return snapshot === null ? committed : [...committed, snapshot];
}
