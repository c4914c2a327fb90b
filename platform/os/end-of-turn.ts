/** Defers work to the end of the event loop turn, so that a turn's output goes to a socket or file in one write. */
export class EndOfTurn {
  #tasks = new Set<() => void>();

  /** Runs `task` once at the end of this turn, however often it is added. */
  add(task: () => void): void {
    if (this.#tasks.size === 0) setImmediate(() => this.#run());
    this.#tasks.add(task);
  }

  #run(): void {
    const tasks = this.#tasks;
    this.#tasks = new Set();
    for (const task of tasks) task();
  }
}
