/** What may be removed from a log, and what a leader's log must contain. */
import type { Broken } from '../../../systems/contract.ts';
import { maxOf, type ExactNumber } from '../status/exact-numbers.ts';
import { describeSource, violationWithFields, type Observation } from '../status/observation.ts';
import { SteadyRule, type Step } from './steady-rule.ts';

/** Returns undefined for an empty log, whose position a snapshot may hold unreported. */
function lastPosition({ status: { logEnd, snapshot } }: Observation): ExactNumber | undefined {
  return logEnd === undefined || logEnd <= 0 ? undefined : maxOf(logEnd, snapshot);
}

function shrinkage(before: Observation, now: Observation, condition: string): Broken | undefined {
  const [from, to] = [lastPosition(before)!, lastPosition(now)!];
  if (to >= from) return undefined;
  const what = `the log of ${now.node} shrank from ${from} to ${to} ${condition}`;
  return violationWithFields(what, ['logEnd', 'lastTerm', 'snapshot'], before, now);
}

/** Raft's Leader Append-Only Property. */
export class LeaderAppendsOnly extends SteadyRule {
  readonly about = 'a leader removes no entry from the end of its log';
  protected readonly subject = 'a leader with its `logEnd`';

  protected appliesTo(observation: Observation): boolean {
    return this.leads(observation) && lastPosition(observation) !== undefined;
  }

  protected check({ now, before }: Step): Broken | undefined {
    return before && shrinkage(before, now, `while it led term ${now.status.term}`);
  }
}

/** A log that ends with an entry of the current term is a prefix of the leader's, so no message conflicts with it. */
export class KeepsLeadersEntries extends SteadyRule {
  readonly about = 'a follower removes no entry that matches the log of its leader';
  protected readonly subject = 'a follower with its `logEnd` and `lastTerm`';
  /** Each node's last status whose `logEnd` is known to belong to a prefix of the leader's log. */
  readonly #matching = new Map<string, Observation>();

  protected appliesTo(observation: Observation): boolean {
    const { lastTerm } = observation.status;
    return !this.leads(observation) && lastTerm !== undefined && lastPosition(observation) !== undefined;
  }

  protected check({ now, before, earlier }: Step): Broken | undefined {
    const source = describeSource(now);
    const matching = before && this.#matching.get(source);
    const { term } = now.status;
    if (earlier?.status.lastTerm === term) this.#matching.set(source, now);
    else this.#matching.delete(source);
    return matching && shrinkage(matching, now, `although it matched that of the leader of term ${term}`);
  }
}

/** Raft's Leader Completeness Property. What a node has committed in one term, every later leader has. */
export class LeaderHasCommittedEntries extends SteadyRule {
  readonly about = 'a leader’s log reaches every index that was committed in an earlier term';
  protected readonly subject = 'a `commit` or a leader’s `logEnd`';
  /** By term: the status with the highest commit index. */
  readonly #commits = new Map<ExactNumber, Observation>();
  readonly #nodes = new Set<string>();

  protected appliesTo(observation: Observation): boolean {
    const { commit, logEnd } = observation.status;
    return commit !== undefined || (logEnd !== undefined && this.leads(observation));
  }

  protected check({ now }: Step): Broken | undefined {
    const { term = 0, commit = 0 } = now.status;
    this.#nodes.add(now.node);
    if (commit > (this.#commits.get(term)?.status.commit ?? 0)) this.#commits.set(term, now);
    const end = this.leads(now) ? lastPosition(now) : undefined;
    // A single node may report a commit before it has synced the entry.
    if (end === undefined || this.#nodes.size === 1) return undefined;
    for (const [earlierTerm, committer] of this.#commits) {
      if (earlierTerm >= term || committer.status.commit! <= end) continue;
      const what = `${committer.node} committed index ${committer.status.commit} in term ${earlierTerm}, but ${now.node} led term ${term} with a log that ends at ${end}`;
      return violationWithFields(what, ['commit', 'logEnd', 'snapshot'], committer, now);
    }
    return undefined;
  }
}
