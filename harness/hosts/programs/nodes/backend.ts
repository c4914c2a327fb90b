/** Backend interface for running programs. The backend is the only difference between the hosts that run them. */
import type { OutputBatches } from '../../../../platform/os/output-log.ts';
import type { NemesisHost, Skew } from '../../../../nemesis/host.ts';
import type { Moment } from '../../../../nemesis/moments/moment.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Address, Executable, ProgramNode } from '../../../../systems/program.ts';
import type { ContainerSupport } from '../containers/containers.ts';
import type { Disk, DiskOptions } from '../fuse/disk.ts';
import type { Loopbacks } from './loopback.ts';
import type { NodeMachine } from './machine.ts';
import type { NodeProcesses } from './node-processes.ts';
import type { Release, ReleaseChoice } from './release.ts';
import type { SendKind } from '../../../../nemesis/moments/sends.ts';
import type { RequestLogContents } from '../../../../nemesis/moments/requests.ts';

export interface NodeClock {
  /** Sets the skew; null restores the true time. */
  set(skew: Skew | null): Promise<void>;
  /** Returns how many ms the clock is ahead, or undefined if the node has no processes. */
  error(): Promise<number | undefined>;
  stop(): void;
}

/** The public members of the FUSE disk, which a backend may implement in another way. */
export interface NodeDisk extends Pick<Disk, Exclude<keyof Disk, 'watch'>> {
  /** See `NemesisHost.holdAt` for `isUrgent`. */
  watch(moment: Moment, isUrgent?: boolean): MomentWatch;
}

export type MomentWatch = ReturnType<Disk['watch']>;

/** Stops threads where they enter a function or use a connection. */
export interface NodeFunctionWatcher {
  /** `reached` resolves only if a thread reaches the moment, and then with null. */
  watch(node: NodeId, moment: Moment, isUrgent?: boolean): MomentWatch;
  /** Returns why the function cannot be watched on any of the running nodes, or undefined if it can. */
  problemWith(name: string, nodes: readonly NodeId[]): string | undefined;
  sendKinds(): readonly SendKind[] | null;
}

/** The state of a node's machine that lasts until the machine loses power. */
export interface NodeBoot {
  /** Returns the arguments to put before each of the node's commands. `root` is the root folder of its container. */
  wrapper(root: string | undefined): readonly string[];
  /** Call before a power loss. Until `restart`, no other node hears from the machine. */
  silence(): Promise<void>;
  /** Call after a power loss, while the node is down. */
  restart(): Promise<void>;
}

/** Execution environment of one node's processes. */
export interface NodeSandbox {
  readonly processes: NodeProcesses;
  /** Returns a handle for some of the node's processes. Defaults to signalling the processes that `find` lists. */
  processSubset?(find: () => readonly number[]): NodeProcesses;
  /** Defaults to the harness's machine. */
  readonly machine?: NodeMachine;
  /** Returns the handles for one named process and its descendants. Replaces `processSubset` on another machine. */
  namedProcess?(name: string): Pick<NodeSandbox, 'processes' | 'machine'>;
  /** Replaces the default, which patches the clock functions of the node's processes (`clock/clock.ts`). */
  readonly clock?: NodeClock;
  /** Arguments to put before a command to run it in this environment. */
  readonly commandPrefix: readonly string[];
  readonly env: { readonly [name: string]: string };
  /** Lets the output file `name`, which is open as `fd`, be read in batches. A line that matches a pattern ends a batch. */
  batchOutput?(name: string, fd: number, patterns: readonly string[]): OutputBatches;
  /** Call with the PID of the node's main process as soon as it is spawned. */
  onSpawned(pid: number): void;
}

export interface Backend extends Pick<
  NemesisHost,
  'cut' | 'heal' | 'shape' | 'counters' | 'mayBypassLinks' | 'move'
> {
  /** Defined after `setUp` if the run has faults that change the nodes' names. */
  readonly nameServer?: Required<Pick<NemesisHost, 'failLookups' | 'failedLookups'>> | undefined;
  /** True if starting a process takes no time on the nodes' clocks. */
  readonly startsAtOnce?: boolean;
  /** Sets up the backend. Call first. Rejects if the machine does not support the backend. */
  setUp(): Promise<void>;
  /** Resolves with the reason if the backend loses control of a node, after which the run cannot continue. */
  readonly whenControlLost?: Promise<string>;
  /** Finds the executables on a node's machine. By default, they are those of the harness's machine. */
  releaseOf?(node: NodeId, needs: readonly Executable[], choice: ReleaseChoice): Promise<Release>;
  /** Resolves with a path to `folder` that is short enough for Unix socket names. */
  shortPathTo(folder: string, node: NodeId): Promise<string>;
  /** Copies the contents of a data folder with their owners, faster than this process could. */
  copyFolder?(from: string, to: string): void;
  /** Returns a path to `folder` that is the same in every run, so that the run folder's path is no input of a program. */
  linkTo?(folder: string, name: string): string;
  /** Mounts a disk that supports fault injection over `folder`. */
  disk(folder: string, options: DiskOptions, node: NodeId): Promise<NodeDisk>;
  /** Defined if a power loss can restart the node's machine. Called for nodes that have a disk. */
  boot?(node: NodeId): Promise<NodeBoot>;
  sandboxOf(node: NodeId): NodeSandbox;
  readonly functions?: NodeFunctionWatcher | undefined;
  /** Defined if each node has a loopback device of its own, which clients can reach. */
  readonly loopbacks?: Loopbacks;
  /** Defined if the host can save the stacks of the nodes' threads. */
  dumpNodes?(): void;
  /** Starts the log of the requests between nodes, or returns what it has so far. Only `lockstep` has one. */
  logRequests?(): RequestLogContents;
  /** Keeps the node's code out of holds and coverage, on a host that has them. */
  markDependency?(node: NodeId): void;
  /** Returns how many steps the nodes have run. Defined only in lockstep. */
  steps?(): number;
  /** Defined if nodes can run from images. Call after `setUp`. */
  containerSupport?(): ContainerSupport;
  /** Returns the addresses that a node is given for itself and for its peers. */
  addresses(node: NodeId): Pick<ProgramNode, 'at' | 'address' | 'addressOf'>;
  /** Returns the address of a node's port. The harness's own requests bypass the cuts that affect clients. */
  addressFor(node: NodeId, port: number, caller: 'clients' | 'harness'): Address;
  /** Tears down the backend. Call after all programs have ended. */
  tearDown(): Promise<void>;
}
