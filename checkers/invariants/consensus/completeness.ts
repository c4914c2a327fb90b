/**
 * What the log of a term's leader must contain, and so where the entries of that term can lie. Each rule compares two kinds
 * of statement that stay true, such as "index 9 was committed by term 2" and "the leader of term 3 had 8 entries". They may
 * come from any nodes, in either order. Only the strongest statement of each term is kept.
 *
 * A cluster of one node is exempt, because such a node may report an entry or a term before it has synced it.
 */
import type { Broken } from '../../../systems/contract.ts';
import type { ExactNumber } from '../status/exact-numbers.ts';
import { violationWithFields, type Observation } from '../status/observation.ts';
import { lastPosition, showsLastEntry } from './logs.ts';
import { SteadyRule, type Step } from './steady-rule.ts';

interface Statement {
  readonly term: ExactNumber;
  readonly index: ExactNumber;
  readonly source: Observation;
}

abstract class BoundRule extends SteadyRule {
  /** By term: the highest bound, and the lowest position. */
  readonly #bounds = new Map<ExactNumber, Statement>();
  readonly #positions = new Map<ExactNumber, Statement>();
  readonly #nodes = new Set<string>();

  protected check(step: Step): Broken | undefined {
    this.#nodes.add(step.now.node);
    const bound = this.boundIn(step);
    const position = this.positionIn(step);
    if (bound && bound.index > (this.#bounds.get(bound.term)?.index ?? 0))
      this.#bounds.set(bound.term, bound);
    if (position && position.index < (this.#positions.get(position.term)?.index ?? Infinity))
      this.#positions.set(position.term, position);
    if (this.#nodes.size === 1) return undefined;
    let conflict: Broken | undefined;
    if (position) for (const other of this.#bounds.values()) conflict ??= this.compare(other, position);
    if (bound) for (const other of this.#positions.values()) conflict ??= this.compare(bound, other);
    return conflict;
  }

  protected abstract boundIn(step: Step): Statement | undefined;

  protected abstract positionIn(step: Step): Statement | undefined;

  protected abstract compare(bound: Statement, position: Statement): Broken | undefined;
}

function commitIn({ now }: Step): Statement | undefined {
  const { term = 0, commit = 0 } = now.status;
  // A node that is starting may report its commit index before it has loaded its term.
  return commit > 0 && term > 0 ? { term, index: commit, source: now } : undefined;
}

function lastEntryIn(step: Step): Statement | undefined {
  const { lastTerm = 0, logEnd = 0 } = step.now.status;
  return showsLastEntry(step) ? { term: lastTerm, index: logEnd, source: step.now } : undefined;
}

const describeCommit = ({ source, index, term }: Statement): string =>
  `${source.node} committed index ${index} in term ${term}`;
const describeEntry = ({ source, index, term }: Statement): string =>
  `${source.node} had an entry of term ${term} at index ${index}`;

/** Raft's Leader Completeness Property. What a node has committed in one term, every later leader has. */
export class LeaderHasCommittedEntries extends BoundRule {
  readonly about = 'a leader’s log has every entry that was committed in an earlier term';
  protected readonly subject = 'a `commit` or a leader’s `logEnd`';
  protected readonly boundIn = commitIn;

  protected appliesTo(observation: Observation): boolean {
    const { commit, logEnd } = observation.status;
    return commit !== undefined || (logEnd !== undefined && this.leads(observation));
  }

  protected positionIn({ now }: Step): Statement | undefined {
    const index = this.leads(now) ? lastPosition(now) : undefined;
    return index === undefined ? undefined : { term: now.status.term ?? 0, index, source: now };
  }

  protected compare(commit: Statement, log: Statement): Broken | undefined {
    if (commit.term >= log.term) return undefined;
    const { commitTerm = 0 } = commit.source.status;
    const { lastTerm = 0, logEnd = 0, snapshot = 0 } = log.source.status;
    const isShort = log.index < commit.index;
    const isOld = lastTerm > 0 && lastTerm < commitTerm && logEnd > snapshot;
    if (!isShort && !isOld) return undefined;
    const end = isShort ? `at ${log.index}` : `in term ${lastTerm}, before that entry’s term ${commitTerm}`;
    const what = `${describeCommit(commit)}, but ${log.source.node} led term ${log.term} with a log that ends ${end}`;
    const terms = isShort ? [] : (['commitTerm', 'lastTerm'] as const);
    return violationWithFields(what, ['commit', 'logEnd', 'snapshot', ...terms], commit.source, log.source);
  }
}

/** A leader has all committed entries and only appends. This shows a leader that lacked one even if it was never observed. */
export class EntriesFollowCommits extends BoundRule {
  readonly about = 'an entry lies after every index that was committed in an earlier term';
  protected readonly subject = 'a `commit` or a `lastTerm`';
  protected readonly boundIn = commitIn;
  protected readonly positionIn = lastEntryIn;

  protected appliesTo({ status }: Observation): boolean {
    return (status.commit ?? status.lastTerm) !== undefined;
  }

  protected compare(commit: Statement, entry: Statement): Broken | undefined {
    if (commit.term >= entry.term || entry.index > commit.index) return undefined;
    const what = `${describeCommit(commit)}, but ${describeEntry(entry)}`;
    return violationWithFields(what, ['commit', 'logEnd', 'lastTerm'], commit.source, entry.source);
  }
}

/** Raft's Log Matching Property: an entry has the same index in every log as in that of the leader that created it. */
export class EntriesFollowLeadersLog extends BoundRule {
  readonly about = 'the entries of a term lie after the older entries of that term’s leader';
  protected readonly subject = 'a `logEnd` with a `lastTerm`';
  protected readonly positionIn = lastEntryIn;

  protected appliesTo({ status }: Observation): boolean {
    return status.logEnd !== undefined && status.lastTerm !== undefined;
  }

  protected boundIn(step: Step): Statement | undefined {
    const { term = 0 } = step.now.status;
    const entry = this.leads(step.now) ? lastEntryIn(step) : undefined;
    return entry !== undefined && entry.term < term ? { ...entry, term } : undefined;
  }

  protected compare(log: Statement, entry: Statement): Broken | undefined {
    if (log.term !== entry.term || entry.index > log.index) return undefined;
    const what = `${log.source.node} led term ${log.term} with older entries up to index ${log.index}, but ${describeEntry(entry)}`;
    return violationWithFields(what, ['logEnd', 'lastTerm'], log.source, entry.source);
  }
}
