/**
 * Transcript player for Raft, modelled on etcd's `rafttest` and its `testdata`. Timers fire only on command, and
 * messages are delivered immediately unless they are held. Commands, in addition to those common to all
 * systems:
 *
 *     elect n1 [cut-off]          n1 starts an election; with `cut-off`, n1 is isolated as soon as it wins
 *     lapse n1                    fires n1's timers until its leader stickiness ends
 *     heartbeat n1                fires n1's heartbeat timer
 *     register n1                 a client's request to n1; the reply is the session
 *     put n1 2/1 x a              in session 2, with sequence number 1: also append, delete, and cas (x a b)
 *     get n1 x
 *     add-member n1 n4            n1 is asked to make n4 a member; also remove-member
 *     hold, held, pass n1>n2      holds messages; lists them; delivers a link's first (`release` delivers all)
 *     stall-disks                 syncs started from now on never complete
 *     log [n1], state n1          prints the logs, or the key-value state
 */
import type { Json, Message as Carried, NodeId } from '../../contract.ts';
import { formatFields, TranscriptPlayer } from '../../testing/transcript-player.ts';
import { raftEntries } from '../entry.ts';
import { system } from '../index.ts';
import { KvNode } from '../kv-node.ts';
import type { Member } from '../member.ts';
import { parseMessage, type Message } from '../messages.ts';
import type { Entry } from '../replicated.ts';
import type { StateMachine } from '../state-machine.ts';

const REQUEST_NAMES = ['register', 'get', 'put', 'append', 'cas', 'delete', 'add-member', 'remove-member'];

export class Transcript extends TranscriptPlayer {
  /** The candidate to isolate as soon as it wins. */
  #candidateToIsolate: NodeId | undefined;

  constructor() {
    super(system, { hasManualTimers: true });
  }

  protected override execute(command: string, words: readonly string[]): void {
    const [id = '', ...rest] = words;
    switch (command) {
      case 'stall-disks':
        for (const node of this.cluster.nodes)
          this.cluster.getNode(node).disk.setFault = { kind: 'slow', delay: Infinity };
        return;
      case 'elect':
        return this.#elect(id, rest[0] === 'cut-off');
      case 'lapse':
        this.#expireStickiness(id);
        return this.#runUntilIdle();
      case 'heartbeat':
        this.cluster.getNode(id).fireTimer();
        return this.#runUntilIdle();
      case 'restart':
        super.execute(command, words);
        return this.#runUntilIdle();
      case 'log':
        for (const node of id === '' ? this.cluster.nodes : [id]) this.print(this.#logOf(node));
        return;
      case 'state':
        for (const [key, value] of this.#member(id)?.machine.dump().values ?? [])
          this.print(`${key} = ${value}`);
        return;
      case 'hold':
      case 'held':
      case 'pass':
      case 'release':
        return this.#runNetworkCommand(command, id);
      default:
        super.execute(command, words);
    }
  }

  #runNetworkCommand(command: 'hold' | 'held' | 'pass' | 'release', link: string): void {
    const { cluster } = this;
    switch (command) {
      case 'hold':
        cluster.isHoldingMessages = true;
        return;
      case 'held':
        for (const { link, inFlightMessage } of cluster.heldMessages)
          this.print(`${link.from}>${link.to} ${this.describeMessage(inFlightMessage.message.json)}`);
        return;
      case 'pass': {
        const at = cluster.heldMessages.findIndex(({ link: { from, to } }) => `${from}>${to}` === link);
        const [arriving] = at < 0 ? [] : cluster.heldMessages.splice(at, 1);
        if (arriving === undefined) throw new Error(`nothing is held from ${link}`);
        cluster.admit(arriving);
        return this.#runUntilIdle();
      }
      case 'release':
        cluster.isHoldingMessages = false;
        for (const arriving of cluster.heldMessages.splice(0)) cluster.admit(arriving);
        return this.#runUntilIdle();
    }
  }

  #elect(id: NodeId, cutOff: boolean): void {
    this.#candidateToIsolate = cutOff ? id : undefined;
    this.#expireStickiness(id);
    this.cluster.getNode(id).fireTimer();
    this.#runUntilIdle();
    this.#candidateToIsolate = undefined;
  }

  protected override onMark(node: NodeId, mark: string): void {
    super.onMark(node, mark);
    if (node === this.#candidateToIsolate && mark === 'leader')
      this.cluster.partition([node], this.cluster.nodes);
  }

  /** Fires a follower's timers until its leader stickiness ends. */
  #expireStickiness(id: NodeId): void {
    for (let fired = 0; fired < 10 && this.#node(id)?.ignoresVoteRequests === true; fired++)
      this.cluster.getNode(id).fireTimer();
  }

  protected override request(f: string, [node = '', ...words]: readonly string[]): void {
    if (!REQUEST_NAMES.includes(f)) throw new Error(`no command '${f}'`);
    const callText = [f, node, ...words].join(' ');
    const [key = '', ...values] = f === 'get' ? words : words.slice(1);
    const [session, seq] = (words[0] ?? '').split('/').map(Number);
    const operation: Json = f === 'cas' ? values : (values[0] ?? null);
    const body: Json = f.endsWith('-member')
      ? { f: 'members', node: words[0] ?? '', isMember: f === 'add-member' }
      : f === 'register'
        ? { f }
        : f === 'get'
          ? { f, key }
          : { f, session: session!, seq: seq!, key, value: operation };
    this.cluster.request(node, body, Infinity, (reply) => {
      if (reply !== undefined) this.print(`client: ${callText}: ${formatFields(reply).trim()}`);
    });
    this.#runUntilIdle();
  }

  /** Runs all pending events to completion, except timers. */
  #runUntilIdle(): void {
    while (this.cluster.queue.step(Number.MAX_VALUE));
  }

  protected override describeMessage(json: Carried): string {
    const message = parseMessage(json as Json, raftEntries.isEntry);
    return message === undefined ? JSON.stringify(json) : describeMessage(message);
  }

  protected override statusOf(id: NodeId): string {
    const member = this.#member(id);
    if (member === undefined)
      return `${id} is down${this.cluster.haltReason(id) === undefined ? '' : ', halted'}`;
    const { role, term, leader, log, commit, appliedIndex } = member;
    return `${id} ${role} term ${term} leader ${leader ?? '-'} log ${log.start.index + 1}..${log.lastIndex} commit ${commit} applied ${appliedIndex}`;
  }

  #logOf(id: NodeId): string {
    const log = this.#member(id)?.log;
    if (log === undefined) return `${id} is down`;
    const { index, term } = log.start;
    const parts = index > 0 ? [`…${index}@${term}`] : [];
    for (let at = index + 1; at <= log.lastIndex; at++) parts.push(describeEntry(at, log.at(at)!));
    return `${id} ${parts.join(', ')}`;
  }

  #member(id: NodeId): Member<StateMachine> | undefined {
    return this.#node(id)?.member;
  }

  #node(id: NodeId): KvNode | undefined {
    const { node } = this.cluster.getNode(id);
    return node instanceof KvNode ? node : undefined;
  }
}

function describeMessage(message: Message): string {
  const { term } = message;
  const round = 'round' in message && message.round > 0 ? ` round ${message.round}` : '';
  switch (message.type) {
    case 'ask-vote':
      return `${message.pre ? 'pre-vote?' : 'vote?'} term ${term} last ${message.lastIndex}@${message.lastTerm}`;
    case 'vote':
      return `${message.pre ? 'pre-vote' : 'vote'} term ${term} ${message.granted ? 'granted' : 'refused'}`;
    case 'append': {
      const { prevIndex, prevTerm, commit, entries } = message;
      const added = entries.map((entry, at) => describeEntry(prevIndex + 1 + at, entry)).join(', ');
      return `append term ${term} after ${prevIndex}@${prevTerm} commit ${commit}${round} [${added}]`;
    }
    case 'ack':
      return `ack term ${term} match ${message.match}${round}`;
    case 'nack': {
      const { prevIndex, conflictTerm, conflictIndex } = message;
      const reason =
        conflictTerm === null
          ? `log ends before ${conflictIndex}`
          : `term ${conflictTerm} from ${conflictIndex}`;
      return `nack term ${term} at ${prevIndex}: ${reason}${round}`;
    }
    case 'snapshot':
      return `snapshot term ${term} to ${message.index}: ${message.data.length} of ${message.size} characters from ${message.offset}${round}`;
    case 'snapshot-ack':
      return `snapshot-ack term ${term} to ${message.index}: has ${message.received}${round}`;
  }
}

function describeEntry(index: number, [term, command]: Entry): string {
  return `${index}@${term} ${command === null ? 'no-op' : command.filter((part) => typeof part === 'string').join(' ')}`;
}
