/** Election safety, and the single vote on which it rests. */
import type { Broken } from '../../../systems/contract.ts';
import { FirstReports } from '../../../systems/kit/first-reports.ts';
import { type ExactNumber } from '../status/exact-numbers.ts';
import {
  citeObservation,
  createViolation,
  describeSource,
  violationWithFields,
  type CitedObservation,
  type Observation,
  type GroupRule,
} from '../status/observation.ts';
import { LeadershipTracker } from './leaderships.ts';
import { SteadyRule, type Step } from './steady-rule.ts';

export class OneLeaderPerTerm implements GroupRule {
  readonly about = 'each term has at most one leader';
  readonly #leaderships: LeadershipTracker;
  readonly #leaders = new FirstReports<ExactNumber, CitedObservation>();
  #hasLeader = false;

  constructor(leaderRole: string) {
    this.#leaderships = new LeadershipTracker(leaderRole);
  }

  observe(observation: Observation): Broken | undefined {
    const term = this.#leaderships.observeLeaderTerm(observation);
    if (term === undefined) return undefined;
    this.#hasLeader = true;
    const claim = citeObservation(observation, { role: observation.status.role, term });
    const first = this.#leaders.earlierReport(term, claim.node, claim);
    if (first === undefined || first.node === claim.node) return undefined;
    return createViolation(`${first.node} and ${claim.node} both led term ${term}`, first.value, claim);
  }

  missingEvidence(): string | undefined {
    return this.#hasLeader ? undefined : 'too few statuses showed a leader with its term';
  }
}

/** How programs say that a node has not voted. */
const NO_VOTE = /^(0|-1|none|nil|null|false)$/i;

/**
 * A status may show a vote that was neither synced nor sent, so a restart may lose it. The vote of a node that went on to
 * lead the term was sent, and must survive.
 */
export class OneVotePerTerm extends SteadyRule {
  readonly about =
    'a running node votes for at most one candidate in a term, and a leader’s vote survives a restart';
  protected readonly subject = 'a `vote`';
  readonly #nodes = new Set<string>();
  readonly #lastVotes = new Map<string, Observation>();
  /** The last status in which each node led, unless the node has since cleared its vote or restarted. */
  readonly #sentVotes = new Map<string, Observation>();

  protected appliesTo({ status: { vote } }: Observation): boolean {
    return vote !== undefined;
  }

  override missingEvidence(): string | undefined {
    return this.#lastVotes.size > 0 ? undefined : `too few statuses showed ${this.subject}`;
  }

  /** Ignores `before`, because a candidate that becomes a follower keeps its vote. */
  protected check({ now }: Step): Broken | undefined {
    this.#nodes.add(now.node);
    return this.#forgottenVote(now) ?? (hasVote(now) ? this.#secondVote(now) : undefined);
  }

  #secondVote(now: Observation): Broken | undefined {
    const last = this.#lastVotes.get(describeSource(now));
    this.#lastVotes.set(describeSource(now), now);
    const { term, vote } = now.status;
    if (last?.incarnation !== now.incarnation || last.status.term !== term || last.status.vote === vote)
      return undefined;
    const what = `${now.node} voted for ${last.status.vote} and for ${vote} in term ${term}`;
    return violationWithFields(what, ['vote'], last, now);
  }

  #forgottenVote(now: Observation): Broken | undefined {
    const source = describeSource(now);
    const sent = this.#sentVotes.get(source);
    const hasRestarted = sent?.incarnation !== now.incarnation;
    if (this.leads(now) && hasVote(now)) this.#sentVotes.set(source, now);
    else if (hasRestarted || !hasVote(now)) this.#sentVotes.delete(source);
    const { term, vote } = now.status;
    // A single node needs no votes, so it may lead before it has synced its own.
    if (sent === undefined || !hasRestarted || now.mayBeWiped === true || this.#nodes.size === 1)
      return undefined;
    if (sent.status.term !== term || sent.status.vote === vote) return undefined;
    return violationWithFields(
      `${now.node} led term ${term}, and lost its vote in a restart`,
      ['vote'],
      sent,
      now,
    );
  }
}

const hasVote = ({ status }: Observation): boolean => !NO_VOTE.test(status.vote!);
