/**
 * A request to the arbiter, retried until it is answered or cancelled. Only one is outstanding at a time. Each has a
 * unique ID, so a late reply cannot be mistaken for the reply to another request.
 */
import type { Env, NodeId, TimerId } from '../contract.ts';
import type { Verdict } from './messages.ts';
import type { ArbiterCommand } from './test-and-set.ts';

export class ArbiterRequest {
  readonly #env: Env;
  readonly #arbiter: NodeId;
  readonly #interval: number;
  #pendingRequest: { readonly command: ArbiterCommand; readonly requestNumber: number } | undefined;
  #timer: TimerId | undefined;

  constructor(env: Env, arbiter: NodeId, interval: number) {
    this.#env = env;
    this.#arbiter = arbiter;
    this.#interval = interval;
  }

  /** The outstanding request, if any. */
  get pendingCommand(): ArbiterCommand | undefined {
    return this.#pendingRequest?.command;
  }

  request(arbiterCommand: ArbiterCommand): void {
    // A random ID from a wide range avoids collisions with requests from before a restart.
    this.#pendingRequest = {
      command: arbiterCommand,
      requestNumber: Math.floor(this.#env.random('question') * 2 ** 48),
    };
    this.#send();
  }

  close(): void {
    this.#pendingRequest = undefined;
    if (this.#timer !== undefined) this.#env.cancelTimer(this.#timer);
    this.#timer = undefined;
  }

  /** Closes and returns the request that the verdict answers. Returns undefined for a stale verdict. */
  takeAnsweredCommand({ ask }: Verdict): ArbiterCommand | undefined {
    const command = this.#pendingRequest?.requestNumber === ask ? this.#pendingRequest.command : undefined;
    if (command !== undefined) this.close();
    return command;
  }

  /** Handles a timer. Returns whether it was the retry timer. */
  onTimer(timer: TimerId): boolean {
    if (timer !== this.#timer) return false;
    this.#timer = undefined;
    this.#send();
    return true;
  }

  #send(): void {
    if (this.#pendingRequest === undefined) return;
    this.#env.send(this.#arbiter, {
      ...this.#pendingRequest.command,
      ask: this.#pendingRequest.requestNumber,
    });
    if (this.#timer !== undefined) this.#env.cancelTimer(this.#timer);
    this.#timer = this.#env.setTimer(this.#interval);
  }
}
