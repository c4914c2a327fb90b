/**
 * Describes a system that is an existing, unmodified program, such as etcd, Redis or your own server: how to start it,
 * detect that it is ready, and find its leader. Faultline's clients speak the program's protocol.
 *
 * Unlike the nodes of `contract.ts`, programs are not deterministic. A description and its clients run in the harness
 * in real time and may use `node:*` modules.
 */
import type { Container } from './container.ts';
import type {
  Client,
  ClientEnv,
  Json,
  NodeId,
  OptionValues,
  ProgramStatus,
  System,
  SystemConfig,
  SystemTraits,
} from './contract.ts';
import type { HttpRequest, HttpResponse } from './programs/kit/http-messages.ts';
import type { Transcript } from './programs/kit/transcript.ts';

export interface Command {
  /** Files to write into the node's directory first. */
  readonly files?: { readonly [path: string]: string };
  /** The executable and its arguments. They are not interpreted by a shell. */
  readonly argv: readonly string[];
  /** Environment variables added to those of the harness. */
  readonly env?: { readonly [name: string]: string };
  /** The working directory. Defaults to the node's data folder. */
  readonly cwd?: string;
  /** For a command that runs to completion: its timeout in ms. */
  readonly timeout?: number;
}

export type StopSignal = `SIG${string}`;

/** An executable that a program needs. */
export interface Executable {
  /** A name to look up, or a path. */
  readonly name: string;
  /** Other names of the same program, such as `valkey-server`, tried in order if `name` is not found. */
  readonly aliases?: readonly string[];
  /** True for a helper such as `rsync` that is not part of a release, so `system.bin` need not contain it. */
  readonly isTool?: boolean;
  /**
   * Arguments that make the program print its version, which the run records. `true` tries `--version` on an installed
   * binary and otherwise records a digest of the file. Defaults to `true` for the first executable.
   */
  readonly version?: readonly string[] | boolean;
  /** Directories to search before PATH, which may contain only a wrapper script. */
  readonly first?: readonly string[];
  /** For a tool: directories below `system.bin` to search first. */
  readonly inRelease?: readonly string[];
  /** Directories to search after PATH. */
  readonly paths?: readonly string[];
  /** The Debian package that provides the executable, if known; named when the executable is missing. */
  readonly package?: string;
}

/** An executable that a run used. */
export interface ProgramVersion {
  readonly name: string;
  readonly path: string;
  /** The version that the program reports, or else a digest of its file, such as `sha256:1f2e3d4c5b6a`. */
  readonly version: string;
}

export type NodesByKind = { readonly [kind: string]: readonly NodeId[] };

/** The information about one node that is passed to a program's description. */
export interface ProgramNode {
  readonly id: NodeId;
  /** All nodes including this one. */
  readonly nodes: readonly NodeId[];
  /** The node's kind, and the nodes of every kind, if the run has kinds. */
  readonly kind?: string | undefined;
  readonly kinds?: NodesByKind;
  /** Returns the `host:port` at which this node reaches `node`. Use it for every address that the program announces. */
  at(node: NodeId, port: number): string;
  /** The IPv4 address on which this node listens. */
  readonly address: string;
  /** Returns the address at which this node reaches `node`, for programs that do not accept host names. */
  addressOf(node: NodeId): string;
  /** Returns the path of an executable in `needs`, for a command that starts it indirectly. */
  pathOf(executable: string): string;
  /** The version of the release that the node runs, such as `3.4.23`. Undefined if the program reports none. */
  readonly version?: string | undefined;
  /** The node's data directory, which persists across restarts. */
  readonly data: string;
  /** Returns the data directory of any node. Absent if all have the same path. */
  readonly dataOf?: (node: NodeId) => string;
  readonly options: OptionValues;
  /** Whether the node has been started before in this run. */
  readonly restarted: boolean;
  /** Whether a `rejoin` fault has wiped the node, so that it must join a cluster that exists. */
  readonly wasWiped?: boolean;
  /** Returns 1 plus the number of times that a node was wiped to join again. */
  readonly lifeOf?: (node: NodeId) => number;
}

/**
 * A node's network address. Spread it into the options of `net.connect` or `http.request`. Status requests use a
 * separate local address, so that a partition between the node and its clients does not block them.
 */
export interface Address {
  readonly host: string;
  readonly port: number;
  readonly localAddress?: string;
  /** The HTTP header `Host`, if it is not `host` and `port`. A server that listens only on localhost gets `localhost:PORT`. */
  readonly authority?: string;
  /** The server's own address, if `host` is a proxy that accepts connections even while the server does not. */
  readonly serverHost?: string;
  /** The options of `tls.connect`, if the plan has `system.tls`. */
  readonly tls?: { readonly [option in 'ca' | 'cert' | 'key' | 'servername']?: string } & {
    /** The IP address that the certificate must list, if the plan names one. */
    readonly ip?: string;
    checkServerIdentity?(host: string, certificate: object): Error | undefined;
  };
  /** The plan's `system.login`, with the values of its environment variables. */
  readonly login?: Credentials;
}

export type Credentials = { readonly [field in 'user' | 'password' | 'token' | 'header']?: string };

/**
 * The `ClientEnv` for programs: `reach` is available, and `request` is not supported. For clients and `prepare`, `nodes`
 * has only the nodes that clients talk to.
 */
export interface ProgramEnv extends ClientEnv {
  reach(node: NodeId, port: number): Address;
  /**
   * For a system that is already running: the prefix of every key or table name that this run may use. The keys of
   * invocations already include it.
   */
  readonly prefix?: string;
  /** Shows the user a message at once, such as why `prepare` is still waiting. */
  notify?(text: string): void;
  /** Returns a node's other addresses and host names, which servers may use in redirections. */
  resolved?(node: NodeId): readonly string[];
  /** The nodes of each kind. Empty if the run has no kinds. */
  readonly kinds?: NodesByKind;
  /** Returns the nodes whose latest status has this role, or undefined if no operation goes to such a role. */
  nodesInRole?(role: string): readonly NodeId[] | undefined;
  /** Returns the information that the node's command was built from. */
  describe?(node: NodeId): ProgramNode;
  /** Only `status` gets it: sends an HTTP request on a connection to its node that may stay open. */
  readonly statusConnection?: {
    send(address: Address, message: HttpRequest, timeout: number): Promise<HttpResponse>;
  };
  /** Whether a node is down, or a fault is ending one of its processes. */
  isStopped?(node: NodeId): boolean;
  /** Returns the version of the release that a node runs now, if the program reports one. */
  versionOf?(node: NodeId): string | undefined;
}

/**
 * Runs a command in a node's network and directory, as the node's user. Resolves with the output, or rejects if the
 * command fails.
 */
export type RunOn = (node: NodeId, command: Command) => Promise<string>;

/** An action could not start through no fault of the system, for example because its node is recovering. */
export class ActionSkipped extends Error {
  override readonly name = 'ActionSkipped';
}

/** A named action that a plan can run with the `do` fault, such as promoting a standby or adding a member. */
export interface Action {
  readonly about: string;
  /** Whether it can add or remove a member, or change its role for good. By default that is guessed from its name. */
  readonly changesMembers?: boolean;
  /** A command on the node that does the same, for the steps of a bug report. */
  readonly command?: Command;
  /** Resolves with a result, which is recorded. Rejects if the action fails. `values` come from a procedure. */
  run(env: ProgramEnv, node: NodeId, runOn: RunOn, values?: { readonly [name: string]: Json }): Promise<Json>;
}

/** Declares that none of the actions changes the members. */
export function keepingMembers(actions: { readonly [name: string]: Action }): {
  readonly [name: string]: Action;
} {
  return Object.fromEntries(
    Object.entries(actions).map(([name, action]) => [name, { ...action, changesMembers: false }]),
  );
}

/** Runs the steps of a phase that have not succeeded yet, for one node. By default they go to `receiver`. */
export type MembershipSteps = (phase: 'remove' | 'add' | 'join', receiver: NodeId) => Promise<void>;

/** A status in a line of output, which may have only some fields. */
export type PrintedStatus = Partial<ReportedStatus>;

export interface ReportedStatus extends ProgramStatus {
  /** Set if the role was read from a number that may be a flag or the leader's ID. The host decides if it can be both. */
  readonly leaderNumber?: { readonly field: string; readonly value: string };
}

/** How to run the nodes of one kind. Define either `command` or `processes`. */
export interface NodeProgram {
  /** Returns the command that starts a node. `argv[0]` is a name in `needs`, or a path. */
  command?(node: ProgramNode): Command;
  /** The commands of a node with several processes, by name. `system.args` go to the first. */
  readonly processes?: { readonly [name: string]: (node: ProgramNode) => Command };
  /** Returns files to write before each start. Paths are relative to the node's directory. */
  files?(node: ProgramNode): { readonly [path: string]: string };
  /** Called once per node, before its first start. */
  setup?(node: ProgramNode, run: (command: Command) => Promise<string>): Promise<void>;
  /** Returns a command that runs once for the whole kind: on its first node, after `setup` and before any of its nodes starts. */
  migrate?(node: ProgramNode): Command;
  /** If true, each node is set up and started only after the previous ones are ready, so a standby can copy them. */
  readonly inTurn?: boolean;
  /** Runs after every start of a node, and is repeated until it resolves. Only then can the node be ready. */
  started?(env: ProgramEnv, node: NodeId, runOn: RunOn): Promise<void>;
  /** Polled at cluster startup until it returns true. A rejection counts as false. */
  ready?(env: ProgramEnv, nodes: readonly NodeId[], runOn: RunOn): Promise<boolean>;
  /** Whether a restarted node must pass `ready` on its own, in addition to answering `status`. */
  readonly isReadyAfterRestart?: boolean;
  /** Replaces `ready` after a restart. */
  readyAfterRestart?(env: ProgramEnv, node: NodeId, runOn: RunOn): Promise<boolean>;
  /** A regular expression that a line of the program's output must also match before the node counts as ready. */
  readonly says?: string;
  /** Set if `ready` is true as soon as the node runs. */
  readonly lacksReadyCheck?: boolean;
  /** Set for a command of the plan that runs in the node's empty data folder, although it may expect its project. */
  readonly lacksWorkingDirectory?: boolean;
  /** Set if, in addition, the plan's folder has a `.env`. */
  readonly missesEnvFile?: boolean;
  /** Set for a server that is not under test, to the name of its executable. Its code gets no holds and no coverage. */
  readonly dependency?: string;
  /** Startup timeout in ms. Defaults to two minutes. */
  readonly within?: number;
  /**
   * Returns a node's status. Returns undefined or rejects if the node does not respond. A restarted node counts as up
   * once it responds or, if `status` is not defined, once `ready` is true for that node alone.
   */
  status?(env: ProgramEnv, node: NodeId, runOn: RunOn): Promise<ProgramStatus | undefined>;
  /** Returns the status that a line of the node's output states, or undefined for any other line. */
  statusIn?(line: string, env: ProgramEnv, node: NodeId): PrintedStatus | undefined;
  /** The signal for a graceful shutdown. Defaults to SIGTERM. */
  readonly stop?: StopSignal;
  /**
   * When a supervisor starts a node again after it has exited, as in Compose: `no`, `always`, `unless-stopped`, `on-failure` or
   * `on-failure:N`. A supervised kind may need any other kind to start without naming it.
   */
  readonly restart?: string;
  /** The user to run as if the harness runs as root, for programs that refuse to run as root. */
  readonly user?: string;
  /** The container in which all commands of the node run. */
  readonly container?: Container;
  /** The command that prints the version of the release in `container`. */
  readonly versionCommand?: readonly string[];
}

/** A kind of node, such as a master or a storage server. Its nodes are named `KIND1`, `KIND2`, …. */
export interface Kind extends NodeProgram {
  readonly nodes: SystemTraits['nodes'];
  /** The kinds that must be ready, and the jobs that must be complete, before this kind starts. */
  readonly after?: readonly string[];
  /** The kinds and jobs that must have been started before this kind starts. */
  readonly afterStart?: readonly string[];
}

/** A command that runs once, in a container of its own, and must succeed before the first operation. */
export interface Job extends Pick<Kind, 'after' | 'afterStart'> {
  readonly container: Container;
  readonly command: Command;
}

export interface Program extends NodeProgram {
  readonly needs: readonly Executable[];
  /** If the program also has a `command` or `processes` of its own, the kinds apply only to plans with `system.kinds`. */
  readonly kinds?: { readonly [name: string]: Kind };
  readonly jobs?: { readonly [name: string]: Job };
  /** The kinds that clients talk to. Defaults to all. */
  readonly clientsTo?: readonly string[];
  /** Forms the cluster. Called once, when all nodes are running but not necessarily ready. */
  settle?(env: ProgramEnv, runOn: RunOn, options: OptionValues): Promise<void>;
  /** Called once when all nodes are ready, before the first client connects: creates a schema, for example. */
  prepare?(env: ProgramEnv, runOn: RunOn, options: OptionValues): Promise<void>;
  /** Called in place of `prepare` after a start from a copy: repeats the parts of it that only wait. */
  awaitPrepared?(env: ProgramEnv, runOn: RunOn): Promise<void>;
  /**
   * For a system that is already running: called when a run ends or is interrupted, after its clients have closed.
   * Removes what would affect the server's other users. Resolves with a message for each thing that may remain.
   */
  cleanUp?(env: ProgramEnv, options: OptionValues): Promise<readonly string[]>;
  /**
   * When a plan with `fromCopy` copies the data folders. Defaults to after `prepare`. Use `before-prepare` if `prepare`
   * also sets state in the harness, and `never` if the cluster cannot start again once all nodes have shut down.
   */
  readonly copied?: 'before-prepare' | 'never';
  /** The options that affect what is copied. Runs that differ only in other options share a copy. Defaults to all. */
  readonly copiedOptions?: readonly string[];
  /**
   * Returns the reason if, with these options, a thread of release `version` waits in a loop without system calls. Host
   * `lockstep` cannot run that, so `explore` runs such seeds in real time. `executable` is the name of the file that the
   * first of `needs` resolves to.
   */
  whySpins?(
    options: OptionValues,
    version: string | undefined,
    executable: string | undefined,
  ): string | undefined;
  /** Mark name → regular expression. The mark is reached when a line of the program's output matches. */
  readonly shows?: { readonly [mark: string]: string };
  /**
   * The ports on which the program listens. Set this only if the program announces no addresses other than those from
   * `at` and `addressOf`. It can then run behind proxies on machines that do not allow a separate network.
   */
  readonly ports?: readonly number[];
  /** Returns the variables that point the program's own tools to `nodes`, for a command line that the user has typed. */
  toolVariables?(nodes: readonly ProgramNode[], commandLine: string): { readonly [name: string]: string };
  readonly actions?: { readonly [name: string]: Action };
  /** Resolves with the rows that break a rule on the settled state. Rejects if the rule cannot be evaluated. */
  offendingRows?(rule: string, env: ProgramEnv, runOn: RunOn): Promise<readonly string[]>;
  /** Resolves with true if all the data that such a rule reads is known to be empty. */
  hasNoData?(rule: string, env: ProgramEnv, runOn: RunOn): Promise<boolean>;
  /** Called once for each `rejoin` fault, with the node that it replaces. */
  membership?(env: ProgramEnv, node: NodeId, runOn: RunOn): MembershipSteps;
  /** Returns the reason if release `to` is documented not to start on the data of release `from`. */
  cannotUpgrade?(from: string, to: string): string | undefined;
}

/** A system whose nodes are processes of a program. */
export interface ProgramSystem extends SystemTraits {
  readonly program: Program;
  /**
   * Set if one process may run the clients and hooks of several runs in turn. They must then keep state only through
   * `definePerRunState`, and take random values only from their `env`, as must their libraries. Applies only to built-in systems.
   */
  readonly isReusable?: boolean;
  /** Set if the client can use nodes that are already running (`system.at`). */
  readonly attach?: {
    /** The usual ports of the client's protocol, which the plan's `client.port` replaces. */
    readonly ports?: readonly number[];
    /**
     * The names of the options that configure the client. Other options have no effect on a system that is already
     * running.
     */
    readonly options: readonly string[];
    /** The operations that would affect data other than the run's own. */
    readonly unsafe?: readonly string[];
    /** The only hooks that are used for running nodes. Defaults to the program's `status`. */
    readonly hooks?: Pick<Program, 'ready' | 'status' | 'prepare' | 'cleanUp'>;
    /** Whether the client sends `system.login.token`. */
    readonly takesToken?: boolean;
  };
  /** Set by built-in systems, for the steps of a bug report. */
  readonly transcript?: Transcript<ProgramEnv>;
  /** `env` is always a `ProgramEnv`, so an implementation may declare that type. */
  createClient(env: ClientEnv, config: SystemConfig): Client;
}

export type AnySystem = System | ProgramSystem;

export function isProgram(system: SystemTraits): system is ProgramSystem {
  return 'program' in system;
}
