/** What a host of programs offers to procedures, beyond faults and actions. */
import type { NodeId } from '../../systems/contract.ts';

export interface Operator {
  /** Until the returned function is called, an orderly exit of the node's server is a stop, and no crash. */
  beginStep(node: NodeId, command: string): () => void;
  /** A stopped server stays down, also when all faults are healed. */
  isStopped(node: NodeId): boolean;
  /** Only notes the wish. `Holds` then stops or starts the server. */
  setStopped(node: NodeId, isStopped: boolean): void;
  addressOf(node: NodeId): string;
  runScript(script: Script, tools: ScriptTools): Promise<ScriptEnd>;
}

export interface Script {
  readonly path: string;
  readonly args: readonly string[];
  /** The pattern of a command that starts a node's server. */
  readonly starts?: string | undefined;
}

/** The end of a script, or of one of its programs. */
export interface ScriptEnd {
  readonly code: number;
  readonly lastWords: string;
}

export interface ScriptStep {
  /** Such as `switchover.sh:7`, and `pg_ctl promote`. */
  readonly line: string;
  readonly label: string;
  /** Undefined if the command names none. */
  readonly node: NodeId | undefined;
  readonly command: string;
}

export interface ScriptTools {
  /** Aborts when the run of the script is over. */
  readonly signal: AbortSignal;
  readonly step: (step: ScriptStep, work: () => Promise<ScriptEnd>) => Promise<ScriptEnd>;
  readonly setRunning: (node: NodeId, isRunning: boolean) => Promise<void>;
  /** Resolves with false if the link is still cut after `timeout` ms. `from` may be `CLIENTS`. */
  readonly awaitLink: (from: NodeId, to: NodeId, timeout: number) => Promise<boolean>;
  readonly print: (line: string) => void;
  /** Ends the script for something that it cannot do here, which `|| true` must not hide. */
  readonly fail: (predicate: string, line: string) => void;
}
