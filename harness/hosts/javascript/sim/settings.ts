/** Behaviour of the simulated network and disks when no fault is active. Times are in ms. */
import type { Span } from '../../../../nemesis/entry.ts';
import { REORDER_DELAY_MS } from '../../../../nemesis/host.ts';

export interface NetworkSettings {
  /** One-way latency: mostly near the minimum, with a tail up to the maximum. */
  readonly latency: Span;
  /** Probabilities in [0, 1) that a message is lost, arrives twice, or is overtaken by later ones. */
  readonly loss: number;
  readonly duplicate: number;
  readonly reorder: number;
  /** How long a reordered message is held back. Defaults to a few latencies. */
  readonly reorderDelay?: Span | undefined;
}

export interface SimSettings extends NetworkSettings {
  /** Duration of an fsync: mostly near the minimum, with a tail up to the maximum. */
  readonly fsync: Span;
  readonly slowFileCalls?: boolean | undefined;
}

/** A healthy environment, similar to the process host on one machine but slightly slower. */
export const HEALTHY_SETTINGS: SimSettings = {
  latency: { min: 0.2, max: 3 },
  loss: 0,
  duplicate: 0,
  reorder: 0,
  fsync: { min: 0.2, max: 4 },
};

/** The longer delays that a search adds, unless the plan sets these fields. */
export const SEARCH_DELAYS = { reorderDelay: REORDER_DELAY_MS, slowFileCalls: true } as const;

/** Seeds of a simulation. Changing one does not affect the random streams of the others. */
export interface SimSeeds {
  readonly network: number;
  readonly disks: number;
  /** The nodes' own randomness. */
  readonly nodes: number;
}
