/**
 * The arbiter: a durable record with a test-and-set operation (test-and-set.ts). Requests are processed one at a time,
 * each after the previous one's write is durable. So each request is tested against the result of the previous one, and
 * no reply reveals state that a crash could undo.
 */
import type { DiskCompletion, Json, Node, NodeId, NodeStatus, RequestId } from '../contract.ts';
import { DurableValue } from '../kit/durable-value.ts';
import { CorruptFile } from '../kit/json-records.ts';
import type { Bugs } from './bugs.ts';
import type { MarkingEnv } from './marks.ts';
import { parseMessage, type ArbiterMessage } from './messages.ts';
import { INITIAL_RECORD, tryGrant, isArbiterRecord, type ArbiterRecord } from './test-and-set.ts';

export class Arbiter implements Node {
  readonly #env: MarkingEnv;
  readonly #bugs: Bugs;
  readonly #durableRecord: DurableValue<ArbiterRecord>;
  #record: ArbiterRecord = INITIAL_RECORD;
  #isWriting = false;
  /** Unprocessed requests. Only each node's newest is kept, because a node has one request outstanding at a time. */
  readonly #waitingRequests = new Map<NodeId, ArbiterMessage>();

  constructor(env: MarkingEnv, bugs: Bugs) {
    this.#env = env;
    this.#bugs = bugs;
    this.#durableRecord = new DurableValue<ArbiterRecord>(
      env.disk,
      'record',
      isArbiterRecord,
      INITIAL_RECORD,
    );
  }

  onStart(): void {
    try {
      if (this.#durableRecord.recover()) this.#env.reached('arbiter-recovered');
    } catch (error) {
      if (!(error instanceof CorruptFile)) throw error;
      this.#env.halt(error.message);
      return;
    }
    this.#record = this.#durableRecord.value;
    this.#env.log('started', this.#record);
  }

  onMessage(from: NodeId, json: Json): void {
    const message = this.#env.peers.includes(from) ? parseMessage(json) : undefined;
    if (message?.type === 'go-live' || message?.type === 'arm') {
      this.#waitingRequests.set(from, message);
      this.#serveWaiting();
    } else {
      this.#env.log('ignored a message that is not for an arbiter', { from });
    }
  }

  onTimer(): void {
    // The arbiter sets no timers.
  }

  onRequest(request: RequestId): void {
    this.#env.reply(request, { refused: 'not-leader', leader: this.#record.primary });
  }

  onDisk({ token, error }: DiskCompletion): void {
    if (error !== undefined) this.#env.halt(`the disk failed: ${error}`);
    else this.#durableRecord.onDiskCompletion(token);
  }

  status(isShown = false): NodeStatus {
    const { epoch, primary, backup } = this.#record;
    return {
      role: 'arbiter',
      term: epoch,
      leader: primary,
      logEnd: 0,
      commit: 0,
      applied: 0,
      ...(isShown && { details: { term: null, logEnd: null, commit: null, applied: null, epoch, backup } }),
    };
  }

  #serveWaiting(): void {
    for (const [from, request] of this.#waitingRequests) {
      if (this.#isWriting && !this.#bugs.has('non-atomic-test-and-set')) return;
      this.#waitingRequests.delete(from);
      this.#decideRequest(from, request);
    }
  }

  #decideRequest(from: NodeId, request: ArbiterMessage): void {
    const record = tryGrant(this.#record, from, request);
    if (record === undefined) {
      if (request.type === 'go-live') this.#env.reached('test-and-set-lost');
      this.#answer(from, request, false);
      return;
    }
    const set = (): void => {
      const tookOver = request.type === 'go-live' && this.#record.backup === from;
      this.#isWriting = false;
      this.#record = record;
      this.#env.log(request.type === 'arm' ? 'armed' : 'granted', record);
      this.#answer(from, request, true);
      this.#env.reached(request.type === 'arm' ? 'flag-armed' : tookOver ? 'backup-won' : 'primary-won');
      this.#serveWaiting();
    };
    if (request.type === 'go-live' && this.#bugs.has('arbiter-forgets')) {
      set();
      return;
    }
    this.#isWriting = true;
    this.#durableRecord.set(record);
    this.#durableRecord.whenSaved(set);
  }

  #answer(to: NodeId, { type, ask }: ArbiterMessage, isGranted: boolean): void {
    this.#env.send(to, { type: 'verdict', on: type, granted: isGranted, ask, record: this.#record });
  }
}
