/**
 * A node of the transactional store. The leader executes transactions step by step. A transaction that writes is
 * appended to the log, and the state machine decides whether it commits (`state-machine.ts`). A read-only transaction
 * is answered without a log entry.
 */
import type { Json, RequestId, TimerId } from '../contract.ts';
import { isCount, isObject } from '../../history/json.ts';
import type { Response } from '../kit/session-protocol.ts';
import { bugsNamed as raftBugsNamed } from '../raft-kv/bugs.ts';
import { RaftNode } from '../raft-kv/node.ts';
import type { Settings } from '../raft-kv/settings.ts';
import type { Bugs } from './bugs.ts';
import { txnEntries } from './commands.ts';
import type { MarkingEnv } from './marks.ts';
import type { TxnSettings } from './settings.ts';
import { isState, TxnMachine } from './state-machine.ts';
import { areSteps, readsOnly, type Step } from './steps.ts';
import { Transaction, type TransactionRequest } from './transaction.ts';

interface RunningTransaction {
  readonly id: RequestId;
  readonly request: TransactionRequest;
  readonly transaction: Transaction;
  /** The term in which the transaction began. */
  readonly term: number;
  /** Remaining attempts, including this one. */
  readonly triesLeft: number;
  readonly previousSteps: readonly Step[] | undefined;
}

export class TxnNode extends RaftNode<TxnMachine> {
  readonly #markingEnv: MarkingEnv;
  readonly #settings: Settings & TxnSettings;
  readonly #bugs: Bugs;
  /** Transactions waiting for their next step, by timer. */
  readonly #runningTransactions = new Map<TimerId, RunningTransaction>();

  constructor(env: MarkingEnv, settings: Settings & TxnSettings, bugs: Bugs) {
    const machine = new TxnMachine(settings.maxSessions, bugs, env);
    super(env, settings, raftBugsNamed([]), { machine, entries: txnEntries, isState });
    this.#markingEnv = env;
    this.#settings = settings;
    this.#bugs = bugs;
  }

  onRequest(id: RequestId, body: Json): void {
    const { role, leader } = this.member;
    const answer = (response: Response): void => this.env.reply(id, response);
    const isRegistration = isObject(body) && body.f === 'register';
    const request = isRegistration ? undefined : parseRequest(body);
    if (typeof request === 'string') answer({ refused: 'bad-request', why: request });
    else if (role !== 'leader' && !(request && this.#isForAnyNode(request))) {
      answer({ refused: 'not-leader', leader });
    } else if (request === undefined) this.proposals.add(['register'], answer);
    else this.#beginTransaction(id, request, this.#settings.tries, undefined);
  }

  override onTimer(timer: TimerId): void {
    const running = this.#runningTransactions.get(timer);
    if (running === undefined) {
      super.onTimer(timer);
      return;
    }
    this.#runningTransactions.delete(timer);
    this.#continueTransaction(running);
  }

  #isForAnyNode({ steps }: TransactionRequest): boolean {
    return this.#bugs.has('follower-snapshots') && readsOnly(steps);
  }

  /** Begins a transaction after confirming that this node is leader and has applied all earlier commits. */
  #beginTransaction(
    id: RequestId,
    request: TransactionRequest,
    triesLeft: number,
    before: RunningTransaction['previousSteps'],
  ): void {
    const start = (refusal?: Response): void => {
      if (refusal !== undefined) {
        this.env.reply(id, refusal);
        return;
      }
      const { machine, appliedIndex, term } = this.member;
      const { isolation } = this.#settings;
      const transaction = new Transaction(request, machine.store, appliedIndex, {
        isolation,
        bugs: this.#bugs,
      });
      this.#continueTransaction({ id, request, transaction, term, triesLeft, previousSteps: before });
    };
    if (this.#isForAnyNode(request) || this.#bugs.has('begin-before-caught-up')) start();
    else this.reads.add(start);
  }

  #continueTransaction(runningTransaction: RunningTransaction): void {
    const { id, transaction, term, previousSteps } = runningTransaction;
    if (this.member.term !== term || this.member.role !== 'leader') {
      const isMoved =
        this.#bugs.has('snapshot-renewed-at-failover') && readsOnly(runningTransaction.request.steps);
      if (isMoved) transaction.switchSnapshot(this.member.appliedIndex);
      else if (!this.#isForAnyNode(runningTransaction.request)) {
        this.#markingEnv.reached('ended-by-failover');
        this.env.reply(id, { refused: 'not-leader', leader: this.member.leader });
        return;
      }
    }
    if (transaction.isTooOld) {
      // The transaction had no effect. Reply `overloaded`, which makes the client retry.
      this.env.reply(id, { refused: 'overloaded' });
      return;
    }
    const { statementTime } = this.#settings;
    while (!transaction.isDone) {
      if (transaction.step((key) => this.#uncommittedWrite(key), previousSteps))
        this.#markingEnv.reached('own-write-read');
      if (statementTime > 0 && !transaction.isDone) {
        this.#runningTransactions.set(this.env.setTimer(statementTime), runningTransaction);
        return;
      }
    }
    if (readsOnly(runningTransaction.request.steps)) this.env.reply(id, { ok: transaction.stepResults });
    else this.#commit(runningTransaction);
  }

  #commit({ id, request, transaction, triesLeft }: RunningTransaction): void {
    const isLast = triesLeft === 1;
    const isAnswered = this.#bugs.has('answer-before-commit');
    if (isAnswered) this.env.reply(id, { ok: transaction.stepResults });
    this.proposals.add(transaction.commit(isLast), (response) => {
      if (isAnswered) return;
      const isConflict = 'refused' in response && response.refused === 'conflict';
      if (isConflict) this.#markingEnv.reached('conflict');
      if (!isConflict || isLast) {
        this.env.reply(id, response);
        return;
      }
      this.#markingEnv.reached('tried-again');
      const before = this.#bugs.has('retry-keeps-reads') ? transaction.stepResults : undefined;
      this.#beginTransaction(id, request, triesLeft - 1, before);
    });
  }

  #uncommittedWrite(key: string): Json | undefined {
    if (!this.#bugs.has('dirty-reads')) return undefined;
    for (const { transaction } of this.#runningTransactions.values()) {
      const value = transaction.ownWriteOf(key);
      if (value !== undefined) return value;
    }
    return undefined;
  }
}

/** Returns the request in `body`, or an error message if it is invalid. */
function parseRequest(body: Json): TransactionRequest | string {
  if (!isObject(body) || body.f !== 'txn') return 'a request is a transaction: txn';
  const { session = 0, seq = 0, value: steps } = body;
  if (!areSteps(steps))
    return 'a transaction must be a list of steps: [r, key, null], [append, key, value], [w, key, value]';
  if (!isCount(session) || !isCount(seq) || (seq === 0 && !readsOnly(steps)))
    return 'its session or seq is missing';
  return { session, seq, steps };
}
