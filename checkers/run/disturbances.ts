/** Follows the faults of a history and the recovery from each, and decides which failed operations are excused. */
import { NOT_AWAITED, type Failure, type Op } from '../../history/op.ts';
import {
  declaredKind,
  errorKind,
  isProgrammingError,
  isServerError,
  kindByStructure,
  reportsAbsence,
} from './error-kind.ts';
import { excusesOf } from './fault-excuses.ts';
import { FaultLog, type Fault } from './faults.ts';
import { isPlainRead, isWriteOp } from './reads.ts';

export interface FailureContext {
  /** Whether the system is a JavaScript module of the user. */
  readonly isUsersModule?: boolean | undefined;
  /** Whether Faultline has the system's client, and so knows the words of its errors. */
  readonly isBuiltIn?: boolean | undefined;
  /** Whether only a fault can delay an answer: the time is virtual, and the network loses nothing by itself. */
  readonly isUndisturbed?: boolean | undefined;
  /** Whether the network loses messages outside faults too. A node may report the timeout that follows as any error. */
  readonly isLossy?: boolean | undefined;
  /** Whether the system is one node that can reach no other server, so that a fault can break only the connections of its clients. */
  readonly isAlone?: boolean | undefined;
  readonly settle?: number | undefined;
}

/** `key has not served` holds only if keys repeat, which is known at the end. */
type Excuse = 'answer' | 'fault' | 'recovery' | 'key has not served' | 'kind is a guess';

/** Keys repeat if each has this many successes on average. */
const MIN_SUCCESSES_PER_KEY = 4;
const MAX_KEYS = 10_000;

export class Disturbances {
  readonly #context: FailureContext;
  readonly #faults = new FaultLog();
  readonly #activeFaults = new Set<Fault>();
  /** The index of the last op of a fault, or of the last exit of a node. */
  #lastEvent = -1;
  /** Set by a fault that affects even a correct system after it is healed. */
  #isLasting = false;

  /** The index of the first success of each node, function and key after a fault. */
  readonly #nodes = new Map<string | undefined, number>();
  readonly #functions = new Map<string, number>();
  readonly #keys = new Map<string | undefined, number>();
  #successes = 0;
  #firstSuccess = Infinity;
  #fastestSuccess = Infinity;

  /** A pause loses no bytes and ends no process. */
  #mayHaveBrokenConnections = false;
  /** An action or a procedure may restart one of several processes of a node. */
  #hasRunCommands = false;
  /** The most operations that were open at once. A pool has no more connections than that, and a fault may break each idle one. */
  #mostOpen = 0;
  /** By node: one further connection for each request that timed out during a fault, less one for each error that was excused as a broken one. */
  readonly #extraConnections = new Map<string | undefined, number>();

  constructor(context: FailureContext) {
    this.#context = context;
  }

  get doKeysRepeat(): boolean {
    return this.#keys.size < Math.min(MAX_KEYS, this.#successes / MIN_SUCCESSES_PER_KEY);
  }

  addEvent(op: Op): void {
    const { process, f, index } = op;
    const isExit =
      process === 'host' && ['node.exited', 'node.halted', 'node.stopped', 'node.restarted'].includes(f);
    if (!isExit && (!String(process).startsWith('nemesis') || f === 'heal')) return;

    this.#lastEvent = index;
    for (const [node, count] of this.#extraConnections) if (count < 0) this.#extraConnections.delete(node);

    const fault = this.#faults.push(op);
    if (fault !== undefined) this.#activeFaults.add(fault);
    this.#mayHaveBrokenConnections ||= isExit || (fault !== undefined && fault.name !== 'pause');
    this.#hasRunCommands ||= fault?.name === 'do' || fault?.name === 'procedure';
    for (const active of this.#activeFaults) {
      if (active.outcome === 'starting' || active.outcome === 'on') continue;
      this.#activeFaults.delete(active);
      this.#isLasting ||= excusesOf([active], this.#context.settle).length > 0;
    }
  }

  addInvocation(openCount: number): void {
    if (openCount > this.#mostOpen) this.#mostOpen = openCount;
  }

  /** Returns whether a fault has overlapped the operation that was invoked at this index, and ends now. */
  overlap(invoked: number): boolean {
    return this.#activeFaults.size > 0 || invoked < this.#lastEvent;
  }

  addSuccess({ node, f, key, index, time }: Op, invocation: Op): void {
    if (this.#successes++ === 0) this.#firstSuccess = index;
    this.#fastestSuccess = Math.min(this.#fastestSuccess, time - invocation.time);
    if (this.overlap(invocation.index)) return;

    if (!this.#hasServed(this.#nodes, node, index)) this.#nodes.set(node, index);
    if (!this.#hasServed(this.#functions, f, index)) this.#functions.set(f, index);
    if (this.#keys.size < MAX_KEYS && !this.#hasServed(this.#keys, key, index)) this.#keys.set(key, index);
  }

  /** Returns undefined if nothing excuses the failure. It must be called once for each, in order. */
  excuseOf(op: Op, kind: Failure['kind'], { index: invoked, time: start }: Op): Excuse | undefined {
    const { node, f, key, failure } = op;
    const { isUsersModule = false, isUndisturbed = false, isLossy = false } = this.#context;
    if (isUsersModule && isProgrammingError(op))
      return this.overlap(invoked) || this.#isLasting ? 'fault' : undefined;
    if (invoked < this.#firstSuccess) return 'recovery';
    if (isUnjudgedAbsence(op)) return undefined;
    if (kind === 'declined' || kind === 'refused') return 'answer';

    const extra = this.#extraConnections.get(node) ?? 0;
    if (kind === 'timeout' && !isServerError(op)) {
      if (this.overlap(invoked)) this.#extraConnections.set(node, extra + 1);
      // Only where nothing but a fault can delay an answer does a timeout count like an error.
      if (!isUndisturbed || failure?.code === NOT_AWAITED) return 'fault';
      if (this.#lastEvent < 0) return undefined;
    }

    if (this.overlap(invoked) || this.#isLasting) return 'fault';
    if (isLossy && this.#mayFollowLoss(op, start)) return 'fault';
    // Without a recorded kind, a program's failed write may be a refusal in words that are not known here.
    if (failure === undefined && (errorKind(op) !== 'definite' || !(isUsersModule || isPlainRead(f))))
      return 'kind is a guess';
    // Simulated nodes start together, and say `Refused` until they have.
    if (isUsersModule && isUndisturbed && this.#lastEvent < 0) return undefined;
    // A server that is still starting says 503.
    if (this.#context.isBuiltIn !== true && isServerError(op) && this.#lastEvent < 0) return undefined;
    if (!this.#hasServed(this.#nodes, node, invoked)) return 'recovery';
    if (this.#lastEvent >= 0 && !this.#hasServed(this.#functions, f, invoked)) return 'recovery';

    // Each connection that a pool may have had during the last fault excuses one failure. A status came over a working one.
    const hasNoPool = this.#context.isAlone === true && !this.#hasRunCommands && isServerError(op);
    if (this.#mayHaveBrokenConnections && !hasNoPool && extra + this.#mostOpen > 0) {
      this.#extraConnections.set(node, extra - 1);
      return 'recovery';
    }
    // Another shard may still be starting.
    return this.#hasServed(this.#keys, key, invoked) ? undefined : 'key has not served';
  }

  /** Returns whether a failure without an excuse may be a violation. A correct `acquire` may wait for as long as the lock is held. */
  isUnexplained(op: Op, invocation: Op): boolean {
    const { isBuiltIn = false, isUndisturbed = false } = this.#context;
    const kind = isBuiltIn && !isServerError(op) ? errorKind(op) : declaredKind(op);
    if (kind !== 'no answer') return kind === 'definite';
    return isUndisturbed && isWriteOp(invocation) && op.f !== 'acquire';
  }

  /** Returns whether the node had not served yet since the last fault when the operation began. */
  isRecovering({ node }: Op, { index }: Op): boolean {
    return this.#lastEvent >= 0 && !this.#hasServed(this.#nodes, node, index);
  }

  /** An error that came faster than any success has not waited for a lost message. Its status or code may still point to an earlier loss. */
  #mayFollowLoss(op: Op, start: number): boolean {
    return op.time - start >= this.#fastestSuccess || (kindByStructure(op) ?? 'definite') !== 'definite';
  }

  /** Returns whether the subject's first success since the last fault came before the index `before`. */
  #hasServed<Subject>(successes: ReadonlyMap<Subject, number>, subject: Subject, before: number): boolean {
    const index = successes.get(subject) ?? -1;
    return index > this.#lastEvent && index < before;
  }
}

/** No fault explains a read that is told that its data does not exist, and no check sees that answer. */
export function isUnjudgedAbsence(op: Op): boolean {
  const { f, failure } = op;
  return (
    isPlainRead(f) &&
    (failure === undefined || failure.status !== undefined) &&
    reportsAbsence({ ...op, ...(failure && { error: '' }) })
  );
}
