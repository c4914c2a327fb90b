/** What may be removed from a log, and which terms its entries may have. */
import type { Broken } from '../../../systems/contract.ts';
import { maxOf, type ExactNumber } from '../status/exact-numbers.ts';
import { describeSource, violationWithFields, type Observation } from '../status/observation.ts';
import { SteadyRule, type Step } from './steady-rule.ts';

/** Returns undefined for an empty log, whose position a snapshot may hold unreported. */
export function lastPosition({ status: { logEnd, snapshot } }: Observation): ExactNumber | undefined {
  return logEnd === undefined || logEnd <= 0 ? undefined : maxOf(logEnd, snapshot);
}

function shrinkage(before: Observation, now: Observation, condition: string): Broken | undefined {
  const from = lastPosition(before)!;
  const to = lastPosition(now)!;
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

/** A leader creates every entry that it appends, and gives it the current term. */
export class LeaderAppendsOwnTerm extends SteadyRule {
  readonly about = 'a leader appends only entries of its own term';
  protected readonly subject = 'a leader with its `logEnd` and `lastTerm`';
  /** Each leader's first steady status of its term. */
  readonly #firstStatuses = new Map<string, Observation>();

  protected appliesTo(observation: Observation): boolean {
    const { lastTerm = 0 } = observation.status;
    return this.leads(observation) && lastTerm > 0 && lastPosition(observation) !== undefined;
  }

  protected check({ now, before, earlier }: Step): Broken | undefined {
    if (before === undefined) this.#firstStatuses.set(describeSource(now), now);
    const first = this.#firstStatuses.get(describeSource(now))!;
    const { term = 0, lastTerm = 0 } = now.status;
    const hasGrown = (earlier?.status.logEnd ?? 0) > lastPosition(first)!;
    if (!hasGrown || lastTerm >= term) return undefined;
    const what = `the log of ${now.node} grew while it led term ${term}, but ends with an entry of term ${lastTerm}`;
    return violationWithFields(what, ['logEnd', 'lastTerm'], first, now);
  }
}

/**
 * Terms never decrease along a log. A log that ends before the commit index is exempt, because a snapshot has replaced it.
 * A `lastTerm` of 0 is not: a node that forgets the term of a compacted entry votes for candidates that lack the entry.
 */
export class LastTermReachesCommit extends SteadyRule {
  readonly about = 'a node’s last entry is its committed entry, or a later one of no older term';
  protected readonly subject = 'a `commitTerm` with a `lastTerm`';

  protected appliesTo({ status: { commitTerm = 0, lastTerm } }: Observation): boolean {
    return commitTerm > 0 && lastTerm !== undefined;
  }

  protected check(step: Step): Broken | undefined {
    const { now, earlier } = step;
    if (earlier === undefined) return undefined;
    const { commit = 0, commitTerm = 0, logEnd = Infinity } = earlier.status;
    const { lastTerm = 0, logEnd: laterEnd = Infinity } = now.status;
    if (logEnd < commit || laterEnd < commit) return undefined;
    const isSameEntry = logEnd === commit && showsLastEntry(step);
    if (isSameEntry ? lastTerm === commitTerm : lastTerm >= commitTerm) return undefined;
    const what = `${now.node} committed an entry of term ${commitTerm}, but its last entry${isSameEntry ? ', at the same index,' : ''} is of term ${lastTerm}`;
    return violationWithFields(what, ['commit', 'commitTerm', 'logEnd', 'lastTerm'], earlier, now);
  }
}

/** Returns whether `logEnd` and `lastTerm` describe one entry. In a response they do only if the previous one agrees. */
export function showsLastEntry({ now, earlier }: Step): boolean {
  const { logEnd = 0, lastTerm = 0 } = now.status;
  return (
    logEnd > 0 && lastTerm > 0 && earlier?.status.logEnd === logEnd && earlier.status.lastTerm === lastTerm
  );
}
