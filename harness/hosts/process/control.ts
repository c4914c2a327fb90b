/** IPC messages between the host and a node's process. */
import type { DiskCounters, DiskTrouble, Skew } from '../../../nemesis/host.ts';
import type { NodeId, NodeStatus, OptionValues } from '../../../systems/contract.ts';
import type { Address } from '../../../systems/program.ts';
import type { Watch } from '../mark-waiters.ts';

/** Configuration passed to a node's process as one JSON argument. */
export interface NodeConfig {
  readonly id: NodeId;
  readonly nodes: readonly NodeId[];
  /** A name in `systems/index.ts`, or the absolute path of a module that exports `system`. */
  readonly system: string;
  readonly bugs: readonly string[];
  readonly options: OptionValues;
  readonly seed: number;
  /** Number of earlier starts of this node. Each incarnation gets a different random stream. */
  readonly incarnation: number;
  /** `<directory>/<id>` of the host's options. */
  readonly directory: string;
  /** The loopback address to listen at. */
  readonly host: string;
}

/** Active clock and disk faults of a node; null means no fault. */
export interface NodeConditions {
  /** `since` is the machine time (`machine-clock.ts`) at which the clock error equalled `offset`. */
  readonly skew: (Skew & { readonly since: number }) | null;
  readonly trouble: DiskTrouble | null;
}

export type ToNode =
  | {
      readonly kind: 'start';
      readonly peers: { readonly [id: NodeId]: Address };
      readonly watches: readonly Watch[];
      readonly conditions: NodeConditions;
    }
  | { readonly kind: 'conditions'; readonly id: number; readonly conditions: NodeConditions }
  | { readonly kind: 'status'; readonly id: number }
  | { readonly kind: 'watch'; readonly watch: Watch }
  | { readonly kind: 'unwatch'; readonly watch: Watch };

export type FromNode =
  | { readonly kind: 'listening'; readonly address: Address }
  | { readonly kind: 'started' }
  | {
      readonly kind: 'status';
      readonly id: number;
      readonly status: NodeStatus;
      /** How often each mark was reached since this process started. */
      readonly marks: { readonly [mark: string]: number };
      /** How far the node's clock is ahead of the machine's, ms. */
      readonly clockError: number;
      readonly disk: DiskCounters;
    }
  /** Acknowledges new conditions. All failures caused by the previous ones have been delivered to the node. */
  | { readonly kind: 'conditioned'; readonly id: number }
  /** Sent as soon as a disk operation is delayed or fails, because the node may die before it is polled. */
  | { readonly kind: 'disk'; readonly disk: DiskCounters }
  | { readonly kind: 'reached'; readonly watches: readonly number[] }
  /** A connection without the run's secret was closed. */
  | { readonly kind: 'stranger' }
  | { readonly kind: 'halted'; readonly reason: string }
  | { readonly kind: 'failed'; readonly reason: string };

/** Exit codes of a node's process. */
export const EXIT = { abandoned: 0, failed: 1, halted: 3 } as const;
