/** Types shared by the entries of a plan's `nemesis`: timings, targets and links. */
import type { NodeId } from '../systems/contract.ts';
import type { CutMode, DiskFault, Losses } from './host.ts';
import type { Moment } from './moments/moment.ts';
import { LOSS_MODES } from './loss-modes.ts';

/** A duration in ms, sampled uniformly from [min, max] on each use. Fixed if `min` equals `max`. */
export interface Span {
  readonly min: number;
  readonly max: number;
}

/** When a fault is active. No fault of the entry starts or lasts past `until`. With `round`, the times count from the start of that round. */
export type Timing = Recurrence & { readonly until?: number; readonly round?: number };

type Recurrence =
  /** Starts at intervals of `every` and lasts `for`. The first start is at `after`, or else after one interval. */
  | {
      readonly kind: 'clock';
      readonly every: Span;
      readonly for: Span;
      readonly after: number | undefined;
    }
  /** The fault is active during the whole run. */
  | { readonly kind: 'always' }
  /** Starts `after` ms after a node reaches `mark` (`env.reached`). Afterwards the mark is ignored for `every`. */
  | {
      readonly kind: 'mark';
      readonly mark: string;
      readonly every: Span;
      readonly for: Span;
      readonly after?: number;
    }
  /**
   * Starts when a node reaches a *moment*, such as a particular file operation. Without `after`, the node waits there
   * until the fault is active.
   */
  | {
      readonly kind: 'moment';
      readonly moment: Moment;
      readonly every: Span;
      readonly for: Span;
      readonly after?: number;
    };

/** Partition shapes. `grudge.ts` computes the links that each shape cuts. */
export const PARTITION_SHAPES = [
  'one',
  'random-halves',
  'majority-minority',
  'majorities-ring',
  'bridge',
  'minority-third',
  'isolate-leader',
  'clients',
  'link',
  'partial',
] as const;
export type PartitionShape = (typeof PARTITION_SHAPES)[number];

/** Direction of the cut traffic, relative to the isolated side: `in` is inbound traffic. */
export const DIRECTIONS = ['both', 'in', 'out'] as const;
export type Direction = (typeof DIRECTIONS)[number];

/** The values of `CutMode`, for parsers. */
export const CUT_MODES = ['stall', 'reset', 'discard', 'forget'] as const satisfies readonly CutMode[];

/** Named targets. `trigger` is the node that reached the fault's mark or moment. */
export const NAMED_TARGETS = [
  'one',
  'minority',
  'majority',
  'all',
  'leader',
  'followers',
  'random',
  'trigger',
] as const;
export type NamedTarget = (typeof NAMED_TARGETS)[number];
/** Minimum cluster size for a target to match any node. */
export const MIN_NODES_BY_TARGET: { readonly [target: string]: number } = { minority: 3, followers: 2 };
/** The nodes a fault hits, chosen anew at each start. `role` selects one member of the host's group of that name, or else one node that reports this role. */
export type Target = NamedTarget | { readonly node: NodeId } | { readonly role: string };

/** Which links a delay or a packet fault shapes: all, only those between nodes, or only those between clients and nodes. */
export const LINK_SETS = ['all', 'nodes', 'clients'] as const;
export type LinkSet = (typeof LINK_SETS)[number];

/** How clocks are wrong: ahead or behind, too fast or too slow, or jumping back and forth. */
export const CLOCK_MODES = ['bump', 'drift', 'strobe'] as const;
export type ClockMode = (typeof CLOCK_MODES)[number];

export const DATA_LOSS_KINDS = Object.keys(LOSS_MODES) as readonly Losses[];

/** The kinds of `DiskFault`, for parsers. */
export const DISK_FAULT_KINDS = [
  'slow',
  'fail',
  'full',
  'broken',
] as const satisfies readonly DiskFault['kind'][];
