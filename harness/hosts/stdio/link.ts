/** One directed link: its effect on messages, and its counters. */
import { reorderDelay, type CutMode, type Shape } from '../../../nemesis/host.ts';
import type { NetworkSettings } from './settings.ts';

export class Link {
  mode: 'open' | CutMode = 'open';
  shape: Shape | null = null;
  /** `offeredBytes` and `deliveredBytes` count bytes; `mangledCount` counts lost, duplicated or reordered messages. */
  offeredBytes = 0;
  deliveredBytes = 0;
  mangledCount = 0;
  /** Deliveries that wait for a stalled link to be healed. */
  readonly heldDeliveries: (() => void)[] = [];
  readonly #random: () => number;

  /** Each link has its own random stream, so its behaviour does not depend on other links. */
  constructor(random: () => number) {
    this.#random = random;
  }

  /**
   * Returns the delay of each copy of a message, in ms; empty if the message is lost. The link's shape does not delay
   * the message beyond `longest` ms.
   */
  drawDeliveryDelays(
    { latency, spread, loss, duplicate, reorder }: NetworkSettings,
    longest = Infinity,
  ): readonly number[] {
    const { shape } = this;
    if (shape === null && loss === 0 && duplicate === 0 && reorder === 0)
      return [this.#drawLatency(latency, spread)];
    const isLost = this.#drawChance(probabilityOfEither(loss, shape?.loss));
    const isTwice = this.#drawChance(probabilityOfEither(duplicate, shape?.duplicate));
    const isLate = this.#drawChance(probabilityOfEither(reorder, shape?.reorder));
    if (isLost || isTwice || isLate) this.mangledCount++;
    if (isLost) return [];
    const added = shape === null ? 0 : shape.delay + this.#random() * shape.jitter;
    const heldBack = isLate ? reorderDelay(this.#random()) : 0;
    const copies = isTwice ? 2 : 1;
    return Array.from({ length: copies }, () => {
      const baseLatency = this.#drawLatency(latency, spread);
      return Math.max(baseLatency, Math.min(baseLatency + added, longest)) + heldBack;
    });
  }

  #drawLatency(average: number, spread: NetworkSettings['spread']): number {
    if (average === 0 || spread === 'constant') return average;
    const draw = this.#random();
    return average * (spread === 'uniform' ? 2 * draw : -Math.log(1 - draw));
  }

  #drawChance(probability: number): boolean {
    return probability > 0 && this.#random() < probability;
  }
}

/** Returns the probability that at least one of two independent events happens. */
function probabilityOfEither(one: number, other = 0): number {
  return 1 - (1 - one) * (1 - other);
}
