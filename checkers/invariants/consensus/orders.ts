/**
 * The order of a node's own positions and terms: snapshot ≤ applied ≤ commit ≤ end of the log, and term of an entry ≤ term.
 *
 * Each bound stays above every value that the bounded field has had. A response is therefore compared with the values of
 * earlier responses, which is sound even if the server reads its fields at different instants.
 *
 * Two things put correct nodes out of order. A restart restores the fields one by one, so a value counts only once it has
 * risen. A snapshot from the leader moves some fields before others, so a bound that may only be late must be seen to
 * move and still fall short.
 */
import type { Broken } from '../../../systems/contract.ts';
import { maxOf } from '../status/exact-numbers.ts';
import type { NumberField } from '../status/fields.ts';
import {
  describeSource,
  violationWithFields,
  type Observation,
  type GroupRule,
} from '../status/observation.ts';

type Status = Observation['status'];

interface Order {
  readonly about: string;
  readonly field: NumberField;
  /** The largest of these fields is the bound. A status must have the first. */
  readonly bounds: readonly [NumberField, ...NumberField[]];
  /** Names the bound in a sentence. */
  readonly boundNoun: string;
  /** Returns whether a snapshot from the leader may explain that the bound is too low in this status. */
  readonly mayBeLate: (status: Status) => boolean;
}

interface Peak {
  readonly observation: Observation;
  /** A leader receives no snapshot. */
  readonly isReachedAsLeader: boolean;
}

export class OrderRule implements GroupRule {
  readonly about: string;
  readonly #order: Order;
  readonly #leaderRole: string;
  readonly #series = new Map<string, { readonly last: Observation; readonly peak: Peak | undefined }>();
  #hasBound = false;

  constructor(order: Order, leaderRole: string) {
    this.about = order.about;
    this.#order = order;
    this.#leaderRole = leaderRole;
  }

  observe(observation: Observation): Broken | undefined {
    const stored = this.#series.get(describeSource(observation));
    const series = stored?.last.incarnation === observation.incarnation ? stored : undefined;
    const earlierPeak = series?.peak;
    const risen = series && this.#riseBetween(series.last, observation);
    const peak = risen ?? earlierPeak;
    if (observation.status[this.#order.field] !== undefined)
      this.#series.set(describeSource(observation), { last: observation, peak });
    if (observation.status[this.#order.bounds[0]] === undefined) return undefined;
    this.#hasBound = true;
    return (
      this.#compare(earlierPeak, observation) ??
      (observation.isPrinted === true ? this.#compare(risen, observation) : undefined)
    );
  }

  missingEvidence(): string | undefined {
    const { field, bounds } = this.#order;
    return this.#hasBound && this.#series.size > 0
      ? undefined
      : `no status had numbers as its \`${field}\` and \`${bounds[0]}\``;
  }

  #riseBetween({ status: before }: Observation, observation: Observation): Peak | undefined {
    const { status } = observation;
    const from = before[this.#order.field] ?? 0;
    const to = status[this.#order.field] ?? 0;
    if (from <= 0 || to <= from) return undefined;
    const isLeader = before.role === this.#leaderRole && status.role === this.#leaderRole;
    return { observation, isReachedAsLeader: isLeader && before.term === status.term };
  }

  #compare(peak: Peak | undefined, now: Observation): Broken | undefined {
    if (peak === undefined) return undefined;
    const { field, bounds, boundNoun, mayBeLate } = this.#order;
    const boundOf = ({ status }: Observation) => maxOf(...bounds.map((name) => status[name]));
    const value = peak.observation.status[field]!;
    const bound = boundOf(now) ?? 0;
    if (bound <= 0 || value <= bound) return undefined;
    const hasMoved = bound !== (boundOf(peak.observation) ?? bound);
    if (!peak.isReachedAsLeader && !hasMoved && mayBeLate(now.status)) return undefined;
    const what = `${now.node} reached ${field} ${value}, but its ${boundNoun} is ${bound}`;
    return violationWithFields(what, [field, ...bounds], peak.observation, now);
  }
}

export const APPLIED_WITHIN_COMMIT: Order = {
  about: 'a node applies only committed entries',
  field: 'applied',
  bounds: ['commit', 'snapshot'],
  boundNoun: 'commit index',
  mayBeLate: ({ snapshot }) => snapshot === undefined,
};

export const COMMIT_WITHIN_LOG: Order = {
  about: 'a node’s log or snapshot holds every entry that the node has committed',
  field: 'commit',
  bounds: ['logEnd', 'snapshot'],
  boundNoun: 'last entry',
  mayBeLate: ({ snapshot, commit = 0, applied = commit }) => snapshot === undefined && applied >= commit,
};

export const SNAPSHOT_WITHIN_COMMIT: Order = {
  about: 'a snapshot covers only committed entries',
  field: 'snapshot',
  bounds: ['applied', 'commit'],
  boundNoun: 'last committed or applied entry',
  mayBeLate: () => true,
};

export const LAST_TERM_WITHIN_TERM: Order = {
  about: 'a node’s log has no entry of a term later than the node’s own',
  field: 'lastTerm',
  bounds: ['term'],
  boundNoun: 'term',
  mayBeLate: () => false,
};

export const COMMIT_TERM_WITHIN_TERM: Order = {
  about: 'a node commits no entry of a term later than the node’s own',
  field: 'commitTerm',
  bounds: ['term'],
  boundNoun: 'term',
  mayBeLate: () => false,
};
