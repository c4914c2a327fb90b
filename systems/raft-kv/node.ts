/**
 * A Raft node (Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)"; Ongaro's
 * thesis). Dispatches incoming events to its components and handles role changes.
 */
import type {
  DiskCompletion,
  DiskToken,
  Json,
  Node,
  NodeId,
  NodeStatus,
  RequestId,
  TimerId,
} from '../contract.ts';
import type { Bugs } from './bugs.ts';
import { Election } from './election.ts';
import type { StatusFacts } from './facts.ts';
import { Follower } from './follower.ts';
import { CorruptFile } from '../kit/json-records.ts';
import { commandText, ShownCommands } from '../kit/shown-commands.ts';
import type { MarkingEnv } from './marks.ts';
import { Member } from './member.ts';
import { MEMBERS_COMMAND, type MemberChange } from './membership.ts';
import { parseMessage, type Message } from './messages.ts';
import { Proposals } from './proposals.ts';
import { ReadQueue } from './reads.ts';
import { Replication } from './replication.ts';
import type { Entry, Machine, ReplicatedService } from './replicated.ts';
import type { Settings } from './settings.ts';

const SHOWN_TERMS = 8;

/** Number of recent terms as leader that a node reports. */
const MAX_REPORTED_TERMS = 16;

/** A leader resigns if one sync of its log takes more than this many election timeouts. */
const MAX_SYNC_TIMEOUTS = 5;

export abstract class RaftNode<M extends Machine = Machine> implements Node {
  /** The node's state. Public so that tests can check the protocol's invariants. */
  readonly member: Member<M>;
  protected readonly env: MarkingEnv;
  readonly #entries: ReplicatedService<M>['entries'];
  readonly #election: Election;
  readonly #follower: Follower;
  readonly #replication: Replication;
  readonly #shownCommands: ShownCommands<Entry>;
  protected readonly proposals: Proposals;
  protected readonly reads: ReadQueue;
  /** Timers that run only while this node is leader. */
  #heartbeat: TimerId | undefined;
  #quorumCheck: TimerId | undefined;
  /** The sync that was in progress at the last quorum check, and at how many checks before that one. */
  #watchedSync: { readonly token: DiskToken | undefined; readonly age: number } = {
    token: undefined,
    age: 0,
  };
  /** Whether a requested membership change is still uncommitted. */
  #isChangingMembership = false;
  /** The most recent terms in which this node was leader, since it started. */
  readonly #termsLed: number[] = [];

  constructor(env: MarkingEnv, settings: Settings, bugs: Bugs, replicatedService: ReplicatedService<M>) {
    this.env = env;
    this.#entries = replicatedService.entries;
    this.member = new Member(env, settings, bugs, replicatedService, (index, outcome) =>
      this.proposals.onApplied(index, outcome),
    );
    this.#election = new Election(this.member, { onWon: () => this.#becomeLeader() });
    this.#follower = new Follower(this.member);
    this.#replication = new Replication(this.member);
    this.proposals = new Proposals(this.member, this.#replication);
    this.reads = new ReadQueue(this.member, this.#replication);
    this.#shownCommands = new ShownCommands(this.member.log, ([, command]) =>
      command === null ? 'no-op' : commandText(command),
    );
  }

  /** Whether the node ignores vote requests, because it is leader or recently heard from one. */
  get ignoresVoteRequests(): boolean {
    return this.#election.ignoresVoteRequests;
  }

  onStart(): void {
    try {
      this.member.recover();
    } catch (error) {
      if (!(error instanceof CorruptFile)) throw error;
      this.env.halt(error.message);
      return;
    }
    const { term, appliedIndex, log } = this.member;
    this.env.log('started', {
      term,
      applied: appliedIndex,
      logStart: log.start.index,
      logEnd: log.lastIndex,
    });
    this.#election.start();
  }

  onMessage(from: NodeId, json: Json): void {
    const message = this.env.peers.includes(from) ? parseMessage(json, this.#entries.isEntry) : undefined;
    if (message === undefined) {
      this.env.log('ignored an unknown message', { from });
      return;
    }
    if (message.type === 'ask-vote' && this.#election.ignoresVoteRequests) {
      this.env.reached('candidate-ignored');
      return;
    }
    if (message.term > this.member.term && !hasProposedTerm(message))
      this.#becomeFollower(message.term, null);
    this.#dispatch(from, message);
  }

  onTimer(timer: TimerId): void {
    if (this.#election.onTimer(timer)) return;
    if (timer === this.#heartbeat) {
      this.#heartbeat = this.env.setTimer(this.member.settings.heartbeat);
      if (this.member.mayLead) this.#replication.heartbeat();
      else this.#becomeFollower(this.member.term, null); // this node was removed from the cluster
    } else if (timer === this.#quorumCheck) {
      this.#quorumCheck = this.env.setTimer(this.member.settings.electionTimeout);
      if (this.#isDiskHung()) {
        this.env.log('resigns, because its disk hangs', { term: this.member.term });
        return this.#becomeFollower(this.member.term, null);
      }
      if (this.#replication.quorumActive() || !this.member.settings.checkQuorum) return;
      if (this.member.bugs.has('leader-never-steps-down')) return;
      this.env.log('lost contact with a majority', { term: this.member.term });
      this.env.reached('stepped-down-quorum');
      this.#becomeFollower(this.member.term, null);
    }
  }

  /**
   * Call once per election timeout. The heartbeats of a leader whose disk hangs would keep the others from electing one that can
   * write. It cannot be elected again meanwhile, because it must first save its term.
   */
  #isDiskHung(): boolean {
    const token = this.member.log.pendingSync;
    const age = token !== undefined && token === this.#watchedSync.token ? this.#watchedSync.age + 1 : 0;
    this.#watchedSync = { token, age };
    return age >= MAX_SYNC_TIMEOUTS && this.member.quorum < this.member.membership.members.length;
  }

  abstract onRequest(id: RequestId, body: Json): void;

  /** Adds or removes a server. Called only on the leader. A `later` refusal can be retried. */
  protected changeMember({ node, isMember }: MemberChange, answer: (response: Json) => void): void {
    const { membership, bugs, commit, log, term } = this.member;
    const { members, minMembers } = membership;
    const refuse = (reason: string, refused = 'no-change'): void => answer({ refused, why: reason });
    if (membership.isFixed)
      return refuse('members are fixed; the option `members` lets them change', 'bad-request');
    if (node !== this.env.id && !this.env.peers.includes(node))
      return refuse(`there is no ${node}`, 'bad-request');
    if (members.includes(node) === isMember)
      return refuse(`${node} is ${isMember ? 'a' : 'no'} member already`);
    if (!isMember && members.length <= minMembers)
      return refuse(`the cluster cannot have fewer than ${minMembers} members`);
    // Two concurrent changes could have disjoint majorities. The same applies to a change in this term and one from an
    // earlier leader, until an entry of this term is committed.
    const isSettled =
      !this.#isChangingMembership && membership.lastChangeIndex <= commit && log.termAt(commit) === term;
    if (!isSettled && !bugs.has('changes-overlap')) return answer({ refused: 'later' });
    const next = isMember ? [...members, node] : members.filter((member) => member !== node);
    this.env.log('changes members', { to: next });
    this.#isChangingMembership = true;
    this.proposals.add([MEMBERS_COMMAND, ...next], (response) => {
      this.#isChangingMembership = false;
      answer(response);
    });
  }

  onDisk({ token, error }: DiskCompletion): void {
    if (error !== undefined) {
      this.env.halt(`the disk failed: ${error}`);
      return;
    }
    if (this.member.hardState.onDiskCompletion(token)) return;
    const written = this.member.snapshots.onDiskCompletion(token);
    if (written?.install !== undefined) {
      if (this.member.install(written.snapshot, written.install))
        this.env.log('installed a snapshot', { index: this.member.appliedIndex });
      this.#follower.onSnapshotInstalled(written.snapshot.position.index);
    } else if (written !== undefined) this.member.onSnapshotDurable(written.snapshot);
    else if (this.member.log.onDiskCompletion(token)) this.#logFlushed();
  }

  status(isShown = false): NodeStatus {
    const { role, term, leader, log, commit, appliedIndex } = this.member;
    const facts = this.#statusFacts();
    const status = { role, term, leader, logEnd: log.lastIndex, commit, applied: appliedIndex, facts };
    return isShown ? Object.assign(status, this.#shownStatus()) : status;
  }

  #shownStatus(): Pick<NodeStatus, 'details' | 'logTerms' | 'logCommands'> {
    const { role, hardState, log, membership } = this.member;
    return {
      details: {
        // Only the view names this state: for faults and invariants, the role is `candidate`.
        role: this.#election.isPreVoting ? 'pre-candidate' : role,
        nextIndex: role === 'leader' ? this.#replication.nextIndexText : null,
        vote: hardState.vote,
        logStart: log.start.index || null,
        members: membership.isFixed ? null : membership.members.join(' '),
      },
      logTerms: log.termStarts().slice(-SHOWN_TERMS),
      logCommands: this.#shownCommands.texts,
    };
  }

  #statusFacts(): StatusFacts {
    const { commitChain: chain } = this.member;
    return { led: [...this.#termsLed], committed: chain.prefixSummaries, snapshot: chain.snapshot ?? null };
  }

  #dispatch(from: NodeId, message: Message): void {
    const { member } = this;
    switch (message.type) {
      case 'ask-vote':
        this.#election.onRequestVote(from, message);
        return;
      case 'vote':
        this.#election.onVote(from, message);
        return;
      case 'append':
      case 'snapshot':
        if (message.term < member.term) {
          if (member.bugs.has('old-term-append') && message.type === 'append' && member.role === 'follower')
            this.#follower.onStaleAppend(from, message);
          else this.#rejectStaleLeader(from);
        } else if (member.role === 'leader')
          this.env.log('another leader of the same term', { from, term: message.term });
        else {
          this.#becomeFollower(message.term, from);
          if (message.type === 'append') this.#follower.onAppend(from, message);
          else this.#follower.onSnapshot(from, message);
        }
        return;
      case 'ack':
      case 'nack':
      case 'snapshot-ack':
        if (message.term !== member.term || member.role !== 'leader') return;
        if (message.type === 'ack') this.#replication.onAck(from, message);
        else if (message.type === 'nack') this.#replication.onNack(from, message);
        else this.#replication.onSnapshotAck(from, message);
        this.reads.advance();
    }
  }

  /** Sends the current term to a stale leader. */
  #rejectStaleLeader(from: NodeId): void {
    const { member } = this;
    this.env.reached('old-leader-rebuffed');
    member.hardState.whenSaved(() =>
      member.send(from, { type: 'ack', term: member.term, match: 0, round: 0 }),
    );
  }

  /** Becomes or remains a follower in `term`. `leader` is null if no leader is known yet. */
  #becomeFollower(term: number, leader: NodeId | null): void {
    const { member } = this;
    const led = member.role === 'leader';
    member.role = 'follower';
    if (term > member.term) member.hardState.set(term, null);
    if (leader !== null && leader !== member.leader) this.env.log('follows', { leader, term });
    member.leader = leader;
    if (led) this.#stepDown();
    if (leader !== null) this.#election.onLeaderMessage();
    else this.#election.waitForLeader();
  }

  #stepDown(): void {
    this.env.log('steps down', { term: this.member.term });
    this.env.reached('stepped-down');
    if (this.#heartbeat !== undefined) this.env.cancelTimer(this.#heartbeat);
    if (this.#quorumCheck !== undefined) this.env.cancelTimer(this.#quorumCheck);
    this.#heartbeat = undefined;
    this.#quorumCheck = undefined;
    this.proposals.abandon();
    this.reads.abandon();
  }

  #becomeLeader(): void {
    const { member, env } = this;
    const { term, log, settings } = member;
    member.role = 'leader';
    member.leader = env.id;
    env.log('leads', { term, logEnd: log.lastIndex });
    env.reached('leader');
    this.#termsLed.push(term);
    if (this.#termsLed.length > MAX_REPORTED_TERMS) this.#termsLed.shift();
    this.#election.stop();
    this.#replication.start();
    // The no-op commits the entries of earlier terms (paper §5.4.2, §8) and announces the new leader.
    member.write(log.lastIndex + 1, [[term, null]]);
    this.#replication.push();
    this.#heartbeat = env.setTimer(settings.heartbeat);
    this.#quorumCheck = env.setTimer(settings.electionTimeout);
  }

  #logFlushed(): void {
    const { member } = this;
    // Append the queued proposals first, so that the next sync starts immediately and includes them.
    if (member.role === 'leader') this.proposals.flush();
    member.log.sync();
    if (member.role === 'leader') {
      this.#replication.advanceCommit();
      this.reads.advance();
    } else this.#follower.onLogFlushed();
  }
}

/** Whether the message carries a proposed term that has not started: a pre-vote request or a granted pre-vote. */
function hasProposedTerm(message: Message): boolean {
  return (message.type === 'ask-vote' || (message.type === 'vote' && message.granted)) && message.pre;
}
