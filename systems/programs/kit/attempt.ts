/** One operation in progress: its node, its deadline, and whether a request that can take effect has been sent. */
import type { IncomingHttpHeaders } from 'node:http';
import type { ClientEnv, NodeId, Trace } from '../../contract.ts';

export class Attempt {
  /** The node that is asked, as the history records it. An adapter with its own routing sets this field. */
  node: NodeId | undefined;
  /** The statements sent so far, if the adapter records them. */
  trace: Trace | undefined;
  /** As in `Completion`. */
  serverText: string | undefined;
  /** Called when the head of an HTTP response has arrived. */
  onHead?: (status: number, headers: IncomingHttpHeaders) => void;
  /** The error to record at the deadline, if the adapter knows more than "timeout". */
  timeoutError: string | undefined;
  readonly #env: ClientEnv;
  readonly #deadline: number;
  #stage: 'connecting' | 'connected' | 'sent' = 'connecting';
  #isOver = false;
  #abort: (() => void) | undefined;

  constructor(env: ClientEnv, node: NodeId | undefined, timeout: number) {
    this.#env = env;
    this.node = node;
    this.#deadline = env.now() + timeout;
  }

  /** Milliseconds until the deadline. */
  get timeLeft(): number {
    return this.#deadline - this.#env.now();
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  get wasConnected(): boolean {
    return this.#stage !== 'connecting';
  }

  get wasSent(): boolean {
    return this.#stage === 'sent';
  }

  /** Records that the node accepted a connection. Throws after the deadline. */
  markConnected(): void {
    this.#check();
    if (this.#stage === 'connecting') this.#stage = 'connected';
  }

  /**
   * Call immediately before sending a request that can take effect. An earlier error or timeout is recorded as
   * `fail`, which is true only because this method throws after the deadline.
   */
  markSending(): void {
    this.#check();
    this.#stage = 'sent';
  }

  /** Records that the node rejected the request without any effect, so that it may be sent to another node. */
  markRedirected(): void {
    this.#stage = 'connecting';
  }

  /** Sets the callback that discards the request and its connection after a timeout, an error or a refusal. */
  onAbort(abort: () => void): void {
    this.#check();
    this.#abort = abort;
  }

  end(isAborted: boolean): void {
    this.#isOver = true;
    if (isAborted) this.#abort?.();
  }

  #check(): void {
    if (this.#isOver) throw new Error('timeout');
  }
}
