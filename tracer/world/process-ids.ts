/**
 * The process and thread ids that programs see. In a PID namespace they are the kernel's. Without one, the tracer
 * numbers threads as the kernel would there, and programs cannot name a process outside the run.
 */
import { sys } from '../kernel/libc.ts';
import { childrenOf } from '../kernel/stops.ts';
import { statFields } from '../../platform/os/process-table.ts';

/** Above the kernel's limit, so that a call that is given this id finds no process. */
const NO_PROCESS = 0x3fffffff;
/** The sandbox's init process, the tracer, and the process that watches the harness. */
const INIT_ID = 1;
const TRACER_ID = 2;
const WATCHER_ID = 3;

export interface IdNumbering {
  /** Whether the kernel's ids are the same in every run. */
  readonly areReal: boolean;
  readonly first: number;
}

export class ProcessIds {
  readonly areReal: boolean;
  readonly #shownByReal = new Map<number, number>();
  readonly #realByShown = new Map<number, number>();
  readonly #isAlive: (tid: number) => boolean;
  readonly #livingProcesses: () => readonly number[];
  #next: number;

  constructor(
    { areReal, first }: IdNumbering,
    isAlive: (tid: number) => boolean,
    livingProcesses: () => readonly number[],
  ) {
    this.areReal = areReal;
    this.#next = first;
    this.#isAlive = isAlive;
    this.#livingProcesses = livingProcesses;
    this.add(process.ppid, INIT_ID);
    this.add(process.pid, TRACER_ID);
    for (const pid of areReal ? [] : childrenOf(process.ppid))
      if (pid !== process.pid) this.add(pid, WATCHER_ID);
  }

  /** Returns the id of a new thread. */
  add(real: number, shown = this.#next++): number {
    if (this.areReal) return real;
    this.#realByShown.delete(this.#shownByReal.get(real) ?? 0);
    this.#shownByReal.set(real, shown);
    this.#realByShown.set(shown, real);
    return shown;
  }

  /** Returns 0 for a process outside the run, as the kernel does for one outside the namespace. */
  shown(real: number): number {
    return this.areReal ? real : (this.#shownByReal.get(real) ?? 0);
  }

  /** Follows the convention of `kill`: 0 and -1 stand for themselves, and a lower number for a process group. */
  real(shown: number): number {
    if (this.areReal || shown === 0 || shown === -1) return shown;
    const real = this.#realByShown.get(Math.abs(shown));
    const isKnown = real !== undefined && (Math.abs(shown) <= WATCHER_ID || this.#isInUse(real));
    return Math.sign(shown) * (isKnown ? real : NO_PROCESS);
  }

  /** The kernel may have given the id of a thread that has ended to a process outside the run. */
  #isInUse(real: number): boolean {
    if (this.#isAlive(real)) return true;
    const [state, parent] = statFields(`/proc/${real}/stat`);
    if (state === undefined) return this.#livingProcesses().some((pid) => sys.getpgid(pid) === real);
    return Number(parent) === process.pid || this.#isAlive(Number(parent));
  }
}
