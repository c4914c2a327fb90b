/**
 * The log of a run's file operations, from which every state after a crash or a power loss follows. See README.md.
 * Names and paths have one character for each byte. Contents are in a separate buffer, at the offsets called `data`.
 */
import type { Range } from '../pages.ts';

/** The index of a file, folder or symbolic link in `OperationLog.nodes`. */
export type NodeId = number;
export const ROOT_NODE: NodeId = 0;

export interface Extent {
  readonly offset: number;
  readonly length: number;
  readonly data: number;
}

export interface NodeAttributes {
  readonly mode: number;
  readonly user: number;
  readonly group: number;
  /** In seconds since 1970. Absent if it is the time of the last write. */
  readonly modified?: number | undefined;
}

/** A file, folder or symbolic link as it was before the run, or when the run created it. */
export interface LoggedNode extends NodeAttributes {
  readonly kind: 'file' | 'folder' | 'link';
  readonly size: number;
  /** Each starts at a page. */
  readonly extents: readonly Extent[];
  readonly target?: string | undefined;
  /** The number of operations before the run first had access to the contents that the file had before it. */
  readonly readAt?: number | undefined;
  /** Set for a new file such as `data.gz`, if the run has read a file called `data`, or the other way round. */
  readonly isNamedAfterSource?: boolean | undefined;
}

export interface Name {
  readonly folder: NodeId;
  readonly name: string;
}

export type Change = { readonly node: NodeId } & (
  | { readonly kind: 'link' | 'unlink'; readonly at: Name }
  | {
      readonly kind: 'rename';
      readonly at: Name;
      readonly to: Name;
      readonly replaced?: NodeId | undefined;
      readonly isExchange?: boolean | undefined;
    }
  /** Stores to mappings are found by comparison, so the order of a `first` one and the `further` ones is unknown. */
  | ({ readonly kind: 'write'; readonly store?: 'first' | 'further' | undefined } & Extent)
  | { readonly kind: 'resize'; readonly size: number }
  | { readonly kind: 'hole'; readonly range: Range }
  | { readonly kind: 'attributes'; readonly attributes: NodeAttributes }
);

/** It is logged when it ends. */
export interface Sync {
  readonly kind: 'sync';
  /** Absent for a sync of everything. */
  readonly node?: NodeId | undefined;
  /** The length of the log when it began. What other threads did later is not synced. */
  readonly covers: number;
  readonly range?: Range | undefined;
  /** Set for `fdatasync` and its like, which do not wait for the time of modification. */
  readonly isDataOnly?: boolean | undefined;
}

export type Effect =
  | Change
  | Sync
  /** A write to standard output. */
  | { readonly kind: 'print'; readonly node?: undefined; readonly data: number; readonly length: number }
  /** A call that an injected error kept from having any effect. */
  | { readonly kind: 'refusal'; readonly node?: NodeId | undefined };

export interface Call {
  /** The name of the system call. */
  readonly call: string;
  readonly path: string;
  readonly toPath?: string | undefined;
  /** The step of the run, and its virtual time in ms. */
  readonly step: number;
  readonly time: number;
  /** Numbers the calls that a disk error can hit. */
  readonly attempt?: number | undefined;
  /** What an injected error did to the call. */
  readonly error?: 'EIO' | 'ENOSPC' | 'short' | undefined;
}

export type Operation = Effect & Call;

export interface OperationLog {
  readonly nodes: readonly LoggedNode[];
  /** The names that existed before the run, as far as it concerned them. */
  readonly names: readonly (readonly [Name, NodeId])[];
  readonly operations: readonly Operation[];
  /** Set for the recent part of a longer log. It lists no names, and its first `committed` operations are committed. */
  readonly excerpt?: { readonly committed: number };
}

/** With `fail`, one call returns EIO. With `full`, the disk has only `freePages` left from that call on. */
export interface DiskError {
  readonly trouble: 'fail' | 'full';
  readonly attempt: number;
  readonly freePages?: number | undefined;
}

/** Selects the unsynced writes from operation `from` on: by default those to all pages of all files. */
export interface LostWrites {
  readonly from: number;
  readonly node?: NodeId | undefined;
  readonly firstPage?: number | undefined;
  readonly lastPage?: number | undefined;
}

/** Where a run stops, and what it loses. A crash has neither `cut` nor `lost`. */
export interface Stop {
  /** The number of operations that have taken place. */
  readonly moment: number;
  /** Set if the last of them is a write that ended before this page. */
  readonly endPage?: number | undefined;
  /** The changes to names and sizes from this operation on are undone. */
  readonly cut?: number | undefined;
  /** Set if those that btrfs has synced are kept all the same. */
  readonly isByFolder?: boolean | undefined;
  /** Set if a sync after a failed one saves the size without the data, which leaves zeros. Otherwise the file is short. */
  readonly keepsSizes?: boolean | undefined;
  readonly lost?: readonly LostWrites[] | undefined;
}

export const isChange = (operation: Operation): operation is Change & Call =>
  operation.kind !== 'sync' && operation.kind !== 'print' && operation.kind !== 'refusal';
