/** Starts and signals the processes of a node on its machine. */
import { HELPER_TAG } from './agent-script.ts';
import type { NodeProcesses } from '../nodes/node-processes.ts';
import type { Agent } from './agent.ts';

/** Matches every tag below `HELPER_TAG` that a node's process can have. */
const ANY_PROCESS = '[0-8][0-9][0-9]';

/** The state that the handles of one node share. */
interface SharedNodeState {
  readonly tags: Set<string>;
  readonly paused: Set<string>;
  /** Resolves when every process that was started has its tag, so that a signal cannot miss one. */
  whenStarted: Promise<unknown>;
}

export class RemoteProcesses implements NodeProcesses {
  readonly #agent: Agent;
  readonly #sharedState: SharedNodeState;
  /** Undefined in the handle for all processes of the node. */
  readonly #tag: string | undefined;

  constructor(agent: Agent, part?: { readonly tag: string; readonly sharedState: SharedNodeState }) {
    this.#agent = agent;
    this.#tag = part?.tag;
    this.#sharedState = part?.sharedState ?? {
      tags: new Set(['000']),
      paused: new Set(),
      whenStarted: Promise.resolve(),
    };
  }

  /** Returns a handle for one more process of the node, and its descendants. */
  addProcess(): RemoteProcesses {
    const tag = String(this.#sharedState.tags.size).padStart(HELPER_TAG.length, '0');
    this.#sharedState.tags.add(tag);
    return new RemoteProcesses(this.#agent, { tag, sharedState: this.#sharedState });
  }

  /** Runs a script that becomes the main process. Both promises reject if the connection is lost. */
  start(script: string): { readonly pid: Promise<number>; readonly status: Promise<number> } {
    const tag = this.#tag ?? '000';
    this.#sharedState.paused.delete(tag);
    let onPid: (pid: number) => void;
    const announced = new Promise<number>((resolve) => (onPid = resolve));
    const status = this.#agent.start(tag, script, (pid) => onPid(pid));
    const pid = Promise.race([announced, status.then(() => Number.NaN)]);
    this.#sharedState.whenStarted = Promise.allSettled([this.#sharedState.whenStarted, pid]);
    return { pid, status };
  }

  /** The processes have no IDs on the harness's machine. */
  list(): readonly number[] {
    return [];
  }

  async count(): Promise<number> {
    return Number(await this.#agent.requestOutput(`members '${this.#processPattern}' | wc -l`));
  }

  isPaused(): boolean {
    return this.#sharedState.paused.has(this.#tag ?? '000');
  }

  async stop(): Promise<void> {
    await this.#sendSignal('STOP', '^TtZX');
    for (const tag of this.#tags) this.#sharedState.paused.add(tag);
  }

  async resume(): Promise<void> {
    await this.#sendSignal('CONT', 'T');
    for (const tag of this.#tags) this.#sharedState.paused.delete(tag);
  }

  /** Also resolves if the connection is lost, because the machine then kills the processes itself. */
  async kill(): Promise<void> {
    await this.#sendSignal('KILL', '^ZX').catch((error: unknown) => {
      if (this.#agent.isConnected) throw error;
    });
  }

  get #tags(): Iterable<string> {
    return this.#tag === undefined ? this.#sharedState.tags : [this.#tag];
  }

  get #processPattern(): string {
    return this.#agent.run + (this.#tag ?? ANY_PROCESS);
  }

  async #sendSignal(name: string, pendingStates: string): Promise<void> {
    await this.#sharedState.whenStarted;
    await this.#agent.requestOutput(`signal ${name} '${this.#processPattern}' '${pendingStates}'`);
  }
}
