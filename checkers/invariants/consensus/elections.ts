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

/** Compares only within one start of a node: a status may show a vote that was neither synced nor sent. */
export class OneVotePerTerm extends SteadyRule {
  readonly about = 'a running node votes for at most one candidate in a term';
  protected readonly subject = 'a `vote`';
  readonly #lastVotes = new Map<string, Observation>();

  protected appliesTo({ status: { vote } }: Observation): boolean {
    return vote !== undefined && !NO_VOTE.test(vote);
  }

  /** Ignores `before`, because a candidate that becomes a follower keeps its vote. */
  protected check({ now }: Step): Broken | undefined {
    const last = this.#lastVotes.get(describeSource(now));
    this.#lastVotes.set(describeSource(now), now);
    const { term, vote } = now.status;
    if (last?.incarnation !== now.incarnation || last.status.term !== term || last.status.vote === vote)
      return undefined;
    const what = `${now.node} voted for ${last.status.vote} and for ${vote} in term ${term}`;
    return violationWithFields(what, ['vote'], last, now);
  }
}
