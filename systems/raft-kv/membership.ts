/**
 * Cluster membership. It changes one server at a time (thesis §4.1), so any majority of the old members overlaps any
 * majority of the new members.
 *
 * A change is a log entry. It takes effect as soon as it is in the log, committed or not, and is reverted if a later
 * leader overwrites it. Non-members also receive the log, so a new member is already caught up, but they do not count
 * towards a majority.
 */
import type { Json, NodeId } from '../contract.ts';
import { isList } from '../../history/json.ts';
import type { Entry } from './replicated.ts';

/** Command name of a membership entry. The names of all members follow it. */
export const MEMBERS_COMMAND = 'members';

interface Configuration {
  /** Log index of the entry that set this configuration. */
  readonly index: number;
  readonly members: readonly NodeId[];
}

export class Membership {
  /** Whether all nodes are permanent members. */
  readonly isFixed: boolean;
  readonly #initialMembers: readonly NodeId[];
  /** The snapshot's (or initial) configuration, followed by the later ones in the log. */
  #configurations: Configuration[];

  /** `count` is the number of initial members; 0 makes all nodes permanent members. */
  constructor(nodes: readonly NodeId[], count: number) {
    this.isFixed = count === 0;
    this.#initialMembers = this.isFixed ? nodes : nodes.slice(0, count);
    this.#configurations = [{ index: 0, members: this.#initialMembers }];
  }

  /** The members in the latest configuration, committed or not. */
  get members(): readonly NodeId[] {
    return this.#latestConfiguration.members;
  }

  /** Log index of the latest configuration. */
  get lastChangeIndex(): number {
    return this.#latestConfiguration.index;
  }

  /** Minimum number of members: the initial cluster size. */
  get minMembers(): number {
    return this.#initialMembers.length;
  }

  /** Returns how many of `nodes` are members. */
  count(nodes: ReadonlySet<NodeId>): number {
    return this.isFixed ? nodes.size : this.members.filter((member) => nodes.has(member)).length;
  }

  includes(node: NodeId): boolean {
    return this.isFixed || this.members.includes(node);
  }

  /** Returns the members as of log index `index`. */
  at(index: number): readonly NodeId[] {
    return (this.#configurations.findLast((one) => one.index <= index) ?? this.#configurations[0]!).members;
  }

  /** Updates the configurations after the log was replaced with `entries` from index `from` onwards. */
  onLogWritten(from: number, entries: readonly Entry[]): void {
    if (this.isFixed) return;
    const [base, ...changes] = this.#configurations as [Configuration, ...Configuration[]];
    this.#configurations = [base, ...changes.filter(({ index }) => index < from)];
    for (const [at, [, command]] of entries.entries()) {
      if (command?.[0] !== MEMBERS_COMMAND || from + at <= base.index) continue;
      this.#configurations.push({ index: from + at, members: command.slice(1) as NodeId[] });
    }
  }

  /** Replaces the configurations up to `index` with a snapshot's. Later ones are kept if `isLogKept` is true. */
  restore(index: number, members: readonly NodeId[] = this.#initialMembers, isLogKept = false): void {
    const later = isLogKept ? this.#configurations.filter((one) => one.index > index) : [];
    this.#configurations = [{ index, members }, ...later];
  }

  get #latestConfiguration(): Configuration {
    return this.#configurations[this.#configurations.length - 1]!;
  }
}

export function areNodes(json: Json | undefined): json is readonly NodeId[] {
  return isList(json) && json.length > 0 && json.every((node) => typeof node === 'string');
}

/** A client request to add or remove a member. */
export interface MemberChange {
  readonly node: NodeId;
  readonly isMember: boolean;
}
