/** What the harness, the tracer and the driver exchange. The driver is the traced process that runs the experiment. */
import type { Branch } from '../../nemesis/branching.ts';
import type {
  DamageOptions,
  CutMode,
  DataLoss,
  DiskCounters,
  DiskFault,
  Link,
  LinkCounters,
  Losses,
  Shape,
  Skew,
} from '../../nemesis/host.ts';
import type { FileTrace } from '../../nemesis/moments/file-trace.ts';
import type { FileOperation, Moment } from '../../nemesis/moments/moment.ts';
import type { MountPoint } from '../../platform/sandbox/container/container-files.ts';
import type { ViewOptions } from './files/protocol.ts';
import type { Activity } from './settings/activity.ts';
import type { CoverageOptions } from './settings/coverage.ts';
import type { HoldOptions, HoldSummary } from './holds/hold.ts';
import type { SettleScope } from '../../platform/disk/command-writes.ts';
import type { FlippedBit } from '../../platform/disk/flip.ts';
import type { Isolation } from '../../platform/sandbox/isolation.ts';
import type { SetupResult } from '../../platform/sandbox/setup-command.ts';
import type { BreakpointTrialResult, ToolOptions } from './settings/tools.ts';
import type { SendKind } from '../../nemesis/moments/sends.ts';
import type { RequestLogContents } from '../../nemesis/moments/requests.ts';

/** The default wall clock at the start of a run, in seconds since 1970: 2030-01-01T00:00:00Z. */
export const EPOCH = 1_893_456_000;
/** The environment variable that assigns a process to a node. The tracer reads it when the process calls `exec`. */
export const NODE_VARIABLE = 'FAULTLINE_NODE';
/** The driver writes a request to this descriptor, which does not exist, and then reads the answer's length and the answer. */
export const CONTROL_FD = 1_000_000;
/** A request that is written to this descriptor instead takes no step. */
export const QUIET_CONTROL_FD = CONTROL_FD + 1;
/** The signal that tells the driver to call `takeMoments`. */
export const MOMENT_SIGNAL = 'SIGUSR2';

/** Holds the clock and other files that the tracer makes every process open. */
export const TRACER_FOLDER = '/tmp/.faultline';
/** In that folder: the arguments with which `ipcrm` removes the System V IPC objects of the run. */
export const IPC_FILE = 'ipc';

/** The most processors that programs can be told of: a set of them fits in 64 bits. */
export const MAX_CPUS = 64;

export const SUMMARY_FILE = 'lockstep.json';
/** What a command reported through an Antithesis SDK. Absent if it reported nothing. */
export const ASSERTIONS_FILE = 'assertions.jsonl';
/** A file of this name that a command writes in `TRACER_FOLDER` is saved in the run's folder. */
export const TEST_REPORT_FILE = 'test-report';
export const STEPS_FILE = 'lockstep.steps';
export const CALLS_FILE = 'lockstep.calls';
/** Holds the output of a command. */
export const OUTPUT_FILE = 'output.log';
/** How much of the start of that output is kept, and how much of its end. */
export const KEPT_OUTPUT_BYTES = 8 * 1024 ** 2;

/** The default for how long a thread may run without a system call, in seconds of CPU time. */
export const DEFAULT_SPIN_LIMIT_SECONDS = 10;

/** The tracer's descriptors for the driver's IPC channel, and for requests and replies, each a line of JSON. */
export const CHANNEL_FD = 4;
export const REQUEST_FD = 5;

/** A folder that programs see at a second path. */
export interface FolderAlias {
  readonly path: string;
  readonly shownAs: string;
}

/** What the tracer's process is started with. */
export interface TracerStart {
  readonly alias?: FolderAlias | undefined;
  readonly isolation: Isolation;
  /** Whether commands see the machine's own `/tmp`, shared memory and home path, and wait for its locks in real time. */
  readonly usesRealFiles?: boolean | undefined;
  /** Where the tracer may create a folder of its own if it cannot mount. The folder is removed even if the harness is killed. */
  readonly scratch: string;
}

export interface TracerRequest {
  /** After `start driver`, each `trace` uses that driver for as long as the replies say that it exists. */
  readonly action: 'trace' | 'start driver';
  readonly options: TracerOptions;
  /** When the harness made the request, in ms since 1970. A new tracer reads it much later than a running one. */
  readonly startedAt: number;
  /** The real processor that the run uses. */
  readonly cpu: number;
  /** Whether to write `CALLS_FILE`. */
  readonly logsCalls: boolean;
}

export interface TracerReply {
  /** Absent after `start driver`. */
  readonly summary: TracerSummary | undefined;
  /** Whether the sandbox is as it was before the run, so that the tracer can serve another request. */
  readonly isReusable: boolean;
  readonly hasDriver: boolean;
}

export interface TracerOptions {
  readonly argv: readonly string[];
  readonly seed: number;
  readonly branches?: readonly Branch[] | undefined;
  /** Whether `argv` is the driver. */
  readonly isDriver: boolean;
  /** The folder that receives the summary and the step log. */
  readonly folder: string;
  /** Paths that must stay visible. */
  readonly visiblePaths: readonly string[];
  /** Without this, programs work on the machine's own files. */
  readonly view?: ViewOptions | undefined;
  /** The wall clock at the start of the run, in seconds since 1970. Defaults to `EPOCH`. */
  readonly startTime?: number | undefined;
  /** The real time at which the ages of files are measured, in seconds since 1970. Defaults to the start of the run. */
  readonly referenceTime?: number | undefined;
  /** The number of processors that programs see. Defaults to one that the seed picks. */
  readonly cpus?: number | undefined;
  /** Without this, no thread is held. */
  readonly holds?: HoldOptions | undefined;
  /** Without this, no coverage is recorded. */
  readonly coverage?: CoverageOptions | undefined;
  readonly tools?: ToolOptions | undefined;
  /** The limit of virtual time, in ms. Defaults to none. */
  readonly timeout?: number;
  /** The run ends as `unsupported` after about this much CPU time, in ms. */
  readonly cpuLimit?: number | undefined;
  /** Whether the summary gets `activity`. */
  readonly measuresActivity?: boolean | undefined;
  /** How long a thread may run without a system call, in seconds of CPU time. */
  readonly spinLimit: number;
}

export type TracerEnd =
  | { readonly kind: 'exited'; readonly code: number }
  | { readonly kind: 'killed'; readonly signal: string }
  /** Every thread waits, and no timer is pending. */
  | { readonly kind: 'deadlock'; readonly reason: string }
  | { readonly kind: 'timeout' }
  /** A program did something that the tracer cannot repeat, such as a thread that `isSpinning`, or the run `isCut` at its `cpuLimit`. */
  | {
      readonly kind: 'unsupported';
      readonly reason: string;
      readonly isCut?: true;
      readonly isSpinning?: true;
    };

/** The contents of `SUMMARY_FILE`. */
export interface TracerSummary {
  readonly end: TracerEnd;
  readonly steps: number;
  /** Covers the order and time of all steps, and all bytes written. */
  readonly hash: string;
  /** The number of processors that programs saw. */
  readonly cpus?: number;
  readonly holds?: HoldSummary | undefined;
  readonly activity?: Activity | undefined;
  readonly breakpointTrial?: BreakpointTrialResult | undefined;
  /** The store or the run's folder, if a call of the command failed because it was full. */
  readonly fullFolder?: string | undefined;
  /** A sentence for each stack, line or coverage that could not be read. */
  readonly missingDetails?: readonly string[] | undefined;
  readonly architecture: string;
  /** Absent if the clock started at `EPOCH`. */
  readonly startTime?: number | undefined;
  readonly virtualMs: number;
  /** CPU time of the tracer and all programs. */
  readonly cpuMs: number;
  /** The names of the groups of processes that the step log refers to. */
  readonly groups: readonly string[];
  /** A 16-bit checksum of each environment variable, which shows the changed ones without storing a secret. */
  readonly environment: Readonly<Record<string, number>>;
}

export interface NetworkLayout {
  /** Nodes and clients by IPv4 address. */
  readonly endpoints: Readonly<Record<string, string>>;
  /** The source address of the harness's own requests, which no fault affects. */
  readonly harness: string;
}

/** A connection from another node to a port on which `node` listens only on its loopback device. */
export interface LoopbackRefusal {
  readonly from: string;
  readonly node: string;
  readonly port: number;
}

export interface DiskSettings {
  readonly logsNames: boolean;
  /** In ms. */
  readonly syncLatency: number;
}

/** The driver's requests. They take effect at once, because nothing else runs meanwhile. */
export interface TracerControl {
  /** Ends the run without ending the driver, if the tracer can keep it for another run. Returns false otherwise. */
  endRun(): boolean;
  /** Takes a dump of the nodes' processes, if the run takes dumps. */
  dumpNodes(): void;
  /** Returns the number of steps so far. */
  steps(): number;
  /** Runs a command that sets up the sandbox, in the driver's namespaces. */
  runSetup(argv: readonly string[], input: string): SetupResult;
  /** Gives each node its address and host name. */
  setNetwork(layout: NetworkLayout): void;
  /** Nothing answers at the node's old address afterwards. */
  setAddress(node: string, address: string): void;
  /** See `world/network/loopback-servers.ts` for these three. */
  openLoopbacks(nodes: readonly string[]): void;
  placeOfServer(node: string, port: number): 'address' | 'loopback' | null;
  loopbackRefusals(): readonly LoopbackRefusal[];
  /** Sets `Group.isDependency`. */
  markDependency(node: string): void;
  /** Starts the log of the requests between nodes, or returns what it has so far. */
  logRequests(): RequestLogContents;
  processesOf(node: string): readonly number[];
  /** Returns the state letters of a process's threads. Reading them from `/proc` would stop the driver four times for each. */
  threadStates(pid: number): readonly string[];
  /** Notes the writes to the driver's open file `fd`, and changes the file `bell` when they should be read. */
  followOutput(fd: number, bell: string, patterns: readonly string[]): void;
  /** Covers a folder with an empty one. */
  mountEmpty(folder: string): void;
  /** Shows a file or folder at a second path. */
  bind(source: string, target: string): void;
  /** Covers the folder of shared memory with an empty one that only this node sees. */
  emptySharedMemory(node: string, folder: string): void;
  cut(links: readonly Link[], mode: CutMode): void;
  heal(links: readonly Link[]): void;
  shape(links: readonly Link[], shape: Shape | null): void;
  linkCounters(links: readonly Link[]): readonly LinkCounters[];
  skew(node: string, skew: Skew | null): void;
  /** Returns null if the node has no processes. */
  clockError(node: string): number | null;
  /** Mounts an in-memory copy over a folder. The copy is written back at the end of the run. */
  keepInMemory(folder: string): void;
  /** Copies a folder's contents with their owners. The copies count as created now. Traced, each file would cost nine stops. */
  copyFolder(from: string, to: string): void;
  /** Declares the mounts below the root of a container, in the order of mounting. */
  setMounts(root: string, mounts: readonly MountPoint[]): void;
  addDisk(node: string, folder: string, settings: DiskSettings): void;
  trouble(node: string, diskFault: DiskFault | null): void;
  diskCounters(node: string): DiskCounters;
  settle(node: string, scope: SettleScope): void;
  powerOff(node: string, loses: Losses, seed: number): DataLoss;
  /** A silent node answers no other node, and its connections to them stay open when its processes end. */
  setSilent(node: string, isSilent: boolean): void;
  /** Gives the node a new uptime, boot id and set of IPC keys. */
  restartMachine(node: string): void;
  powerOn(node: string): void;
  failWaitingSyncs(node: string): void;
  flip(node: string, relativePosition: number, options: DamageOptions): FlippedBit | null;
  /** With `isUrgent`, the driver is told at once, before the node's other threads have run. */
  watch(node: string, id: number, moment: Moment, isUrgent: boolean): void;
  /** Like `watch`, for a moment that stops one thread. `takeMoments` reports it without an operation. */
  watchThreads(node: string, id: number, moment: Moment, isUrgent: boolean): void;
  releaseThread(id: number): void;
  /** Returns null if one of the nodes has the function. */
  problemWithFunction(name: string, nodes: readonly string[]): string | null;
  /** Ends the watch `id` and releases the operation it holds. With null, releases all of the node's holds. */
  release(node: string, id: number | null): void;
  /** Returns the watches that have ended since the last call. */
  takeMoments(): readonly (readonly [id: number, operation: FileOperation | null])[];
  sendKinds(): readonly SendKind[] | null;
  fileTrace(node: string): FileTrace;
}

/** Part of the reason for an unsupported run in which a program failed because one of its calls was refused. */
export const REFUSED_CALL_MESSAGE = 'failed after the tracer refused the system call';
