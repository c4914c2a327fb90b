/**
 * Reconnect backoff, in ms. After a connection that lasted, the first retry is immediate; each quick failure doubles
 * the delay. Behind the link proxy a connect always appears to succeed, so only a connection that stays open for
 * `STABLE_CONNECTION_MS` ms counts as a success.
 */
const INITIAL_DELAY_MS = 5;
const MAX_DELAY_MS = 100;
const STABLE_CONNECTION_MS = 200;

export class Backoff {
  #delay = 0;
  #connectedAt: number | undefined;
  #nextAttemptTime = 0;
  #retryTimer: NodeJS.Timeout | undefined;

  /** Calls `dial` now or after the backoff delay. Does nothing if an attempt is already scheduled. */
  attempt(dial: () => void): void {
    if (this.#retryTimer !== undefined) return;
    const left = this.#nextAttemptTime - performance.now();
    if (left <= 0) {
      dial();
      return;
    }
    this.#retryTimer = setTimeout(() => {
      this.#retryTimer = undefined;
      dial();
    }, left);
  }

  onConnected(): void {
    this.#connectedAt = performance.now();
  }

  /** Records that the connection closed or the attempt failed. */
  onConnectionLost(): void {
    const now = performance.now();
    const lasted = this.#connectedAt !== undefined && now - this.#connectedAt >= STABLE_CONNECTION_MS;
    this.#connectedAt = undefined;
    this.#delay = lasted ? 0 : Math.min(MAX_DELAY_MS, Math.max(INITIAL_DELAY_MS, this.#delay * 2));
    this.#nextAttemptTime = now + this.#delay;
  }

  cancel(): void {
    clearTimeout(this.#retryTimer);
    this.#retryTimer = undefined;
  }
}
