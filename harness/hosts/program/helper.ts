/** A helper process that holds a device, such as a FUSE disk or the traffic shaper's TUN. Ends with the host. */
import { spawn, type ChildProcess } from 'node:child_process';
import type { Answer, Question, Questions } from './helper-protocol.ts';

interface Waiting {
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: Error) => void;
}

export class Helper<Q extends Questions<Q>> {
  readonly #name: string;
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, Waiting>();
  readonly #gone: Promise<void>;
  #next = 1;
  #ended: string | undefined;

  private constructor(name: string, command: readonly string[]) {
    this.#name = name;
    const [program = '', ...args] = command;
    this.#child = spawn(program, args, {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      // Helpers must not inherit a debugger port or a test runner's hooks.
      env: { ...process.env, NODE_OPTIONS: '' },
    });
    this.#child.on('message', (raw) => this.#heard(raw as Answer));
    this.#gone = new Promise((resolve) => {
      const ended = (reason: string): void => {
        this.#ended = reason;
        for (const id of [...this.#waiting.keys()]) this.#heard({ id, error: reason });
        resolve();
      };
      this.#child.once('error', (error) => ended(error.message));
      this.#child.once('exit', (code, signal) => ended(`its process ended with ${signal ?? code}`));
    });
  }

  /** Starts a helper with `command`. Resolves when it is ready, or rejects with the reason for its failure. */
  static async start<Q extends Questions<Q>>(name: string, command: readonly string[]): Promise<Helper<Q>> {
    const helper = new Helper<Q>(name, command);
    await helper.#answer(0);
    return helper;
  }

  async ask<K extends keyof Q & string>(name: K, ask: Q[K]['ask']): Promise<Q[K]['answer']> {
    const question: Question = { id: this.#next++, name, ask };
    const answer = this.#answer(question.id);
    if (this.#child.connected) this.#child.send(question, () => undefined);
    return answer;
  }

  /** Kills the helper and waits for its exit. */
  async stop(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#gone;
  }

  #answer(id: number): Promise<unknown> {
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      if (this.#ended !== undefined) this.#heard({ id, error: this.#ended });
    });
  }

  #heard(answer: Answer): void {
    const waiting = this.#waiting.get(answer.id);
    this.#waiting.delete(answer.id);
    if ('error' in answer) waiting?.reject(new Error(`${this.#name}: ${answer.error}`));
    else waiting?.resolve(answer.answer);
  }
}
