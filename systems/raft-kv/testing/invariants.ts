/**
 * Checks Raft's safety properties (paper, figure 3) by inspecting all nodes of a running cluster. Clients cannot
 * observe these properties directly, but their guarantees depend on them.
 */
import type { NodeId } from '../../contract.ts';
import type { Cluster } from '../../testing/cluster.ts';
import type { Member } from '../member.ts';
import { RaftNode } from '../node.ts';
import type { Entry } from '../replicated.ts';

export class Invariants {
  readonly violations: string[] = [];
  readonly #cluster: Cluster;
  /** Entries that any node has applied, serialized, by index. */
  readonly #committedEntries = new Map<number, { readonly term: number; readonly text: string }>();
  readonly #leaders = new Map<number, NodeId>();
  readonly #lastChecked = new Map<
    NodeId,
    { readonly member: Member; appliedIndex: number; role: string; term: number }
  >();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Checks the changes since the previous call. Call after every event. */
  check(): void {
    for (const id of this.#cluster.nodes) {
      const member = this.#member(id);
      if (member === undefined) continue;
      let seen = this.#lastChecked.get(id);
      if (seen?.member !== member) {
        seen = { member, appliedIndex: member.log.start.index, role: 'follower', term: 0 };
        this.#lastChecked.set(id, seen);
      }
      if (member.appliedIndex > seen.appliedIndex) {
        this.#stateMachineSafety(id, member, seen.appliedIndex);
        seen.appliedIndex = member.appliedIndex;
      }
      if (member.role === 'leader' && (seen.role !== 'leader' || seen.term !== member.term))
        this.#checkNewLeader(id, member);
      seen.role = member.role;
      seen.term = member.term;
    }
  }

  /** Compares complete logs and states. Call periodically, and once the cluster is idle. */
  compare(): void {
    const members = this.#cluster.nodes.flatMap((id) => this.#member(id) ?? []);
    for (const a of members) {
      for (const b of members) {
        if (a.env.id >= b.env.id) continue;
        this.#logMatching(a, b);
        if (
          a.appliedIndex === b.appliedIndex &&
          JSON.stringify(a.machine.dump()) !== JSON.stringify(b.machine.dump())
        ) {
          this.#recordViolation('states differ', `${a.env.id} and ${b.env.id} at ${a.appliedIndex}`);
        }
      }
    }
  }

  #stateMachineSafety(id: NodeId, { log, appliedIndex }: Member, before: number): void {
    for (let index = before + 1; index <= appliedIndex; index++) {
      const entry = log.at(index);
      if (entry === undefined) continue;
      const text = serializeEntry(entry);
      const existing = this.#committedEntries.get(index);
      if (existing === undefined) this.#committedEntries.set(index, { term: entry[0], text });
      else if (existing.text !== text)
        this.#recordViolation('state machine safety', `${id} at ${index}: ${text}, not ${existing.text}`);
    }
  }

  #checkNewLeader(id: NodeId, { term, log }: Member): void {
    const other = this.#leaders.get(term);
    if (other !== undefined && other !== id)
      this.#recordViolation('election safety', `${other} and ${id} lead in ${term}`);
    this.#leaders.set(term, id);
    for (const [index, entry] of this.#committedEntries) {
      if (entry.term < term && index > log.start.index && log.termAt(index) !== entry.term) {
        this.#recordViolation(
          'leader completeness',
          `${id}, leader of ${term}, lacks the committed ${index}: ${entry.text}`,
        );
      }
    }
  }

  /** Checks that two logs with the same term at an index are identical up to that index. */
  #logMatching(a: Member, b: Member): void {
    let agrees = false;
    const first = Math.max(a.log.start.index, b.log.start.index) + 1;
    for (let index = Math.min(a.log.lastIndex, b.log.lastIndex); index >= first; index--) {
      agrees ||= a.log.termAt(index) === b.log.termAt(index);
      if (agrees && serializeEntry(a.log.at(index)!) !== serializeEntry(b.log.at(index)!)) {
        this.#recordViolation('log matching', `${a.env.id} and ${b.env.id} at ${index}`);
        return;
      }
    }
  }

  #member(id: NodeId): Member | undefined {
    const node = this.#cluster.getNode(id).node;
    return node instanceof RaftNode ? node.member : undefined;
  }

  #recordViolation(property: string, description: string): void {
    this.violations.push(`${property} at ${this.#cluster.queue.now.toFixed(1)} ms: ${description}`);
  }
}

function serializeEntry(entry: Entry): string {
  return JSON.stringify(entry);
}
