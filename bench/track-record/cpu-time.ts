/** Measures the CPU time of a process and its descendants. */
import { readProcessTree, totalSeconds } from '../process-tree.ts';

/** How often to read a meter. */
export const POLL_INTERVAL_MS = 500;

export class ProcessTreeCpuMeter {
  readonly #rootPid: number;
  /** The last reading of every process that was seen. */
  readonly #secondsByProcess = new Map<string, number>();
  #seconds = 0;

  constructor(root: number) {
    this.#rootPid = root;
  }

  /**
   * Returns the seconds used so far; call it several times per second. Readings miss short processes, and the kernel's
   * totals miss those that die with a PID namespace, so this is the greater of two lower bounds.
   */
  read(): number {
    const tree = readProcessTree(this.#rootPid);
    for (const { key, ownSeconds } of tree) this.#secondsByProcess.set(key, ownSeconds);
    const seen = [...this.#secondsByProcess.values()].reduce((sum, seconds) => sum + seconds, 0);
    this.#seconds = Math.max(this.#seconds, seen, totalSeconds(tree));
    return Math.round(this.#seconds * 100) / 100;
  }
}
