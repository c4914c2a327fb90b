/** Measures the CPU time of a process and its descendants, from `/proc`. */
import { readdirSync, readFileSync } from 'node:fs';

/** `USER_HZ`, which is 100 on every architecture that Faultline supports. */
const TICKS_PER_SECOND = 100;

interface Process {
  readonly pid: number;
  readonly parent: number;
  /** Identifies the process even if its PID is reused. */
  readonly key: string;
  readonly ownTicks: number;
  readonly reapedChildTicks: number;
}

export class ProcessTreeCpuMeter {
  readonly #rootPid: number;
  /** The last reading of every process that was seen, in ticks. */
  readonly #ticksByProcess = new Map<string, number>();
  #ticks = 0;

  constructor(root: number) {
    this.#rootPid = root;
  }

  /**
   * Returns the seconds used so far; call it several times per second. Readings miss short processes, and the kernel's
   * totals miss those that die with a PID namespace, so this is the greater of two lower bounds.
   */
  read(): number {
    const all = readdirSync('/proc').flatMap((name) => (/^\d+$/.test(name) ? readProcessStat(name) : []));
    const tree = all.filter(({ pid }) => pid === this.#rootPid);
    for (const { pid } of tree) tree.push(...all.filter(({ parent }) => parent === pid));
    for (const { key, ownTicks } of tree) this.#ticksByProcess.set(key, ownTicks);
    const seen = [...this.#ticksByProcess.values()].reduce((sum, ticks) => sum + ticks, 0);
    const counted = tree.reduce(
      (sum, { ownTicks, reapedChildTicks }) => sum + ownTicks + reapedChildTicks,
      0,
    );
    this.#ticks = Math.max(this.#ticks, seen, counted);
    return this.#ticks / TICKS_PER_SECOND;
  }
}

function readProcessStat(pid: string): readonly Process[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    // The numbers are those of proc_pid_stat(5).
    const field = (number: number): number => Number(fields[number - 3]);
    const [ownTicks, reaped] = [field(14) + field(15), field(16) + field(17)];
    return [
      { pid: Number(pid), parent: field(4), key: `${pid} ${field(22)}`, ownTicks, reapedChildTicks: reaped },
    ];
  } catch {
    return [];
  }
}
