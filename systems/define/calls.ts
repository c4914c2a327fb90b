/** Calls between nodes: a message with the arguments, and one back with the result. */
import type { Env, Json, NodeId, TimerId } from '../contract.ts';
import {
  CallError,
  describeError,
  failureOfThrown,
  isDefinite,
  isProgrammingError,
  UsageError,
} from './errors.ts';
import type { CallHandler, CallTarget, StartedNode } from './types.ts';
import { decodeValue, encodeValue } from './values.ts';
import type { Failure } from '../../history/op.ts';

/** `life` differs for each start of the caller, so that a late answer cannot match a call of the next one. */
export type CallMessage = {
  readonly type: string;
  readonly args: Json;
  readonly call: number;
  readonly life: number;
};
export type AnswerMessage = {
  readonly type: string;
  readonly result?: Json;
  readonly error?: string;
  readonly isRefused?: boolean;
  readonly failure?: Failure;
  readonly answers: number;
  readonly life: number;
};

/** A call that arrives this many calls late is dropped, because it may be a duplicate. */
const REMEMBERED_CALLS = 50_000;

interface PendingCall {
  readonly timer: TimerId;
  readonly resolve: (result: unknown) => void;
  readonly reject: (reason: CallError['reason'], text: string, failure?: Failure) => void;
}

export class Calls {
  readonly #env: Env;
  readonly #timeout: number;
  readonly #life: number;
  readonly #pending = new Map<number, PendingCall>();
  readonly #timeouts = new Map<TimerId, () => void>();
  /** The calls that have been served, for each life of a caller. */
  readonly #served = new Map<number, { latest: number; readonly calls: Set<number> }>();
  #lastCall = 0;
  #handlers: StartedNode['calls'];
  readonly #calledEarly = new Set<CallHandler>();

  constructor(env: Env, timeout: number) {
    this.#env = env;
    this.#timeout = timeout;
    this.#life = Math.floor(env.random('life') * 2 ** 32);
  }

  /** Throws `UsageError` if a call during the start has used a name that means another function. */
  serveWith(handlers: StartedNode['calls'] = {}): void {
    this.#handlers = handlers;
    for (const handler of this.#calledEarly)
      if (this.#nameOf(handler) !== handler.name)
        throw new UsageError(
          `call() got ${handler.name}() before the node had started, but its name in \`calls\` is ${this.#nameOf(handler)}; pass that name as a string`,
        );
  }

  /** `transmit` delivers a message, also to the node itself. */
  call(
    target: CallTarget,
    handler: CallHandler | string,
    args: readonly unknown[],
    transmit: (to: NodeId, message: CallMessage) => void,
  ): Promise<unknown> {
    const { to, timeout = this.#timeout } =
      typeof target === 'object' && target !== null ? target : { to: target };
    const type = this.#nameOf(handler);
    const call = ++this.#lastCall;
    transmit(to, { type, args: encodeValue(args), call, life: this.#life });

    // A rejection comes from a later event, whose stack would not show who made the call.
    const origin: { stack?: string } = {};
    if (this.#env.discardsLog !== true) Error.captureStackTrace(origin);
    return new Promise((resolve, reject) => {
      const timer = this.#env.setTimer(timeout);
      const fail = (reason: CallError['reason'], text: string, failure?: Failure): void => {
        const error = new CallError(`${type}() on ${to}: ${text}`, reason, failure);
        if (origin.stack !== undefined) error.stack = origin.stack.replace(/.*/, () => String(error));
        reject(error);
      };
      this.#pending.set(call, { timer, resolve, reject: fail });
      this.#timeouts.set(timer, () => this.#take(call)?.reject('timeout', `no answer within ${timeout} ms`));
    });
  }

  onTimer(timer: TimerId): void {
    this.#timeouts.get(timer)?.();
  }

  onAnswer({ answers, life, result, error, isRefused, failure }: AnswerMessage): void {
    const pending = life === this.#life ? this.#take(answers) : undefined;
    if (error !== undefined) pending?.reject(isRefused ? 'refused' : 'error', error, failure);
    else pending?.resolve(result === undefined ? undefined : decodeValue(result));
  }

  /** Resolves with the answer, or with undefined for a duplicate. */
  async serve(
    { type, args, call, life }: CallMessage,
    onError: (error: unknown) => void,
  ): Promise<AnswerMessage | undefined> {
    if (this.#isDuplicate(life, call)) return undefined;
    const handler = this.#handlers?.[type];
    if (typeof handler !== 'function')
      throw new UsageError(`a peer called ${type}(), which is not in the \`calls\` of ${this.#env.id}`);

    const answer = { answers: call, life };
    try {
      const result: unknown = await handler.apply(this.#handlers, decodeValue(args) as unknown[]);
      return { type: `${type}_ok`, ...(result !== undefined && { result: encodeValue(result) }), ...answer };
    } catch (error) {
      if (isProgrammingError(error)) throw error;
      onError(error);
      return {
        type: `${type}_error`,
        error: describeError(error),
        ...(isDefinite(error) ? { isRefused: true } : { failure: failureOfThrown(error) }),
        ...answer,
      };
    }
  }

  /**
   * `calls` often has a bound method or a wrapper, where the caller passes the method itself, so a function also matches by its name.
   * Until the node has started, that name is all there is.
   */
  #nameOf(handler: CallHandler | string): string {
    if (typeof handler === 'string') return handler;
    if (typeof handler !== 'function')
      throw new UsageError('call() needs a peer, and a function or its name');

    const handlers = this.#handlers;
    if (handlers === undefined) this.#calledEarly.add(handler);
    if (handlers === undefined || handlers[handler.name] === handler) return handler.name;

    const keys = Object.keys(handlers);
    const same = keys.find((key) => handlers[key] === handler);
    const alike = keys.filter(
      (key) => key === handler.name || handlers[key]!.name === `bound ${handler.name}`,
    );
    if (same !== undefined || alike.length < 2) return same ?? alike[0] ?? handler.name;
    throw new UsageError(
      `call() cannot tell whether ${handler.name}() is ${alike.join(' or ')} of \`calls\`; pass that name as a string`,
    );
  }

  #take(call: number): PendingCall | undefined {
    const pending = this.#pending.get(call);
    if (pending === undefined) return undefined;

    this.#pending.delete(call);
    this.#timeouts.delete(pending.timer);
    this.#env.cancelTimer(pending.timer);
    return pending;
  }

  /** The network may duplicate a message, but a call over a real connection runs only once. */
  #isDuplicate(life: number, call: number): boolean {
    const served = this.#served.getOrInsertComputed(life, () => ({ latest: 0, calls: new Set() }));
    if (served.calls.has(call) || call <= served.latest - REMEMBERED_CALLS) return true;

    served.calls.add(call);
    served.latest = Math.max(served.latest, call);
    if (served.calls.size > 2 * REMEMBERED_CALLS)
      for (const old of served.calls) if (old <= served.latest - REMEMBERED_CALLS) served.calls.delete(old);
    return false;
  }
}
