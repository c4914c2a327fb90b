/**
 * Elections (paper §5.2, §5.4.1), with pre-vote (thesis §9.6) and leader stickiness (thesis §4.2.3). A node that heard
 * from a leader within the minimum election timeout neither votes nor adopts a candidate's term, so a node returning
 * from a partition does not depose a healthy leader.
 *
 * With leases (lease.ts) the leader relies on stickiness, which then has to outlast both the leader's term and a
 * restart of this node.
 *
 * No clock is read. After a message from the leader, the node is sticky for one election timeout, then waits a random
 * time and starts an election, at most two election timeouts after the message. The sticky period is measured in slices
 * so that the timer need not be reset for every message: a message that arrives during a slice counts from the end of
 * that slice.
 */
import type { NodeId, TimerId } from '../contract.ts';
import type { Member } from './member.ts';
import type { RequestVoteMessage, VoteMessage } from './messages.ts';

/** Slices per election timeout. The sticky period can be up to one slice longer than the timeout. */
const TIMEOUT_SLICES = 4;

export interface ElectionEvents {
  /** This node has won the election of the current term. */
  onWon(): void;
}

export class Election {
  readonly #member: Member;
  readonly #events: ElectionEvents;
  #timer: TimerId | undefined;
  #stickToLeader = false;
  /** Number of timer expirations left before leader stickiness ends. */
  #slicesLeft = 0;
  #campaign: 'none' | 'pre' | 'real' = 'none';
  readonly #votes = new Set<NodeId>();
  /** Whether another node has refused its vote in this campaign. */
  #wasVoteRefused = false;

  constructor(member: Member, events: ElectionEvents) {
    this.#member = member;
    this.#events = events;
  }

  /** Whether vote requests are currently ignored. */
  get ignoresVoteRequests(): boolean {
    return this.#stickToLeader || this.#member.role === 'leader';
  }

  /** Whether this node asks if it could win, before it raises its term. */
  get isPreVoting(): boolean {
    return this.#campaign === 'pre';
  }

  /** Called at startup. With leases the node starts sticky: it may have promised not to vote before it crashed. */
  start(): void {
    if (this.#member.settings.leaseReads) this.#startStickyPeriod();
    else this.waitForLeader();
  }

  /** Starts the election timer of a follower with no known leader. */
  waitForLeader(): void {
    this.#campaign = 'none';
    // Keep refusing votes even in a later term, because the previous leader's lease may still be valid.
    if (this.#stickToLeader && this.#member.settings.leaseReads) {
      this.#member.env.reached('promise-kept');
      return;
    }
    this.#stickToLeader = false;
    this.#armTimer(this.#member.settings.electionTimeout * (1 + this.#member.env.random('election timeout')));
  }

  /** Called for each message from the leader of the current term. */
  onLeaderMessage(): void {
    this.#campaign = 'none';
    this.#startStickyPeriod();
  }

  /** Cancels the election timer when this node becomes leader. */
  stop(): void {
    this.#campaign = 'none';
    this.#stickToLeader = false;
    if (this.#timer !== undefined) this.#member.env.cancelTimer(this.#timer);
    this.#timer = undefined;
  }

  /** Handles a timer. Returns whether it was the election timer. */
  onTimer(timer: TimerId): boolean {
    if (timer !== this.#timer) return false;
    if (!this.#stickToLeader) this.#startCampaign();
    else if (--this.#slicesLeft > 0) this.#armTimer(this.#timeoutSlice);
    else {
      this.#stickToLeader = false;
      const longest = this.#member.settings.electionTimeout - this.#timeoutSlice;
      this.#armTimer(longest * this.#member.env.random('election patience'));
    }
    return true;
  }

  /** Handles a pre-vote request, or a vote request of the current or an earlier term. */
  onRequestVote(from: NodeId, ask: RequestVoteMessage): void {
    const member = this.#member;
    if (ask.pre) {
      const granted = ask.term > member.term && this.#isCandidateUpToDate(ask);
      // A granted pre-vote echoes the requested term, which the candidate does not treat as a new term.
      const term = granted ? ask.term : member.term;
      member.hardState.whenSaved(() => member.send(from, { type: 'vote', pre: true, term, granted }));
      return;
    }
    const { term, hardState } = member;
    if (ask.term === term && member.role === 'candidate') member.env.reached('two-candidates');
    const free =
      hardState.vote === null || hardState.vote === from || member.bugs.has('two-leaders-one-term');
    const granted = ask.term === term && member.role === 'follower' && free && this.#isCandidateUpToDate(ask);
    if (!granted) {
      hardState.whenSaved(() => member.send(from, { type: 'vote', pre: false, term, granted }));
      return;
    }
    hardState.set(term, from);
    this.waitForLeader();
    hardState.whenSaved(() => {
      if (member.term !== term) return;
      member.env.reached('voted');
      member.send(from, { type: 'vote', pre: false, term, granted });
    });
  }

  /** Handles a vote. A granted pre-vote carries the proposed term; other votes, the current or an older term. */
  onVote(from: NodeId, vote: VoteMessage): void {
    const counts = this.#campaign === (vote.pre ? 'pre' : 'real');
    const term = this.#member.term + (vote.pre ? 1 : 0);
    if (!counts || vote.term !== term) return;
    if (vote.granted) this.#countVote(from);
    else this.#wasVoteRefused = true;
  }

  #startStickyPeriod(): void {
    // Add one slice, because the slice in progress is partly over.
    this.#slicesLeft = this.#stickToLeader ? TIMEOUT_SLICES + 1 : TIMEOUT_SLICES;
    if (this.#stickToLeader) return;
    this.#stickToLeader = true;
    this.#armTimer(this.#timeoutSlice);
  }

  get #timeoutSlice(): number {
    return this.#member.settings.electionTimeout / TIMEOUT_SLICES;
  }

  #startCampaign(): void {
    if (!this.#member.mayLead) {
      this.waitForLeader();
      return;
    }
    if (this.#campaign === 'pre') this.#member.env.reached('pre-vote-lost');
    else if (this.#campaign === 'real' && this.#wasVoteRefused) this.#member.env.reached('split-vote');
    this.#member.role = 'candidate';
    this.#member.leader = null;
    this.waitForLeader();
    if (this.#member.settings.preVote) this.#requestVotes('pre', this.#member.term + 1);
    else this.#startElection();
  }

  #startElection(): void {
    const { hardState, env } = this.#member;
    const term = hardState.term + 1;
    this.waitForLeader();
    hardState.set(term, env.id);
    this.#campaign = 'real';
    this.#votes.clear();
    env.log('starting an election', { term });
    hardState.whenSaved(() => {
      if (this.#campaign === 'real' && hardState.term === term) this.#requestVotes('real', term);
    });
  }

  #requestVotes(campaign: 'pre' | 'real', term: number): void {
    const { env, log } = this.#member;
    this.#campaign = campaign;
    this.#wasVoteRefused = false;
    this.#votes.clear();
    env.reached(campaign === 'pre' ? 'pre-vote' : 'candidate');
    const { lastIndex, lastTerm } = log;
    this.#member.broadcast({ type: 'ask-vote', pre: campaign === 'pre', term, lastIndex, lastTerm });
    this.#countVote(env.id);
  }

  #countVote(voter: NodeId): void {
    this.#votes.add(voter);
    if (this.#member.membership.count(this.#votes) < this.#member.quorum) return;
    if (this.#campaign === 'pre') this.#startElection();
    else this.#events.onWon();
  }

  /**
   * Whether the candidate's log is up to date (paper §5.4.1): a later last term, or the same term and at least the same
   * length.
   */
  #isCandidateUpToDate({ lastIndex, lastTerm }: RequestVoteMessage): boolean {
    const { log, bugs } = this.#member;
    if (bugs.has('vote-ignores-log')) return true;
    if (bugs.has('longest-log-wins')) return lastIndex >= log.lastIndex;
    return lastTerm > log.lastTerm || (lastTerm === log.lastTerm && lastIndex >= log.lastIndex);
  }

  #armTimer(delay: number): void {
    const { env } = this.#member;
    if (this.#timer !== undefined) env.cancelTimer(this.#timer);
    this.#timer = env.setTimer(delay);
  }
}
