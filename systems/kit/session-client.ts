/**
 * Client for a service with sessions (thesis §6.3). It has one session and runs one operation and one request at a
 * time. It sends to the presumed leader and follows redirects. If no reply arrives, it retries on another node with the
 * same session and sequence number until the operation times out.
 *
 * `mayHaveApplied` decides between `fail` and `info`: it records whether any attempt of the operation may have taken
 * effect, or still may.
 */
import type { Answer, Client, ClientEnv, Completion, Invocation, Json, NodeId } from '../contract.ts';
import { parseResponse, type Response } from './session-protocol.ts';
import type { SessionId } from './sessions.ts';

/** The `error` recorded in the history for a cas that found a different value. */
const CAS_MISMATCH_ERROR = 'mismatch';
/** Retry delay in ms if no leader is known. The actual delay is one to two times this value. */
const BACKOFF_MS = 10;
/** Maximum consecutive redirects without a backoff. Two nodes may each name the other as leader. */
const MAX_HOPS = 2;

interface Operation {
  readonly invocation: Invocation;
  readonly seq: number;
  readonly deadline: number;
  readonly onCompletion: (completion: Completion) => void;
  mayHaveApplied: boolean;
  redirectCount: number;
  /** Reason for the last failed attempt. Reported on timeout if no attempt can have taken effect. */
  lastFailure: string;
}

/** System-specific client configuration. */
export interface ServiceConfig {
  /** The nodes that accept requests, sorted. */
  readonly nodes: readonly NodeId[];
  /** Returns whether an operation is read-only and therefore needs no session. */
  readonly isRead: (invocation: Invocation) => boolean;
  /** Operations whose response becomes the completion's value. */
  readonly valueReturningFunctions: readonly string[];
  /** Timeout in ms for one node, after which the client tries another. */
  readonly attemptTimeout: number;
}

export class SessionClient implements Client {
  readonly #env: ClientEnv;
  readonly #service: ServiceConfig;
  #target: NodeId;
  #session: SessionId | undefined;
  #seq = 0;
  #operation: Operation | undefined;
  #cancelBackoff: (() => void) | undefined;
  /** The operation that is waiting to be retried. */
  #operationToRetry: Operation | undefined;

  constructor(env: ClientEnv, service: ServiceConfig) {
    this.#env = env;
    this.#service = service;
    this.#target = service.nodes[Math.floor(env.random('first node') * service.nodes.length)]!;
  }

  invoke(invocation: Invocation, timeout: number, onCompletion: (completion: Completion) => void): void {
    const operation: Operation = {
      invocation,
      seq: ++this.#seq,
      deadline: this.#env.now() + timeout,
      onCompletion,
      mayHaveApplied: false,
      redirectCount: 0,
      lastFailure: 'no-leader',
    };
    this.#operation = operation;
    this.#sendAttempt(operation);
  }

  close(): void {
    this.#cancelBackoff?.();
    const operation = this.#operation;
    if (operation !== undefined) this.#finish(operation, { type: 'info', error: 'closed' });
  }

  #sendAttempt(operation: Operation): void {
    const left = operation.deadline - this.#env.now();
    if (left <= 0) {
      this.#giveUp(operation);
      return;
    }
    const node = this.#target;
    const isRead = this.#service.isRead(operation.invocation);
    const registers = this.#session === undefined && !isRead;
    const body = registers ? { f: 'register' } : this.#buildRequestBody(operation, isRead);
    this.#env.request(node, body, Math.min(left, this.#service.attemptTimeout), (answer) => {
      if (operation !== this.#operation) return;
      const response = answer.kind === 'reply' ? parseResponse(answer.body) : undefined;
      if (response === undefined) this.#onNoResponse(operation, registers, answer);
      else if (registers) this.#onRegistered(operation, node, response);
      else this.#onResponse(operation, node, response);
    });
  }

  /** Handles a missing or malformed reply. */
  #onNoResponse(operation: Operation, registers: boolean, answer: Answer): void {
    // Retrying a session registration is safe: at worst it leaves an unused session.
    if (answer.kind !== 'not-sent' && !registers) operation.mayHaveApplied = true;
    operation.lastFailure = answer.kind === 'not-sent' ? 'unreachable' : 'timeout';
    this.#tryNext(operation);
  }

  #onRegistered(operation: Operation, node: NodeId, response: Response): void {
    if ('ok' in response && typeof response.ok === 'number') {
      this.#session = response.ok;
      this.#sendAttempt(operation);
    } else if ('unknown' in response) this.#tryNext(operation);
    else this.#onRefusal(operation, node, response);
  }

  #onResponse(operation: Operation, node: NodeId, response: Response): void {
    if ('ok' in response) {
      const answers = this.#service.valueReturningFunctions.includes(operation.invocation.f);
      this.#finish(operation, answers ? { type: 'ok', value: response.ok, node } : { type: 'ok', node });
    } else if ('mismatch' in response) {
      this.#finish(operation, { type: 'fail', error: CAS_MISMATCH_ERROR, node });
    } else if ('unknown' in response) {
      operation.mayHaveApplied = true;
      this.#tryNext(operation);
    } else this.#onRefusal(operation, node, response);
  }

  #onRefusal(operation: Operation, node: NodeId, response: Response): void {
    const refused = 'refused' in response ? response.refused : 'nonsense';
    switch (refused) {
      case 'not-leader': {
        operation.lastFailure = 'no-leader';
        const hint = 'leader' in response ? response.leader : null;
        if (hint === null || hint === node || !this.#service.nodes.includes(hint)) this.#tryNext(operation);
        else if (operation.redirectCount++ < MAX_HOPS) {
          this.#target = hint;
          this.#sendAttempt(operation);
        } else this.#tryNext(operation);
        return;
      }
      case 'session-expired':
        // An earlier attempt may have taken effect before the session expired. If no attempt is in doubt, the operation
        // was never executed and can be retried in a new session.
        this.#session = undefined;
        if (operation.mayHaveApplied) this.#finish(operation, { type: 'info', error: refused, node });
        else this.#sendAttempt(operation);
        return;
      case 'overloaded':
        operation.lastFailure = refused;
        this.#backOff(operation);
        return;
      // These results are stored in the session, so an earlier attempt had the same result and the failure is definite.
      case 'value-too-large':
      case 'conflict':
        this.#finish(operation, { type: 'fail', error: refused, node });
        return;
      case 'bad-request':
      case 'stale-request':
      case 'nonsense':
        this.#finish(operation, { type: operation.mayHaveApplied ? 'info' : 'fail', error: refused, node });
    }
  }

  #tryNext(operation: Operation): void {
    const { nodes } = this.#service;
    this.#target = nodes[(nodes.indexOf(this.#target) + 1) % nodes.length]!;
    this.#backOff(operation);
  }

  #backOff(operation: Operation): void {
    const left = operation.deadline - this.#env.now();
    const delay = Math.max(0, Math.min(left, BACKOFF_MS * (1 + this.#env.random('backoff'))));
    operation.redirectCount = 0;
    this.#operationToRetry = operation;
    this.#cancelBackoff = this.#env.after(delay, this.#resume);
  }

  readonly #resume = (): void => {
    const operation = this.#operationToRetry;
    if (operation !== undefined && operation === this.#operation) this.#sendAttempt(operation);
  };

  #giveUp(operation: Operation): void {
    if (operation.mayHaveApplied) this.#finish(operation, { type: 'info', error: 'timeout' });
    else this.#finish(operation, { type: 'fail', error: operation.lastFailure });
  }

  #finish(operation: Operation, completion: Completion): void {
    this.#operation = undefined;
    operation.onCompletion(completion);
  }

  #buildRequestBody({ invocation, seq }: Operation, isRead: boolean): Json {
    const { f, key = '', value = null } = invocation;
    if (isRead) return value === null ? { f, key } : { f, key, value };
    return { f, session: this.#session ?? null, seq, key, value };
  }
}
