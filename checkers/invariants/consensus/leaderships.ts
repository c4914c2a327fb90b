/**
 * Decides when observations prove that a node led a term. A printed line does. One response does not, because many
 * servers read the role and the term at different instants, and some report the term of their last applied entry: a new
 * leader then seems to lead the term of its predecessor.
 */
import type { ExactNumber } from '../status/exact-numbers.ts';
import type { Observation } from '../status/observation.ts';

/** How long a node must claim a term in which it was a follower, in ns. */
const MIN_LEADER_CLAIM_NS = 2e9;

interface NodeResponses {
  readonly lastObservation: Observation;
  /** The first of the consecutive responses that claim to lead the term of `lastObservation`. */
  readonly claim: Observation | undefined;
  /** Whether the node may have followed another leader in the term of `lastObservation`. */
  readonly mayHaveFollowedOtherLeader: boolean;
}

export class LeadershipTracker {
  readonly #leaderRole: string;
  readonly #responses = new Map<string, NodeResponses>();

  constructor(leaderRole: string) {
    this.#leaderRole = leaderRole;
  }

  /** Takes each observation in order. Returns the term if the node is now known to have led it. */
  observeLeaderTerm(observation: Observation): ExactNumber | undefined {
    const { node, status, incarnation, isPrinted } = observation;
    const { term, role } = status;
    if (term === undefined || term < 0 || !Number.isInteger(Number(term))) return undefined;
    const leads = role === this.#leaderRole;
    if (isPrinted === true) return leads ? term : undefined;
    const before = this.#responses.get(node);
    const sameTermResponses =
      before?.lastObservation.incarnation === incarnation && before.lastObservation.status.term === term
        ? before
        : undefined;
    const mayHaveFollowedOtherLeader =
      sameTermResponses?.mayHaveFollowedOtherLeader === true || (!leads && !role.includes('candidate'));
    const claim = leads ? (sameTermResponses?.claim ?? observation) : undefined;
    this.#responses.set(node, { lastObservation: observation, claim, mayHaveFollowedOtherLeader });
    if (claim === undefined || claim === observation) return undefined;
    return !mayHaveFollowedOtherLeader || this.#isClaimLasting(claim, observation) ? term : undefined;
  }

  /** A term that only lags behind catches up once the leader commits, and its real leader steps down before long. */
  #isClaimLasting(claim: Observation, now: Observation): boolean {
    const due = claim.time + MIN_LEADER_CLAIM_NS;
    if (now.time < due) return false;
    if ((now.status.commit ?? 0) > (claim.status.commit ?? 0)) return true;
    return [...this.#responses.values()].some(
      (other) =>
        other.lastObservation.node !== now.node &&
        other.claim?.status.term === now.status.term &&
        other.lastObservation.time >= due,
    );
  }
}
