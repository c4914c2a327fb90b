/**
 * The host interface that the nemesis uses. It is deliberately narrow and the same for all hosts (child processes,
 * simulation, namespaces), so each fault is written once. Methods that only some hosts support are optional.
 *
 * Promises resolve when the change has taken effect, and reject if the change fails.
 */
import type { Json, NodeId, ProgramStatus } from '../systems/contract.ts';
import type { FileTraces } from './moments/file-trace.ts';
import type { HeldNode, Moment } from './moments/moment.ts';
import type { Losses } from './loss-modes.ts';
import type { Operator } from './procedures/operator.ts';
import type { SendKind } from './moments/sends.ts';

/** An end of a link: a node, or `CLIENTS` for all clients of the harness together. */
export type Endpoint = NodeId;
export const CLIENTS: Endpoint = 'clients';

/** A directed link. */
export interface Link {
  readonly from: Endpoint;
  readonly to: Endpoint;
  /** Narrows the link to the connections to this port, whichever end listens there, and the datagrams to and from it. */
  readonly port?: number;
}

/**
 * How a link is broken.
 *  - `stall`: bytes are held and delivered on heal, as TCP's retransmission would; new connections hang.
 *  - `reset`: connections over it are reset, new ones refused by reset.
 *  - `discard`: whole messages vanish; only where the framing is known.
 *  - `forget`: as `stall`, but the connections that exist stay silent in both directions for ever, also after the heal.
 */
export type CutMode = 'stall' | 'reset' | 'discard' | 'forget';

/** Traffic shaping of a link that is not cut. Messages on one link stay in order unless `reorder` is set. */
export interface Shape {
  /** Added to every message, ms. */
  readonly delay: number;
  /** Additional delay in ms, uniform in [0, jitter). */
  readonly jitter: number;
  /**
   * Probabilities in [0, 1] that a message is lost, delivered twice, or held back so that later messages overtake it.
   * Client requests are never duplicated. Each defaults to 0 and applies only on hosts that carry whole messages.
   */
  readonly loss?: number;
  readonly duplicate?: number;
  readonly reorder?: number;
  /** Probability that a program's UDP datagram arrives after a further `LATE_DELAY_MS`, even if the shaping has ended. */
  readonly late?: number;
}

export const REORDER_DELAY_MS = { min: 10, max: 100 } as const;

/** Returns how long a reordered message is held back between real processes, in ms. `fraction` is drawn from [0, 1). */
export const reorderDelay = (fraction: number): number =>
  REORDER_DELAY_MS.min + fraction * (REORDER_DELAY_MS.max - REORDER_DELAY_MS.min);

/** The range of a late datagram's delay, in ms: longer than an election, so that it meets a later term. */
export const LATE_DELAY_MS = { min: 1000, max: 10_000 } as const;

/** Clock skew: the clock shows the true time plus `offset`, then advances `rate` ms per true ms. */
export interface Skew {
  /** In ms. Negative if the clock is behind. */
  readonly offset: number;
  /** 1 is the correct rate; 1.01 gains 10 ms per second. */
  readonly rate: number;
}

/**
 * A disk fault.
 *  - `slow`: every sync and replace takes `delay` ms longer.
 *  - `fail`: every sync and replace fails (EIO) and makes nothing durable.
 *  - `broken`: as `fail`, and a program's writes, creations, renames and removals fail too.
 *  - `full`: every sync of an append and every replace fails (ENOSPC); existing data stays readable.
 */
export type DiskFault =
  | { readonly kind: 'slow'; readonly delay: number }
  | { readonly kind: 'fail' }
  | { readonly kind: 'broken' }
  | { readonly kind: 'full' };

export type { Losses };

/** What a crash or a power loss undid on one node. */
export type DataLoss = {
  /** Which data could be lost. `nothing` means that only the processes were killed. */
  readonly loses: Losses | 'nothing';
  readonly bytes: number;
  /** The files that lost the most bytes, relative to the data folder. */
  readonly files: readonly { readonly file: string; readonly bytes: number }[];
  readonly moreFiles?: number;
  /** Undone changes of names, newest first, such as `rename a to b`. */
  readonly names: readonly string[];
  readonly moreNames?: number;
  /** The disk could not see `sync` and `syncfs` calls. */
  readonly missesSyncfs?: true;
};

/** Counters of a node's disk since the start of the run; they only grow, over restarts too. */
export interface DiskCounters {
  /** Number of requested syncs and replaces. `slowed` and `failed` count those that a `DiskFault` affected. */
  readonly syncs: number;
  readonly slowed: number;
  readonly failed: number;
}

/** Counters of one directed link since the start of the run; they only grow. */
export interface LinkCounters {
  /** Bytes that were delivered at the far end. */
  readonly delivered: number;
  /** Bytes that came in at the near end. */
  readonly offered: number;
  /** Messages affected by `loss`, `duplicate` or `reorder`. Absent on hosts that do not support those. */
  readonly mangled?: number;
}

export interface NemesisHost {
  readonly nodes: readonly NodeId[];
  /**
   * Maps the names of kinds, nodes and processes to their members. A process is `NODE.PROCESS`, which `pause`, `resume`,
   * `crash`, `shutdown`, `restart`, `state` and `status` accept in place of a node.
   */
  readonly groups?: ReadonlyMap<string, readonly string[]> | undefined;
  /** The nodes that imitate an outside API. Faults affect only their links. */
  readonly standIns?: readonly NodeId[] | undefined;
  /** Breaks these links in the way given, in one step; other links stay as they are. */
  cut(links: readonly Link[], mode: CutMode): Promise<void>;
  /** Set if `cut` itself verifies that the links are down, and rejects otherwise. Such a host has no `counters`. */
  readonly confirmsCuts?: true | undefined;
  /** Set if a node that is configured with its peer's own address reaches it past the links. */
  readonly mayBypassLinks?: true | undefined;
  /**
   * Returns when an active fault took effect on all of these nodes or links. Only for a host that needs time to confirm
   * a change, and so resolves it late.
   */
  onsetOf?(fault: string, parts: readonly (NodeId | Link)[]): PastPoint | undefined;
  /** Undoes `cut` for these links; one that is not cut stays as it is. */
  heal(links: readonly Link[]): Promise<void>;
  /** Shapes these links. `null` removes the shaping. */
  shape(links: readonly Link[], shape: Shape | null): Promise<void>;
  counters(links: readonly Link[]): Promise<readonly LinkCounters[]>;
  /** Stops a node's process; resolves when every thread of it has stopped. */
  pause(node: NodeId): Promise<void>;
  resume(node: NodeId): Promise<void>;
  /**
   * Kills a node and resolves when it is gone. Unsynced writes are lost, unless the host returns what was lost. With
   * `keepsWrites`, a host of programs loses none.
   */
  crash(node: NodeId, keepsWrites?: boolean): Promise<void> | Promise<DataLoss>;
  /** Kills a node if it runs, and undoes what its disk had not made durable. `seed` chooses what survives. A silent loss closes no connection to another node. */
  powerLoss?(node: NodeId, loses: Losses, seed: number, isSilent?: boolean): Promise<DataLoss>;
  /** Shuts a node down gracefully, or kills it on timeout. Resolves when the node has exited. No writes are lost. */
  shutdown?(node: NodeId): Promise<ShutdownResult>;
  /** Selects the release in the folder `to` for the node's next start. Returns the old and new versions. */
  upgrade?(node: NodeId, to: string): { readonly from: string; readonly to: string };
  /** Returns whether `upgrade` has selected this release for the node before. */
  hasRun?(node: NodeId, release: string): boolean;
  /** Gives a node that is down another address, to which its names then lead. Nothing answers at the old one. */
  move?(node: NodeId): Promise<AddressChange>;
  /** Makes the node's lookups of the other nodes' names fail, or work again. Survives restarts. */
  failLookups?(node: NodeId, areFailing: boolean): void;
  /** Returns how many lookups of the node have failed for that reason since the start of the run. */
  failedLookups?(node: NodeId): number;
  /** Restarts a node that is down or halted, using its existing data. Resolves when the node accepts connections. */
  restart(node: NodeId): Promise<void>;
  /** Returns the node's current state according to the operating system. */
  state(node: NodeId): NodeState;
  /** Requests a node's status. Resolves with undefined after `timeout` ms (default 500) without a response. */
  status(node: NodeId, timeout?: number): Promise<ProgramStatus | undefined>;
  /** Resolves with the next node to reach `mark`, or with undefined if `signal` aborts first. */
  reached(mark: string, signal: AbortSignal): Promise<NodeId | undefined>;
  /**
   * Resolves with the first node that reaches a *moment* (the point just before or after a given file operation, or the entry of a function), or
   * with undefined if `signal` aborts first. The node is suspended there until it is released. If the node is killed
   * while suspended before an operation, the operation does not happen. All other host methods except `shutdown` and
   * `act` must also work on a suspended node. The node's other threads may run for a short time before the promise
   * resolves, unless `isUrgent` is set.
   */
  holdAt?(moment: Moment, signal: AbortSignal, isUrgent?: boolean): Promise<HeldNode | undefined>;
  /** Returns the file operations of each node since all nodes became ready. Empty if the run does not trace them. */
  fileTraces?(): Promise<FileTraces>;
  /** Returns what the nodes have sent to each other since the first wait for a send. */
  sendKinds?(): readonly SendKind[] | undefined;
  /** Saves the stacks of the nodes' threads in the run's folder, if the host can. */
  dumpNodes?(): void;
  /** Skews a node's clock; `null` restores the true time immediately. Survives restarts. Timers are not affected. */
  skew?(node: NodeId, skew: Skew | null): Promise<void>;
  /** Resolves with how many ms a node's clock is ahead of the true time, or undefined if the node does not respond. */
  clockError?(node: NodeId): Promise<number | undefined>;
  /**
   * Applies a disk fault, which survives restarts. With `null`, ends the fault and resolves once the node has received
   * all earlier failures, so a node that halts on a failure has halted by then.
   */
  trouble?(node: NodeId, diskFault: DiskFault | null): Promise<void>;
  diskCounters?(node: NodeId): Promise<DiskCounters>;
  /**
   * Flips one bit of a node's durable data. `relativePosition`, in [0, 1), is the position in all of the node's files,
   * concatenated in name order. The node must be down or halted, and sees the change when it next reads the file.
   * Resolves with the file and offset, or with undefined if the disk is empty.
   */
  flip?(
    node: NodeId,
    relativePosition: number,
    options?: DamageOptions,
  ): Promise<{ readonly file: string; readonly offset: number } | undefined>;
  /** Until the change has ended, an orderly exit of the node leaves it `down`. */
  beginMemberChange?(node: NodeId): MemberChange;
  /** Present on hosts that start programs. */
  readonly operator?: Operator | undefined;
  /** Runs a system action and resolves with its response. Rejects with `NothingToDo` if the action does not apply. */
  act?(node: NodeId, action: string, values?: ActionValues): Promise<Json>;
}

export type AddressChange = { readonly from: string; readonly to: string };

/** Values for the placeholders of an action. */
export type ActionValues = { readonly [name: string]: Json };

/** The steps that replace one member. Each can be repeated after it has rejected, unless with `NothingToDo`. */
export interface MemberChange {
  readonly remove: () => Promise<void>;
  /** Empties the data folder of the node, which must be down. */
  readonly wipe: () => Promise<void>;
  readonly add: () => Promise<void>;
  /** Starts the node if it is down, and resolves when it is a ready member. */
  readonly join: () => Promise<void>;
  /** Unless the node has rejoined, stops it for the rest of the run. */
  readonly end: (hasRejoined: boolean) => Promise<void>;
}

/** Narrows a `flip` to the files that match a pattern, or cuts the file off at the position instead. */
export interface DamageOptions {
  readonly file?: string | undefined;
  readonly truncate?: boolean | undefined;
}

/** A past point of the run. */
export interface PastPoint {
  /** The index of the first op that was recorded after that point, and the history's time in ns. */
  readonly position: { readonly index: number; readonly time: number };
  /** How long ago, in ms. */
  readonly ageMs: number;
}

/** An action was skipped through no fault of the system: the desired state already holds, or there is no leader. */
export class NothingToDo extends Error {}

/** Result of a graceful shutdown. */
export interface ShutdownResult {
  /** Description, such as `it exited with code 0`. */
  readonly how: string;
  /** Whether the node was killed because it did not exit in time. */
  readonly isKilled: boolean;
}

/** `halted`: the node called `env.halt`. `exited`: the node ended by itself in any other way. */
export type NodeState = 'up' | 'paused' | 'down' | 'halted' | 'exited';
