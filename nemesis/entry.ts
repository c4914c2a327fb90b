/** What entries of a plan's `nemesis` are made of, and several faults have in common: times, targets, links. */
import type { NodeId } from '../systems/contract.ts';
import type { CutMode, DiskTrouble, Losses } from './host.ts';

/** A length of time, ms: drawn uniformly from [min, max] each time it is needed; fixed when they are equal. */
export interface Span {
  readonly min: number;
  readonly max: number;
}

/** When a fault is on. */
export type Timing =
  /** Every `every` from start to start, for `for` each. First at `after`, or one interval into the run. */
  | {
      readonly kind: 'clock';
      readonly every: Span;
      readonly for: Span;
      readonly after: number | undefined;
    }
  /** During the whole run. */
  | { readonly kind: 'always' }
  /** Starts `after` ms after a node reaches `mark` (`env.reached`). Afterwards the mark is ignored for `every`. */
  | {
      readonly kind: 'mark';
      readonly mark: string;
      readonly every: Span;
      readonly for: Span;
      readonly after?: number;
    };

/** Which links a partition cuts; `grudge.ts` draws each of them. */
export const SHAPES = [
  'one',
  'random-halves',
  'majority-minority',
  'majorities-ring',
  'bridge',
  'minority-third',
  'isolate-leader',
  'clients',
  'link',
] as const;
export type PartitionShape = (typeof SHAPES)[number];

/** Which way traffic is cut, seen from the isolated side: `in` is what would reach it. */
export const DIRECTIONS = ['both', 'in', 'out'] as const;
export type Direction = (typeof DIRECTIONS)[number];

/** `CutMode`, as a list for a parser to choose from. */
export const MODES = ['stall', 'reset', 'discard'] as const satisfies readonly CutMode[];

/** The targets that have a name; `trigger` is the node that reached the mark of a `mark` timing. */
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
/** With fewer nodes there is none to hit. */
export const NODES_FOR_TARGET: { readonly [target: string]: number } = { minority: 3, followers: 2 };
/** Which nodes a fault hits, drawn anew at each start; `role`: one node that says it has this role. */
export type Target = NamedTarget | { readonly node: NodeId } | { readonly role: string };

/** Which links a delay or a packet fault shapes: all, only those between nodes, or only those between clients and nodes. */
export const LINK_SETS = ['all', 'nodes', 'clients'] as const;
export type LinkSet = (typeof LINK_SETS)[number];

/** How clocks are wrong: ahead or behind, too fast or too slow, or jumping back and forth. */
export const CLOCK_MODES = ['bump', 'drift', 'strobe'] as const;
export type ClockMode = (typeof CLOCK_MODES)[number];

export const LOSSES = ['unsynced', 'torn', 'names', 'pages', 'folders'] as const satisfies readonly Losses[];

/** `DiskTrouble`'s kinds, as a list for a parser to choose from. */
export const TROUBLES = ['slow', 'fail', 'full'] as const satisfies readonly DiskTrouble['kind'][];
