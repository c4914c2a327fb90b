/**
 * A system that is an existing program, started as it is: etcd, Redis, a server of one's own. What it takes to
 * start it, to know when it serves, and to ask it who leads. Its clients are ours and speak its protocol.
 *
 * Unlike a node of `contract.ts` none of this is deterministic, and a description and its clients may use
 * `node:*`: they run in the harness, in real time.
 */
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

export interface Command {
  /** The program, and what it is given; no shell reads this. */
  readonly argv: readonly string[];
  /** Besides the harness's own environment. */
  readonly env?: { readonly [name: string]: string };
}

/** An executable that a program needs. */
export interface Executable {
  readonly name: string;
  /** Folders to look in before PATH, which may only have a wrapper of it. */
  readonly first?: readonly string[];
  /** Folders to look in after PATH. */
  readonly paths?: readonly string[];
  /** The Debian package that provides the executable, if known; named when the executable is missing. */
  readonly package?: string;
}

/** One node as its description sees it. */
export interface ProgramNode {
  readonly id: NodeId;
  /** All, itself included; n1 first. */
  readonly nodes: readonly NodeId[];
  /** `host:port` by which this node reaches that one. Use it for all that the program announces. */
  at(node: NodeId, port: number): string;
  /** Where it listens, an IPv4 address. */
  readonly address: string;
  /** The address by which it reaches another node, for programs that want no names. */
  addressOf(node: NodeId): string;
  /** The path of an executable of `needs`, for a command that starts it by way of another. */
  pathOf(executable: string): string;
  /** A folder of its own, kept over restarts. */
  readonly data: string;
  readonly options: OptionValues;
  /** It was started before, in this run. */
  readonly restarted: boolean;
}

/**
 * Where a node is reached: spread it into the options of `net.connect` or `http.request`. The harness asks for a
 * node's status from an address of its own, so that a cut between node and clients does not blind it.
 */
export interface Address {
  readonly host: string;
  readonly port: number;
  readonly localAddress?: string;
}

/** `ClientEnv` where nodes are programs: `reach` is there, `request` is not answered. */
export interface ProgramEnv extends ClientEnv {
  reach(node: NodeId, port: number): Address;
}

/** Runs a command to its end in a node's network, as its user, in its folder; rejects when it fails. Gives its output. */
export type RunOn = (node: NodeId, command: Command) => Promise<string>;

/** A step that a plan may take by name, with the fault `do`: promote a standby, add a member. */
export interface Action {
  readonly about: string;
  /** The answer is recorded. Rejects when it could not be done. */
  run(env: ProgramEnv, node: NodeId, runOn: RunOn): Promise<Json>;
}

export interface Program {
  readonly needs: readonly Executable[];
  /** `argv[0]` is a name of `needs`, or a path. */
  command(node: ProgramNode): Command;
  /** Written before each start; paths are taken from the node's folder. */
  files?(node: ProgramNode): { readonly [path: string]: string };
  /** Once a node, before its first start. */
  setup?(node: ProgramNode, run: (command: Command) => Promise<string>): Promise<void>;
  /** A node is set up and started only when those before it are ready: a standby copies its primary. */
  readonly inTurn?: boolean;
  /** Once, when all nodes run and before any need be ready: makes a cluster of them. */
  settle?(env: ProgramEnv, runOn: RunOn, options: OptionValues): Promise<void>;
  /** Asked until it is true, at the start of all nodes. A rejection counts as false. */
  ready(env: ProgramEnv, nodes: readonly NodeId[], runOn: RunOn): Promise<boolean>;
  /** Whether a restarted node must pass `ready` on its own, in addition to answering `status`. */
  readonly isReadyAfterRestart?: boolean;
  /** What a line of its output says, besides, once it serves; a regular expression. */
  readonly says?: string;
  /** How long that may take at the start, ms; two minutes unless told. */
  readonly within?: number;
  /**
   * What a node says of itself; undefined, or a rejection, when it does not answer. One that was restarted is up
   * when it answers this; without it, when `ready` is true of it alone.
   */
  status?(env: ProgramEnv, node: NodeId, runOn: RunOn): Promise<ProgramStatus | undefined>;
  /** Mark → what a line of the program's output says when it is reached, a regular expression. */
  readonly shows?: { readonly [mark: string]: string };
  /** What asks it to end in good order; SIGTERM unless told. */
  readonly stop?: 'SIGTERM' | 'SIGINT' | 'SIGQUIT';
  /** It refuses to run as root: the user that it is run as then. */
  readonly user?: string;
  /**
   * At which it takes connections, of a program that tells others only what `at` and `addressOf` gave it: then it
   * also works behind proxies, on machines that refuse it a network of its own.
   */
  readonly ports?: readonly number[];
  readonly actions?: { readonly [name: string]: Action };
}

/** A system whose nodes are processes of a program. */
export interface ProgramSystem extends SystemTraits {
  readonly program: Program;
  /** `env` is a `ProgramEnv`; an implementation may ask for one. */
  createClient(env: ClientEnv, config: SystemConfig): Client;
}

export type AnySystem = System | ProgramSystem;

export function isProgram(system: SystemTraits): system is ProgramSystem {
  return 'program' in system;
}
