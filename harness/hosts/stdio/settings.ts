/** Behaviour of the network between nodes when no fault is active. */
export const LATENCY_DISTRIBUTIONS = ['constant', 'uniform', 'exponential'] as const;

export interface NetworkSettings {
  /** Mean message latency, in ms. */
  readonly latency: number;
  /** Latency distribution: constant, uniform from 0 to twice the mean, or exponential. */
  readonly spread: (typeof LATENCY_DISTRIBUTIONS)[number];
  /** Probabilities: that a message is lost, arrives twice, or is held back so that later ones overtake it. */
  readonly loss: number;
  readonly duplicate: number;
  readonly reorder: number;
  /** Whether to deliver one message at a time, in virtual time (`lockstep.ts`). */
  readonly lockstep?: boolean | undefined;
}

export const PERFECT_NETWORK: NetworkSettings = {
  latency: 0,
  spread: 'constant',
  loss: 0,
  duplicate: 0,
  reorder: 0,
};
