/**
 * Tracks the deadline, retries and outcome of one client operation.
 *
 * `isInDoubt` records whether any attempt may have taken effect or may still do so. A refusal completes the operation as
 * `fail` only if `isInDoubt` is false, and as `info` otherwise.
 */
import type { ClientEnv, Completion, Message, NodeId } from '../contract.ts';
import { parseResponse, type Response } from './requests.ts';

/** The base retry delay in ms. The actual delay is random, between one and two times this value. */
const BACKOFF_MS = 10;

export class Operation {
  readonly deadline: number;
  isInDoubt = false;
  /** The latest error, reported if the operation times out and is known to have had no effect. */
  lastError = 'unavailable';
  readonly #env: ClientEnv;
  readonly #attemptTimeout: number;
  readonly #onDone: (completion: Completion) => void;
  #isOver = false;
  #cancelPause: (() => void) | undefined;

  constructor(
    env: ClientEnv,
    attemptTimeout: number,
    timeout: number,
    onDone: (completion: Completion) => void,
  ) {
    this.#env = env;
    this.#attemptTimeout = attemptTimeout;
    this.deadline = env.now() + timeout;
    this.#onDone = onDone;
  }

  /**
   * Sends a request and calls `callback` with the response, or with undefined if none arrives. If `matters` is true, a sent
   * request without a response sets `isInDoubt`. `requestTimeout` is the request timeout in ms.
   */
  request(
    node: NodeId,
    body: Message,
    {
      matters,
      requestTimeout = this.#attemptTimeout,
    }: { readonly matters: boolean; readonly requestTimeout?: number },
    callback: (response: Response | undefined) => void,
  ): void {
    const left = this.deadline - this.#env.now();
    if (left <= 0) {
      this.giveUp();
      return;
    }
    this.#env.request(node, body, Math.min(left, requestTimeout), (answer) => {
      if (this.#isOver) return;
      const response = answer.kind === 'reply' ? parseResponse(answer.body) : undefined;
      if (response === undefined) {
        if (matters && answer.kind !== 'not-sent') this.isInDoubt = true;
        this.lastError = answer.kind === 'not-sent' ? 'unreachable' : 'timeout';
      } else if ('unknown' in response) {
        this.isInDoubt = true;
        this.lastError = response.unknown;
      } else if ('refused' in response) this.lastError = response.refused;
      callback(response);
    });
  }

  /** Retries `step` after a backoff delay, or gives up if the deadline has passed. */
  retry(step: () => void): void {
    const left = this.deadline - this.#env.now();
    if (left <= 0) {
      this.giveUp();
      return;
    }
    const delay = Math.min(left, BACKOFF_MS * (1 + this.#env.random('backoff')));
    this.#cancelPause = this.#env.after(delay, () => {
      if (!this.#isOver) step();
    });
  }

  /** Completes the operation with a non-retryable error. */
  refuse(error: string, node?: NodeId): void {
    this.finish({ type: this.isInDoubt ? 'info' : 'fail', error, ...(node !== undefined && { node }) });
  }

  giveUp(): void {
    this.finish(
      this.isInDoubt ? { type: 'info', error: 'timeout' } : { type: 'fail', error: this.lastError },
    );
  }

  finish(completion: Completion): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#cancelPause?.();
    this.#onDone(completion);
  }
}
