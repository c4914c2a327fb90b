/**
 * A host runs a system's nodes and carries the messages of nodes and clients. The runner uses hosts only through this
 * interface.
 */
import type { Command } from '../../systems/program.ts';
import type { Caveat } from '../../checkers/caveats.ts';
import type { Ending } from '../../checkers/run/crashes/ending.ts';
import type { ProcessEnd } from './process-end.ts';
import type { Branching } from '../../nemesis/branching.ts';
import type {
  ClientEnv,
  Json,
  NodeId,
  NodeSample,
  OpenRequest,
  OptionValues,
  ProgramStatus,
} from '../../systems/contract.ts';
import type { ProgramVersion } from '../../systems/program.ts';
import type { NemesisHost, NodeState, PastPoint } from '../../nemesis/host.ts';
import type { RequestLogContents } from '../../nemesis/moments/requests.ts';

/** `forming` lasts from the start of a program's nodes until they are ready, and `preparing` while `prepare` runs. */
export const STARTUP_PHASES = ['forming', 'preparing'] as const;
export type StartupPhase = (typeof STARTUP_PHASES)[number];

/** What keeps a node's process from the user's files and servers. */
export interface Confinement {
  /** The words to put before its command. */
  readonly wrapper?: readonly string[] | undefined;
  /** Its environment, in place of the harness's. */
  readonly env: Readonly<Record<string, string>>;
}

export interface HostOptions {
  /** Name of the system in `systems/index.ts`; or the path (`/…`, `./…`) or `file:` URL of a module that exports `system`. */
  readonly system: string;
  readonly bugs: readonly string[];
  readonly options: OptionValues;
  readonly nodes: readonly NodeId[];
  /** Each node gets `<directory>/<id>/` for its data (`data/`) and its log (`node.log`). */
  readonly directory: string;
  /** For a host that starts its nodes from the harness's process. */
  readonly confinement?: Confinement | undefined;
  /** Seed from which the nodes' random streams are derived. */
  readonly seed: number;
  readonly branching?: Branching | undefined;
  /** Called when a node ends by itself. */
  readonly onEvent: (event: HostEvent) => void;
  /**
   * Called instead if the node will be started again when the nodes that it needs are back. `onRestarted` follows then.
   * `isByPolicy` is true if the node's `restart` asks for that.
   */
  readonly onWaiting?: (node: NodeId, end: ProcessEnd, isByPolicy: boolean) => void;
  readonly onRestarted?: (node: NodeId) => void;
  /** Called when a step of a procedure has stopped a server. `onRestarted` follows if one starts it again. */
  readonly onStopped?: (node: NodeId) => void;
  /** Called before a start replaces one of the program's `files` that has changed since the previous start. */
  readonly onOverwrite?: (file: string) => void;
  /** Called with what the verdict should say about the host, at the latest while it stops. */
  readonly onCaveat?: (caveat: Caveat) => void;
  /** Called with the versions of the external programs that the nodes run, and again if a fault changes them. */
  readonly onPrograms?: (programs: readonly ProgramVersion[]) => void;
  /** Called with something that the user should know about the run. */
  readonly onNotice?: (text: string) => void;
  /** Marks to watch from startup. `onMark` is called once for each, with the first node to reach it. */
  readonly marks?: readonly string[];
  readonly onMark?: (mark: string, node: NodeId) => void;
  /** Called with each status that a node prints, and how many ms ago if it is reported late. */
  readonly onStatus?: ((node: NodeId, status: HostStatus, age?: number) => void) | undefined;
  /** Called after closing a connection from outside this run to `node` or to one of its links. */
  readonly onForeignConnection?: (node: NodeId) => void;
  /**
   * Called with the prefix of the run's keys before anything is written. Only for a system that was already running.
   */
  readonly onAttached?: (prefix: string) => void;
  /** Returns the current position in the history. */
  readonly position?: () => PastPoint['position'];
  /** Called if the host loses control of a node, such as its connection to the node's machine. The run must end. */
  readonly onLost?: (reason: string) => void;
  /** Called with a mistake of the plan that shows only after the start. The run must end with it. */
  readonly onSetupError?: (error: Error) => void;
  /** Fires when the run is interrupted; the host then stops waiting for nodes to become ready. */
  readonly signal?: AbortSignal;
  /** Runs `work`, a phase of the start of a program, and may inject faults meanwhile. */
  readonly runStartupPhase?:
    | ((phase: StartupPhase, host: NemesisHost, work: () => Promise<void>) => Promise<void>)
    | undefined;
  /** Returns the time in ms since the start of the run. */
  readonly now?: () => number;
  /** Called for a node's first protocol error of each kind. */
  readonly onProtocolError?: (node: NodeId, description: string) => void;
}

export interface HostEvent {
  readonly node: NodeId;
  readonly state: NodeState;
  /** Exit reason, from the node or the operating system. */
  readonly reason: string;
  /** Whether the node ended before a restart was complete. Undefined if the host does not know. */
  readonly isRestarting?: boolean;
  /** Set if the node's latest start has never passed its readiness check. */
  readonly isUnready?: true;
  /** Absent if the node has reported its own end, as that of a JavaScript system does. */
  readonly ending?: Ending;
  /** Set if the node was ready before a node that it needs went away. */
  readonly wasServing?: true;
}

/** Outcome of sending a message. `down` means that the receiver was down. */
export type DeliveryOutcome = 'ok' | 'cut' | 'lost' | 'down';

export interface ObservedMessage {
  readonly fate: DeliveryOutcome;
  /** Send time, and in `at` the time of delivery or loss. Both are `performance.now()` values. */
  readonly sent: number;
  readonly at: number;
  /** Process number in the history, if the message is from or to a client. */
  readonly process: number | undefined;
  /** The message as JSON, with `src`, `dest` and `body`. Clients are named `c0`, `c1` and so on. */
  readonly message: string;
}

export interface Host extends NemesisHost {
  /** Calls `onStatus` for the statuses that have been printed and not yet reported. */
  reportPrintedStatuses?(): void;
  /**
   * Returns the environment of a new logical client. `seed` seeds its randomness, `client` is its zero-based slot, and
   * `process` is its process number in the history.
   */
  clientEnv(seed: number, client?: number, process?: number): ClientEnv;
  /** Returns statistics of the traffic between nodes so far, on hosts that can distinguish messages. */
  traffic?(): Json;
  /** Returns the most recent messages of nodes and clients, on hosts that can only report them at the end. */
  messages?(): Promise<Iterable<ObservedMessage>>;
  /**
   * Makes the requests that clients send now arrive together, on a host where code takes no time. From the first call on, `setImmediate`
   * takes a few microseconds. Otherwise a handler that only waits for it would always end before the next request arrives.
   */
  alignRequests?(): void;
  /**
   * Makes each reading of a node's clock advance all clocks by up to `step` ms, on a host where code takes no time. A step of 0 ends that.
   * Returns how far the clocks are ahead, in ms. They then stand still until the timeline has caught up.
   */
  stepClocks?(step: number): number;
  /** Stops background loss, duplication, reordering and slowness, on hosts whose network has them. */
  stopBackgroundFaults?(): void;
  /** Returns how many steps the nodes have run, on a host that runs them in lockstep. */
  steps?(): number | undefined;
  /** Returns whether a node is down because it exited before a restart was complete. */
  hasExitedInRestart?(node: NodeId): boolean;
  /** Call once the faults and the load are over. Resolves when each node that its `restart` has started again has stayed up, or has ended. */
  awaitSteadyNodes?(): Promise<void>;
  /** Repeats the readiness check of a running node that was not ready after its last restart. Resolves with the reason if it fails again. */
  whyStillNotReady?(node: NodeId): Promise<string | undefined>;
  /** Evaluates a rule on the settled state of a program. Rejects if that is impossible. */
  offendingRows?(rule: string): Promise<readonly string[]>;
  /** See `Program.hasNoData`. */
  hasNoData?(rule: string): Promise<boolean>;
  /** Returns the requests that a running node has not answered yet, if the node can tell. */
  openRequests?(node: NodeId): Iterable<OpenRequest> | undefined;
  /** Starts the log of the requests between nodes, or returns what it has so far. Only `lockstep` has one. */
  logRequests?(): RequestLogContents | undefined;
  /** Call at the end of a run. Resolves with a node whose clients have reached a server that ran on localhost only for its setup. */
  findMovedServer?(): Promise<NodeId | undefined>;
  /** Returns how to run a line of the shell on a node of a program, or else beside the clients. */
  shellCommand?(line: string, node: NodeId | undefined): Command;
  /** Ends every node and everything else the host started; resolves when all of it is gone. Never rejects. */
  stop(): Promise<void>;
}

/** A status with what the host knows about its origin. */
export type HostStatus = ProgramStatus &
  Pick<NodeSample, 'incarnation' | 'isPrinted'> & {
    /** How many lines of output the node had printed, which places the status in its log. */
    readonly lines?: number;
  };
