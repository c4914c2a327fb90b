/**
 * Signals all processes of a node. A process group is not enough to find them, because programs start their own
 * sessions, as PostgreSQL does for each connection.
 */
import { readdirSync, readlinkSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { readThreadStates } from './process-table.ts';

/** Timeout for a signal to take effect, in ms, generous for loaded machines. */
const SIGNAL_TIMEOUT_MS = 10_000;

const STOPPED_STATES = 'TtZX';
const ENDED_STATES = 'ZX';

/** Returns a function that lists the processes in the network namespace of `file` (`network.ts`). */
export function namespaceProcessLister(file: string): () => readonly number[] {
  const namespace = `net:[${statSync(file).ino}]`;
  return () =>
    readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name) && namespaceOf(name) === namespace)
      .map(Number);
}

export class Processes {
  readonly #findPids: () => readonly number[];
  readonly #statesOf: (pid: number) => readonly string[];

  /** `statesOf` returns the state letters of a process's threads. */
  constructor(find: () => readonly number[], statesOf = readThreadStates) {
    this.#findPids = find;
    this.#statesOf = statesOf;
  }

  /** Returns the running and stopped processes, excluding zombies. */
  list(): readonly number[] {
    return this.#findPids().filter((pid) => !this.#areAllThreadsIn(pid, ENDED_STATES));
  }

  filter(isKept: (pid: number) => boolean): Processes {
    return new Processes(() => this.#findPids().filter(isKept), this.#statesOf);
  }

  /** Resolves when every thread of every process has stopped. */
  stop(): Promise<void> {
    return this.#signalUntilDone('SIGSTOP', (pid) => this.#areAllThreadsIn(pid, STOPPED_STATES));
  }

  resume(): Promise<void> {
    return this.#signalUntilDone('SIGCONT', (pid) => !this.#statesOf(pid).includes('T'));
  }

  /** Kills all processes and resolves when none is left. */
  kill(): Promise<void> {
    return this.#signalUntilDone('SIGKILL', (pid) => this.#areAllThreadsIn(pid, ENDED_STATES));
  }

  #areAllThreadsIn(pid: number, states: string): boolean {
    return this.#statesOf(pid).every((state) => states.includes(state));
  }

  /** Repeats the signal until it has taken effect on every process, because processes may fork meanwhile. */
  async #signalUntilDone(signal: NodeJS.Signals, isReached: (pid: number) => boolean): Promise<void> {
    const deadline = performance.now() + SIGNAL_TIMEOUT_MS;
    for (;;) {
      const left = this.list().filter((pid) => !isReached(pid));
      if (left.length === 0) return;
      if (performance.now() > deadline) {
        throw new Error(
          `after ${SIGNAL_TIMEOUT_MS} ms ${signal} had no effect on process ${left.join(', ')}`,
        );
      }
      for (const pid of left) sendSignal(pid, signal);
      await sleep(1);
    }
  }
}

function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error; // ESRCH: the process has already exited
  }
}

function namespaceOf(pid: string): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/ns/net`);
  } catch {
    return undefined; // the process has exited, or belongs to another user
  }
}
