/**
 * The base of the rules that relate the fields of a status to its term and role. A server may read the fields of one
 * response at different instants, on both sides of an election. Terms only grow, so a response lies within one term if
 * the responses before and after it have that term too; such a status is steady. A printed line is taken as atomic.
 */
import type { Broken } from '../../../systems/contract.ts';
import { describeSource, type GroupRule, type Observation } from '../status/observation.ts';

export interface Step {
  readonly now: Observation;
  /** The node's last steady status with the rule's fields, if it is of the same term, role and start of the node. */
  readonly before: Observation | undefined;
  /**
   * A steady status whose fields were all read no later than those of `now`: the same line, or the previous response. A
   * field that only grows can be compared with any field of `now` from there.
   */
  readonly earlier: Observation | undefined;
}

export abstract class SteadyRule implements GroupRule {
  abstract readonly about: string;
  /** What a status must show for the rule to apply, as in `a leader with its logEnd`. */
  protected abstract readonly subject: string;
  readonly #leaderRole: string;
  readonly #recentResponses = new Map<string, readonly Observation[]>();
  readonly #lastSteady = new Map<string, Observation>();

  constructor(leaderRole: string) {
    this.#leaderRole = leaderRole;
  }

  observe(observation: Observation): Broken | undefined {
    const now = observation.isPrinted === true ? observation : this.#confirmedResponse(observation);
    if (now?.status.term === undefined || !this.appliesTo(now)) return undefined;
    const last = this.#lastSteady.get(describeSource(now));
    this.#lastSteady.set(describeSource(now), now);
    const before = last !== undefined && isSameTermAndRole(last, now) ? last : undefined;
    return this.check({ now, before, earlier: now.isPrinted === true ? now : before });
  }

  missingEvidence(): string | undefined {
    return this.#lastSteady.size > 0 ? undefined : `too few statuses showed ${this.subject}`;
  }

  protected leads({ status }: Observation): boolean {
    return status.role === this.#leaderRole;
  }

  protected abstract appliesTo(observation: Observation): boolean;

  protected abstract check(step: Step): Broken | undefined;

  /** Returns the node's previous response, if `next` shows that it was steady. */
  #confirmedResponse(next: Observation): Observation | undefined {
    const recent = [...(this.#recentResponses.get(next.node) ?? []).slice(-2), next];
    this.#recentResponses.set(next.node, recent);
    return recent.length === 3 && recent.every((one) => isSameTermAndRole(one, next)) ? recent[1] : undefined;
  }
}

function isSameTermAndRole(one: Observation, other: Observation): boolean {
  return (
    one.incarnation === other.incarnation &&
    one.status.term === other.status.term &&
    one.status.role === other.status.role
  );
}
