/**
 * The connection on which one node is asked for its status. Keeping it open saves most of the cost of a request, but would
 * lock out everyone else from a server that serves one connection at a time. So the first response is followed by a trial:
 * the connection is kept only if the server answers on a second one meanwhile.
 */
import type { Address } from '../../program.ts';
import { withTimeout } from '../wire/within.ts';
import { sendOnce, sendWithin, type HttpRequest, type HttpResponse } from './http.ts';
import { PlainHttpSender } from './plain-http.ts';

export class StatusConnection {
  readonly #trialMs: number;
  #sender = new PlainHttpSender();
  /** Undefined until the trial. */
  #isKept: boolean | undefined;

  /** The trial occupies a server for at most `trialMs`. */
  constructor(trialMs = 100) {
    this.#trialMs = trialMs;
  }

  /** `message` must have no effect, because it may be sent twice. Rejects after `timeout` ms. */
  async send(address: Address, message: HttpRequest, timeout: number): Promise<HttpResponse> {
    const sender = this.#sender;
    const wasOpen = sender.isOpen;
    try {
      const response = await sendWithin(address, message, timeout, sender);
      if (sender.isOpen) this.#isKept ??= await this.#answersAnother(address, message, timeout);
      if (this.#isKept !== true) this.close();
      return response;
    } catch (error) {
      const isCurrent = sender === this.#sender;
      this.close();
      // The server may have closed the idle connection just now.
      const isLost = ['ECONNRESET', 'EPIPE'].includes((error as NodeJS.ErrnoException).code ?? '');
      if (wasOpen && isLost && isCurrent) return this.send(address, message, timeout);
      throw error;
    }
  }

  /** The next request opens a new connection. */
  close(): void {
    this.#sender.close();
    this.#sender = new PlainHttpSender();
  }

  async #answersAnother(address: Address, message: HttpRequest, timeout: number): Promise<boolean> {
    // The request outlives the trial, because a server may fail if its client leaves before the response.
    const answer = sendOnce(address, message, timeout, new PlainHttpSender()).catch(() => undefined);
    return (await withTimeout(this.#trialMs, answer)) !== undefined;
  }
}
