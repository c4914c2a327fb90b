/**
 * The node contract: the interfaces that a system implements, so that the same code can run as a child process, in a
 * simulation with virtual time, or in a unit test.
 *
 * A node is a deterministic state machine. The host calls one handler at a time and lets it run to completion. The node
 * does all I/O through its `Env`, and uses promises and global timers only if its system is `asynchronous`. Given the same
 * calls and the same results from `Env`, a node behaves identically. `defineSystem` (`define/`) is built on this contract.
 *
 * Clients use only their `ClientEnv`, also for clocks, timers and randomness.
 */
import type { Failure, Json } from '../history/op.ts';

export type { Json };
export type NodeId = string;

/**
 * A message between nodes and clients is JSON. An object may also carry binary data in a top-level `bytes` property,
 * which avoids encoding it as text. The sender must not modify the bytes after sending.
 */
export type Message = Json | WithBytes;
export interface WithBytes {
  readonly [key: string]: Json | Uint8Array;
  readonly bytes: Uint8Array;
}

/** Returns the message's binary data, or undefined if it has none. */
export function bytesOf(message: Message | undefined): Uint8Array | undefined {
  if (typeof message !== 'object' || message === null || !('bytes' in message)) return undefined;
  return message.bytes instanceof Uint8Array ? message.bytes : undefined;
}

/** Identifies a one-shot timer. */
export type TimerId = number;
/** Identifies a pending `sync` or `replace`. */
export type DiskToken = number;
/** Identifies a client request until the node replies. */
export type RequestId = number;

/**
 * A node's private files, with flat names. Operations on one file take effect in call order. Data is durable only once
 * a later `sync` or `replace` completes. A crash may lose any suffix of the unsynced data and may tear the last write.
 */
export interface Disk {
  /** Returns the current content, including unsynced writes, or undefined if the file does not exist. */
  read(file: string): Uint8Array | undefined;
  /**
   * Appends bytes, creating the file if needed. The host takes ownership of the array, so do not modify it afterwards.
   */
  append(file: string, bytes: Uint8Array): void;
  /** Starts making everything appended so far durable. The host calls `onDisk` on completion. */
  sync(file: string): DiskToken;
  /** Replaces the file's content atomically and durably. The host calls `onDisk` on completion. */
  replace(file: string, bytes: Uint8Array): DiskToken;
  /** Truncates the file to `size` bytes. The change becomes durable with the next `sync`. */
  truncate(file: string, size: number): void;
  remove(file: string): void;
  /** Returns the sorted names of all files. */
  list(): readonly string[];
}

/** The result of a `sync` or `replace`. If `error` is set, it is unknown which data is durable. */
export interface DiskCompletion {
  readonly token: DiskToken;
  readonly error?: string;
}

export interface Env {
  readonly id: NodeId;
  /** The sorted IDs of the other nodes at startup. */
  readonly peers: readonly NodeId[];
  /** Returns this node's clock in ms, possibly fractional. This is the only value that clock faults affect. */
  now(): number;
  /** Schedules one call of `onTimer(id)` after at least `delay` ms. */
  setTimer(delay: number): TimerId;
  cancelTimer(timer: TimerId): void;
  /**
   * Sends a message without acknowledgment. It may be delayed, duplicated, reordered or lost, but never corrupted. The
   * host drops messages if the queue for a slow peer is full.
   */
  send(to: NodeId, message: Message): void;
  /** Replies to a request from `onRequest`. Call at most once per request. */
  reply(request: RequestId, response: Message): void;
  /** Returns a seeded random number in [0, 1). `label` identifies the call in traces. */
  random(label: string): number;
  readonly disk: Disk;
  /** Writes an event with optional data to the node's log. */
  log(event: string, data?: { readonly [key: string]: Json }): void;
  /** True if the log is discarded, as in the seeds of a search, so that costly data can be omitted. */
  readonly discardsLog?: boolean;
  /** Whether a simulation still disturbs the nodes in the background. That ends with the load, before the final reads. */
  hasBackgroundFaults?(): boolean;
  /**
   * Reports that a notable state was reached, such as `voted`. Marks are counted for coverage and can trigger faults.
   */
  reached(mark: string): void;
  /**
   * Stops the node permanently after an unrecoverable error, such as corrupt data. The host records the reason, and
   * calls no more handlers once the current one returns.
   */
  halt(reason: string): void;
}

/** The status that any node can report, including an external program (see `program.ts`). */
export interface ProgramStatus {
  /** For example `leader`, `follower`, `candidate` or `primary`. */
  readonly role: string;
  /** The node that this node believes is the leader, or null if it knows of none. */
  readonly leader: NodeId | null;
  /** Term, epoch or view. */
  readonly term?: number;
  /** The last, last committed and last applied positions in the node's log. */
  readonly logEnd?: number;
  readonly commit?: number;
  readonly applied?: number;
  /** The term of the entry at `commit`, and a hash of that entry or of the log up to it. */
  readonly commitTerm?: number;
  readonly commitHash?: string;
  /** The last position that the node's snapshot covers, and the term of the entry at `logEnd`. */
  readonly snapshot?: number;
  readonly lastTerm?: number;
  /** The candidate for which the node voted in `term`. */
  readonly vote?: string;
  /** A hash of the state after the entry at `applied`. */
  readonly stateHash?: string;
  /** On a leader, by peer: the last position that the peer is known to have, and the next one to send to it. */
  readonly matchIndex?: { readonly [peer: string]: number };
  readonly nextIndex?: { readonly [peer: string]: number };
  /** The fields above whose numbers are rounded, with each wide integer as `{"#int": "…"}`. */
  readonly exact?: { readonly [field: string]: Json };
  /** The replica group that the status is about, in a system that has several. */
  readonly group?: string;
  /**
   * System-specific data for invariants. Status is sampled only a few times per second, so report facts that stay true,
   * such as the terms a node has led rather than whether it leads now.
   */
  readonly facts?: Json;
}

/** A node's status, used to target faults and shown in the dashboard and report. */
export interface NodeStatus extends ProgramStatus {
  readonly term: number;
  readonly logEnd: number;
  readonly commit: number;
  readonly applied: number;
  /** Further columns of the cluster view, such as `{ lease: 'n2' }`. Null hides a field, also one of the above. */
  readonly details?: { readonly [name: string]: string | number | boolean | null };
  /** The first position of each of the log's latest terms, in order. The cluster view draws the log from them. */
  readonly logTerms?: readonly (readonly [first: number, term: number])[];
  /** The commands of the log's last entries, up to `logEnd`, such as `put k1 a`. The cluster view lists them. */
  readonly logCommands?: readonly string[];
}

export interface Node {
  /** Called once before any other handler. Recover from `env.disk` and set timers here. */
  onStart(): void;
  onMessage(from: NodeId, message: Message): void;
  onTimer(timer: TimerId): void;
  /** Handles a client request. Call `env.reply(request, …)` immediately, later or never. */
  onRequest(request: RequestId, body: Message): void;
  onDisk(completion: DiskCompletion): void;
  /** Must not change the node. Only the cluster view needs `details`, `logTerms` and `logCommands`; it sets `isShown`. */
  status(isShown?: boolean): NodeStatus;
  /** For a system that lists no `operations`: returns those of this node, or undefined while it starts. */
  operations?(): readonly string[] | undefined;
  /** For a node that answers every request in the end: returns those that it has not answered yet. */
  openRequests?(): Iterable<OpenRequest>;
}

/** The function of a request, and the role and term in its node's first status after it arrived. */
export type OpenRequest = { readonly f: string } & Partial<Pick<NodeStatus, 'role' | 'term'>>;

/** One sample of a node's status, as recorded in the history. */
export interface NodeSample<Facts = Json> {
  readonly node: NodeId;
  /** When the sample was recorded: ns since the start of the run, and the index of its op. */
  readonly time: number;
  readonly index: number;
  /** The node's state according to the host, such as `up` or `paused`. */
  readonly state: string;
  /** For an external program: a number that changes whenever the node may have restarted. */
  readonly incarnation?: number;
  /** True if the node printed the status, instead of responding to a request. */
  readonly isPrinted?: boolean;
  /** True once a fault or an action may have changed the members of the cluster. */
  readonly isReconfigured?: boolean;
  /** True once a `rejoin` has hit the node, so that a restart may lose even durable state. */
  readonly mayBeWiped?: boolean;
  /** Undefined if the node did not respond. */
  readonly status: (Omit<ProgramStatus, 'facts'> & { readonly facts?: Facts }) | undefined;
}

/** Describes a violated invariant. */
export interface Broken {
  /** A one-line description, such as `n2 and n4 both led term 7`. */
  readonly what: string;
  readonly nodes: readonly NodeId[];
  /** The data that shows the violation. */
  readonly evidence: Json;
}

/**
 * A property that a correct system never violates, checked during one run. Nodes are sampled at different times, so
 * compare only facts that stay true, such as who led a term or what was committed at a position.
 *
 * Keep state in the invariant object. Module-level variables are shared with other runs.
 */
export interface Invariant<Facts = Json> {
  /** A short identifier, such as `one-leader-a-term`. */
  readonly name: string;
  /** A one-line description of the property. */
  readonly about: string;
  /** Called with each sample in order, until it returns a violation. */
  observe(sample: NodeSample<Facts>): Broken | undefined;
  /**
   * The number of comparisons made between different nodes. If this is 0, the invariant was never tested and its
   * verdict is `unknown`.
   */
  readonly compared?: number;
}

/** The outcome of one request, from the client's point of view. */
export type Answer =
  | { readonly kind: 'reply'; readonly body: Message }
  /** The request definitely never left the client. */
  | { readonly kind: 'not-sent' }
  /** The request may have arrived and may still take effect. */
  | { readonly kind: 'no-answer'; readonly why: 'timeout' | 'closed' };

export interface ClientEnv {
  /** The sorted IDs of the nodes that the client can contact. */
  readonly nodes: readonly NodeId[];
  /** The node that this client should always use, if the host assigns one. */
  readonly home?: NodeId;
  /** Ends the run because this client cannot work at all. Only available to clients of programs. */
  abort?(error: Error): void;
  /** Returns the harness's monotonic clock in ms. */
  now(): number;
  /** Calls `fire` once after `delay` ms. Returns a function that cancels the timer. */
  after(delay: number, fire: () => void): () => void;
  /** Returns a seeded random number in [0, 1). */
  random(label: string): number;
  /**
   * Sends a request to one node. The request is delivered at most once, so a rejection is definite. `done` is called
   * exactly once, asynchronously, within `timeout` ms.
   */
  request(node: NodeId, body: Message, timeout: number, done: (answer: Answer) => void): void;
  /** Returns the address at which a client reaches a node's port. Available only for external programs. */
  reach?(
    node: NodeId,
    port: number,
  ): { readonly host: string; readonly port: number; readonly localAddress?: string };
}

/** An operation for a client to perform. Its `f`, `key` and `value` are recorded in the history's `invoke` op. */
export interface Invocation {
  readonly f: string;
  readonly key?: string;
  readonly value?: Json;
  /**
   * The type of the object: `kv`, `set`, `counter`, `bank`, `queue`, `lock`, `lists`, `registers`, … It tells `add` on a
   * set from `add` on a counter. Only clients of programs get this field; the history does not record it.
   */
  readonly object?: string;
  /** The node to contact, if the client must not choose one: see `SystemTraits.delivery` and `readsOwnCopies`. */
  readonly node?: NodeId;
  /** Set if the plan did not ask for `node`. A client that finds the primary itself then sends no write there. */
  readonly isNodeOptional?: true;
  /** A UUID that stays the same when the operation is sent again. The history does not record it. */
  readonly requestId?: string;
  /** Marks a final read, made after all faults are healed. This flag is not recorded in the history. */
  readonly final?: true;
  /** Asks a read for the own copy of `node`. Only a client that supports the operation `local` gets this flag. */
  readonly local?: true;
  /** Set if a custom model checks the operation. The result is then passed on as it is, whatever the function's name. */
  readonly keepsResult?: true;
}

/** The outcome of an operation. Use `fail` only if it definitely had no effect, and `info` if there is any doubt. */
export interface Completion {
  readonly type: 'ok' | 'fail' | 'info';
  readonly value?: Json;
  readonly node?: NodeId;
  readonly error?: string;
  /** What is known about a `fail` or `info`. Without it, checks have only the words of `error`. */
  readonly failure?: Failure;
  /** The start of the server's answer, if it says more than `value` and `error`. An explanation quotes it. */
  readonly serverText?: string;
  /** What the client sent for this operation. A run stores the trace beside the history. */
  readonly trace?: Trace;
}

export interface Trace {
  /** The statements that configured the connection. */
  readonly session: readonly string[];
  readonly statements: SentStatement[];
}

/** Times are those of `ClientEnv.now`. An answer has the returned `rows`, the `count` of changed rows, or an `error`. */
export interface SentStatement {
  readonly text: string;
  readonly sent: number;
  readonly answered?: number;
  readonly rows?: readonly (readonly Json[])[];
  readonly count?: number;
  readonly error?: string;
  /** The position of the transaction's step to which the statement belongs. */
  readonly step?: number;
  /** True if the number of rows that this statement changed decided whether the step's next statement was sent. */
  readonly changes?: true;
  /** The transaction continued after this statement's error. */
  readonly recovers?: true;
  /** The transaction is committed if this statement succeeds. */
  readonly commits?: true;
}

/** A logical client that performs one operation at a time. After an `info` outcome it is closed and not reused. */
export interface Client {
  /** Must call `done` exactly once, within about `timeout` ms. */
  invoke(invocation: Invocation, timeout: number, done: (completion: Completion) => void): void;
  /**
   * Returns the age of the pending request in ms. Needed only if the client applies `timeout` to each request of an
   * operation separately.
   */
  waited?(): number;
  close(): void;
}

/** Declares an option that a plan can set under `system.options`. */
export type OptionSpec = {
  readonly about: string;
  /** If true, `shrink` keeps the plan's value. It always keeps options of kind `text`. */
  readonly fixed?: boolean;
  /** For a program: values that change none of its guarantees. `explore` picks among them if the plan has the default. */
  readonly alternatives?: readonly OptionValue[];
} & (
  | { readonly kind: 'duration'; readonly default: number; readonly min: number; readonly max: number } // in ms
  | { readonly kind: 'count'; readonly default: number; readonly min: number; readonly max: number }
  | { readonly kind: 'flag'; readonly default: boolean }
  | { readonly kind: 'choice'; readonly default: string; readonly values: readonly string[] }
  | { readonly kind: 'text'; readonly default: string }
);
export type OptionValue = number | boolean | string;
export type OptionValues = { readonly [name: string]: OptionValue };

/** The configuration passed to nodes and clients when they are created. */
export interface SystemConfig {
  /** The enabled seeded bugs. */
  readonly bugs: readonly string[];
  /** The value of every option, with defaults applied. */
  readonly options: OptionValues;
  /** The name or path of the workload. To tell a set from a counter, use `Invocation.object`. */
  readonly workload?: string;
  /** Set if the plan sends each operation to a random node. */
  readonly route?: 'any';
}

/** An administrative action that a plan can run with the `do` fault, such as adding a member. */
export interface NodeAction {
  readonly about: string;
  /** Sends requests to nodes like a client does. Must call `done` exactly once. */
  run(env: ClientEnv, node: NodeId, done: (actionEnd: ActionEnd) => void): void;
}
export type ActionEnd =
  /** The action succeeded. */
  | { readonly answer: Json }
  /** The action was unnecessary or no node could perform it. This is not a failure of the system. */
  | { readonly idle: string }
  | { readonly error: string };

/** The parts of a plan on which the effect of an option can depend. */
export interface RunShape {
  readonly options: OptionValues;
  readonly nodes: number;
  /** The client operations that the workload invokes. */
  readonly operations: readonly string[];
  /** Operation timeout in ms. */
  readonly opTimeout: number;
}

/** The options of a run, and the times in ms within which the system must answer once all faults are healed. */
export interface RunTiming extends Pick<RunShape, 'options' | 'opTimeout'> {
  readonly settle: number;
}

/** A value of an option with which a system promises less than the workloads check by default. */
export interface WeakMode {
  readonly option: string;
  readonly value: OptionValue;
  /** The default checks of each workload that has others in this mode. If none fits, the usual ones apply, with a warning. */
  readonly checks?: { readonly [workload: string]: readonly string[] };
  /** The default isolation level. */
  readonly isolation?: string;
}

/** Something that a user has handed over in a form or a place in which it has no effect. */
export type Unused = {
  readonly part: string;
  readonly reason: string;
  readonly remedy: string;
  /** Set if it was used in another form. */ readonly isUsed?: true;
};

/** The properties shared by all systems, including external programs. */
export interface SystemTraits {
  readonly name: string;
  readonly about: string;
  /** The values of `NodeStatus.role`, which faults can target. */
  readonly roles: readonly string[];
  /** The role that `target: leader` selects. */
  readonly leaderRole: string;
  readonly nodes: { readonly default: number; readonly min: number; readonly max: number };
  /**
   * Returns how many nodes may be faulty at once while the others serve, or undefined for a minority of each kind. `kinds` has the
   * number of nodes of each kind, if the run has kinds.
   */
  tolerates?(run: {
    readonly kinds: { readonly [kind: string]: number };
    readonly options: OptionValues;
  }): number | undefined;
  /** The operations that the client supports, such as `get` and `put`. */
  readonly operations: readonly string[];
  /** For operations that the client supports only on some object types: operation → those types. */
  readonly objects?: { readonly [operation: string]: readonly string[] };
  /** Returns the options that would have no effect in this run: option → reason. Such a plan is rejected. */
  ineffectiveOptions?(run: RunShape): { readonly [option: string]: string | false };
  /** Returns why the nodes with this role can serve no operation. A plan that sends one there with `to` is rejected. */
  whyUnserving?(role: string, options: OptionValues): string | false;
  /**
   * Returns which option may keep even a correct system from answering in time, and what to change. A run whose final
   * operations fail is then `unknown` instead of stuck.
   */
  timingProblem?(run: RunTiming): string | undefined;
  /** The weakest first. */
  readonly weakModes?: readonly WeakMode[];
  /** A one-line description of each seeded bug, by name. */
  readonly bugs: { readonly [name: string]: string };
  readonly options: { readonly [name: string]: OptionSpec };
  /** A description of each mark that nodes report with `env.reached`. Undeclared marks are counted too. */
  readonly marks?: { readonly [name: string]: string };
  /** Factories for the system's invariants. The `invariants` check creates new instances for every run. */
  readonly invariants?: readonly (() => Invariant)[];
  /**
   * Asynchronous setup that the host awaits once per process, before creating any node or client. `load` imports a user
   * module by path. Reject with a readable error message on failure.
   */
  prepare?(config: SystemConfig, load: (path: string) => PromiseLike<unknown>): PromiseLike<void>;
  createClient(env: ClientEnv, config: SystemConfig): Client;
  /** If true, the final reads are made on every node, because each has its own copy of the state. */
  readonly readsEachNode?: boolean;
  /** If true, the client sends an invocation to its `node`, so that a plan can ask for `replicas` or `everywhere`. */
  readonly readsOwnCopies?: boolean;
  /** If true, a search aims faults at the requests on the nodes' own connections. The host finds this out. */
  readonly usesSockets?: boolean;
  /** If true, the nodes know each other by address, so a search does not suggest moving them. */
  readonly storesAddresses?: boolean;
  /** If true, a search adds power losses, and aims faults at file operations. The host finds this out. */
  readonly usesFiles?: boolean;
  /** Whether the status has a `term` and a `commit`, which every follower of a leader must reach. The host finds this out. */
  readonly reportsProgress?: boolean;
  /** Set if the status has a `term`, but none of its roles is known to lead. The host finds this out. */
  readonly lacksLeaderRole?: boolean;
  /** The host finds this out. */
  readonly unused?: readonly Unused[];
  /** Set if the author has named `leaderRole`, which may otherwise be just the first role. */
  readonly namesLeaderRole?: boolean;
  /**
   * The fields of `workload` that the client supports. For `route`, it must send an invocation to its `node`. For `resend`,
   * it must also pass on the `requestId`. `to` is for a client that finds its nodes itself, unless an invocation has a `node`.
   */
  readonly delivery?: readonly ('route' | 'resend' | 'to')[];
}

/**
 * A system whose nodes implement this contract, as exported by its `index.ts`. For nodes that are an external program,
 * see `ProgramSystem` in `program.ts`.
 */
export interface System extends SystemTraits {
  createNode(env: Env, config: SystemConfig): Node;
  /** If true, handlers may be `async` and use global timers, and their continuations may call `env`. */
  readonly asynchronous?: boolean;
  /** Packages that all simulated nodes share, with their dependencies, instead of evaluating them at every start. */
  readonly shared?: readonly string[];
  /** Turns off the rules of consensus: all of them, or those with the value `false`. */
  readonly consensus?: false | { readonly [rule: string]: boolean };
  readonly actions?: { readonly [name: string]: NodeAction };
}
