/** The lifecycle of one node across restarts. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeState } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';
import type { Command } from '../../../systems/program.ts';
import type { EndOfTurn } from '../os/end-of-turn.ts';
import type { Supervisor } from '../os/supervisor.ts';
import { readMessage, splitObjects, type Message } from './message.ts';
import { NodeProcess } from './node-process.ts';

export interface NodeOptions {
  readonly id: NodeId;
  readonly command: Command;
  /** The node's folder. The node runs in `data/` below it. */
  readonly directory: string;
  readonly supervisor: Supervisor;
  readonly turn: EndOfTurn;
  readonly now?: (() => number) | undefined;
  readonly onMessage: (message: Message, line: string) => void;
  /** Called for a line on stdout that is not a message. */
  readonly onMisfit: (line: string, why: string) => void;
  /** Called for each line on stderr. */
  readonly onOutput?: ((line: string) => void) | undefined;
  readonly onEnd: (reason: string) => void;
}

export class Node {
  readonly #options: NodeOptions;
  #process: NodeProcess | undefined;
  #state: NodeState = 'down';
  #incarnation = 0;

  constructor(options: NodeOptions) {
    this.#options = options;
  }

  get state(): NodeState {
    if (this.#process === undefined) return this.#state;
    const seen = this.#process.observe();
    if (seen === 'running') return 'up';
    return seen === 'stopped' ? 'paused' : seen === 'ended' ? 'exited' : this.#state;
  }

  get recentLines(): readonly string[] {
    return this.#process?.recentLines ?? [];
  }

  start(): void {
    const { id, command, directory, supervisor, turn, now, onOutput, onEnd } = this.#options;
    const cwd = join(directory, 'data');
    mkdirSync(cwd, { recursive: true });
    const started = new NodeProcess({
      node: id,
      incarnation: this.#incarnation++,
      command,
      cwd,
      logs: directory,
      supervisor,
      turn,
      now,
      onOutput,
      onLine: (line) => this.#receive(line),
      onEnd: (reason) => {
        if (this.#process !== started) return;
        this.#process = undefined;
        this.#state = reason === undefined ? 'down' : 'exited';
        if (reason !== undefined) onEnd(reason);
      },
    });
    this.#process = started;
    this.#state = 'up';
  }

  /** Writes a line to the node's stdin. Returns false if the node is down. */
  give(line: string): boolean {
    return this.#process?.give(line) ?? false;
  }

  async isAtRest(): Promise<boolean> {
    return (await this.#process?.isAtRest()) ?? true;
  }

  async pause(): Promise<void> {
    await this.#running('pause').pause();
    this.#state = 'paused';
  }

  async resume(): Promise<void> {
    await this.#running('resume').resume();
    this.#state = 'up';
  }

  /** Sends SIGKILL and resolves when the process is gone. */
  async kill(): Promise<void> {
    const victim = this.#process;
    victim?.kill();
    await victim?.gone;
  }

  /** Sends SIGKILL without waiting, for when the harness exits. */
  killNow(): void {
    this.#process?.kill();
  }

  #running(aim: string): NodeProcess {
    if (this.#process !== undefined) return this.#process;
    throw new Error(`${this.#options.id} is ${this.#state}: nothing to ${aim}`);
  }

  #receive(line: string): void {
    const text = line.trim();
    if (text === '') return;
    const message = readMessage(text);
    if (typeof message !== 'string') return this.#options.onMessage(message, text);
    const parts = splitObjects(text);
    if (parts.length > 1) return parts.forEach((part) => this.#receive(part));
    this.#process?.keep(text);
    this.#options.onMisfit(text, message);
  }
}
