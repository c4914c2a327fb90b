/**
 * Detects a server that has stopped responding while its connection stays open, as after a lost route or a frozen
 * machine.
 */

const TICK_MS = 250;
const TICKS_PER_PING = 4;

export class Heartbeat {
  readonly #timer: NodeJS.Timeout;
  /**
   * The number of timer ticks without a response. Counting ticks rather than time keeps a suspended or busy client from
   * blaming the server.
   */
  #silentTicks = 0;

  /** Calls `onTimeout` once if no `ping` succeeds for `timeout()` ms. */
  constructor(ping: () => Promise<unknown>, timeout: () => number, onTimeout: () => void) {
    let ticks = 0;
    let isPending = false;
    this.#timer = setInterval(() => {
      if (isPending || this.#silentTicks > 0) this.#silentTicks++;
      if (this.silenceMs >= timeout()) {
        this.stop();
        return onTimeout();
      }
      if (isPending || ticks++ % TICKS_PER_PING !== 0) return;
      isPending = true;
      ping()
        .then(
          () => (this.#silentTicks = 0),
          () => (this.#silentTicks ||= 1),
        )
        .finally(() => (isPending = false))
        .catch(() => undefined);
    }, TICK_MS);
  }

  /** How long the server has not responded, ms. */
  get silenceMs(): number {
    return this.#silentTicks * TICK_MS;
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
