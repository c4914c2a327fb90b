/** The fields that only grow while a node runs. */
import type { Broken } from '../../../systems/contract.ts';
import { type ExactNumber } from '../status/exact-numbers.ts';
import type { NumberField } from '../status/fields.ts';
import {
  citeObservation,
  createViolation,
  describeSource,
  type CitedObservation,
  type Observation,
  type GroupRule,
} from '../status/observation.ts';
import { LeadershipTracker } from './leaderships.ts';

/** A node in a pre-vote may report the term that it asks for, and then return to its own. */
const PRE_VOTE_PATTERN = /pre.?(vote|candidate)/i;

/** Compares only within one start of a node, which may lose its commit index and a term that it has not synced. */
export class NeverDecreasesUntilRestart implements GroupRule {
  readonly about: string;
  readonly #field: NumberField;
  readonly #fieldNoun: string;
  readonly #lastByNode = new Map<string, Observation>();

  constructor(field: NumberField, noun: string) {
    this.about = `a node’s ${noun} does not decrease while the node runs`;
    this.#field = field;
    this.#fieldNoun = noun;
  }

  observe(observation: Observation): Broken | undefined {
    const field = this.#field;
    const { node, incarnation, status } = observation;
    const value = status[field];
    if (value === undefined || value < 0 || (field === 'term' && PRE_VOTE_PATTERN.test(status.role)))
      return undefined;
    const last = this.#lastByNode.get(describeSource(observation));
    this.#lastByNode.set(describeSource(observation), observation);
    if (last?.incarnation !== incarnation || last.status[field]! <= value) return undefined;
    const cite = (one: Observation): CitedObservation =>
      citeObservation(one, { role: one.status.role, term: one.status.term, [field]: one.status[field] });
    const description = `the ${this.#fieldNoun} of ${node} fell from ${last.status[field]} to ${value} without a restart`;
    return createViolation(description, cite(last), cite(observation));
  }

  missingEvidence(): string | undefined {
    return this.#lastByNode.size > 0 ? undefined : `no status had a number as its \`${this.#field}\``;
  }
}

/** Also compares the terms that a node led across restarts: a majority synced such a term before it voted. */
export class TermNeverDecreases extends NeverDecreasesUntilRestart {
  override readonly about =
    'a node’s term does not decrease while the node runs, and after a restart it leads no term older than one that it led';
  readonly #leaderships: LeadershipTracker;
  readonly #nodes = new Set<string>();
  readonly #leaderClaims = new Map<
    string,
    { readonly term: ExactNumber; readonly claim: CitedObservation }
  >();

  constructor(leaderRole: string) {
    super('term', 'term');
    this.#leaderships = new LeadershipTracker(leaderRole);
  }

  override observe(observation: Observation): Broken | undefined {
    this.#nodes.add(observation.node);
    return super.observe(observation) ?? this.#olderLeadership(observation);
  }

  #olderLeadership(observation: Observation): Broken | undefined {
    const term = this.#leaderships.observeLeaderTerm(observation);
    if (term === undefined) return undefined;
    const claim = citeObservation(observation, { role: observation.status.role, term });
    const last = this.#leaderClaims.get(describeSource(observation));
    this.#leaderClaims.set(describeSource(observation), { term, claim });
    // A single node needs no votes, so it may lead before it has synced the term.
    if (last === undefined || last.term <= term || this.#nodes.size === 1) return undefined;
    return createViolation(`${claim.node} led term ${last.term}, and later term ${term}`, last.claim, claim);
  }
}
