/**
 * What a leader knows about its peers, and what it may commit. A leader starts afresh with a member that was removed and
 * added again, so the rules over peers end when the members may have changed.
 */
import type { Broken } from '../../../systems/contract.ts';
import { maxOf, type ExactNumber } from '../status/exact-numbers.ts';
import { describeSource, violationWithFields, type Observation } from '../status/observation.ts';
import { SteadyRule, type Step } from './steady-rule.ts';

abstract class PeerRule extends SteadyRule {
  protected readonly subject: string = 'a leader with its `matchIndex`';

  protected appliesTo(observation: Observation): boolean {
    const { isReconfigured, status } = observation;
    return this.leads(observation) && isReconfigured !== true && matchesOf({ status }).length > 0;
  }
}

function matchesOf({ status }: Pick<Observation, 'status'>): readonly (readonly [string, ExactNumber])[] {
  return Object.entries(status.matchIndex ?? {});
}

export class MatchNeverDecreases extends PeerRule {
  readonly about = 'a leader’s match index for a peer does not decrease within its term';

  protected check({ now, before }: Step): Broken | undefined {
    for (const [peer, from] of before ? matchesOf(before) : []) {
      const to = now.status.matchIndex![peer] ?? from;
      if (to >= from) continue;
      const what = `the match index of ${now.node} for peer ${peer} fell from ${from} to ${to} in term ${now.status.term}`;
      return violationWithFields(what, ['matchIndex'], before!, now);
    }
    return undefined;
  }
}

export class NextAboveMatch extends PeerRule {
  readonly about = 'a leader’s next index for a peer is above its match index';
  /** The next indexes that have changed. A leader's entry for itself may keep its initial value. */
  readonly #maintained = new Set<string>();

  protected check({ now, before, earlier }: Step): Broken | undefined {
    for (const [peer, next] of Object.entries(now.status.nextIndex ?? {})) {
      const key = `${now.node} ${peer}`;
      if (next !== (before?.status.nextIndex?.[peer] ?? next)) this.#maintained.add(key);
      const match = earlier?.status.matchIndex![peer] ?? 0;
      if (match <= 0 || next > match || !this.#maintained.has(key)) continue;
      const what = `the next index of ${now.node} for peer ${peer} is ${next}, but its match index has reached ${match}`;
      return violationWithFields(what, ['matchIndex', 'nextIndex'], earlier!, now);
    }
    return undefined;
  }
}

export class MatchWithinLog extends PeerRule {
  readonly about = 'a leader’s match index for a peer is within the leader’s own log';

  protected check({ now, earlier }: Step): Broken | undefined {
    const { logEnd = 0, snapshot } = now.status;
    const end = maxOf(logEnd, snapshot)!;
    const beyond = earlier && logEnd > 0 ? matchesOf(earlier).find(([, match]) => match > end) : undefined;
    if (beyond === undefined) return undefined;
    const what = `the match index of ${now.node} for peer ${beyond[0]} is ${beyond[1]}, but its log ends at ${end}`;
    return violationWithFields(what, ['matchIndex', 'logEnd'], earlier!, now);
  }
}

export class NextWithinLog extends SteadyRule {
  readonly about = 'a leader’s next index for a peer is at most one past the end of the leader’s log';
  protected readonly subject = 'a leader with its `nextIndex` and `logEnd`';

  protected appliesTo(observation: Observation): boolean {
    const { nextIndex, logEnd = 0 } = observation.status;
    return (
      this.leads(observation) && observation.isReconfigured !== true && nextIndex !== undefined && logEnd > 0
    );
  }

  protected check({ now, earlier }: Step): Broken | undefined {
    const end = maxOf(now.status.logEnd, now.status.snapshot)!;
    const limit = typeof end === 'bigint' ? end + 1n : end + 1;
    const beyond = Object.entries(earlier?.status.nextIndex ?? {}).find(([, next]) => next > limit);
    if (earlier === undefined || beyond === undefined) return undefined;
    const what = `the next index of ${now.node} for peer ${beyond[0]} is ${beyond[1]}, but its log ends at ${end}`;
    return violationWithFields(what, ['nextIndex', 'logEnd'], earlier, now);
  }
}

/** A status does not say which peers vote, so this asks for what every quorum includes: one peer. */
export class CommitIsReplicated extends PeerRule {
  readonly about = 'a leader commits only entries that a peer has acknowledged';
  /** Each leader's last status in which the commit index rose. */
  readonly #advances = new Map<string, Observation>();
  /** Each leader's highest match index. An acknowledgement stays one if the leader later lowers the index. */
  readonly #acknowledged = new Map<string, ExactNumber>();

  protected check({ now, before }: Step): Broken | undefined {
    const source = describeSource(now);
    const matches = matchesOf(now).map(([, match]) => match);
    const acknowledged = maxOf(before && this.#acknowledged.get(source), ...matches)!;
    this.#acknowledged.set(source, acknowledged);
    if (before === undefined) this.#advances.delete(source);
    const earlierAdvance = this.#advances.get(source);
    if (before !== undefined && hasCommitRisen(before, now)) this.#advances.set(source, now);
    const advance = now.isPrinted === true ? this.#advances.get(source) : earlierAdvance;
    const commit = advance?.status.commit;
    if (commit === undefined || acknowledged >= commit) return undefined;
    const what = `${now.node} committed index ${commit} in term ${now.status.term}, which no peer had acknowledged`;
    return violationWithFields(what, ['commit', 'matchIndex'], advance!, now);
  }
}

/** Section 3.6.2 of the Raft thesis, which also allows committing an older entry that every server has. */
export class CommitsOwnTerm extends SteadyRule {
  readonly about = 'a leader advances its commit index only to an entry of its own term';
  protected readonly subject = 'a leader with its `commit`';

  protected appliesTo(observation: Observation): boolean {
    return this.leads(observation) && observation.status.commit !== undefined;
  }

  protected check({ now, before }: Step): Broken | undefined {
    const { term = 0, commit = 0, commitTerm = 0 } = now.status;
    if (before === undefined || !hasCommitRisen(before, now) || commitTerm <= 0 || commitTerm >= term)
      return undefined;
    const matches = matchesOf(now);
    if (matches.length > 0 && matches.every(([, match]) => match >= commit)) return undefined;
    const what = `${now.node} led term ${term} and committed up to index ${commit}, an entry of term ${commitTerm}`;
    return violationWithFields(what, ['commit', 'commitTerm'], before, now);
  }
}

function hasCommitRisen({ status: before }: Observation, { status: now }: Observation): boolean {
  return before.commit !== undefined && now.commit !== undefined && now.commit > before.commit;
}
