/**
 * The wall clock of all processes of a node, including those forked later, such as a database's per-client processes.
 * The monotonic clock and relative timers are unaffected; waits until an absolute time are off by the offset.
 */
import type { Skew } from '../../../../../nemesis/host.ts';
import { ProcessClock, type ClockSkew } from './vdso.ts';

/** Polling interval for new processes, in ms. */
const POLL_INTERVAL_MS = 20;
const NO_SKEW: ClockSkew = { offset: 0n, startTime: 0n, gain: 0n };

type ExclusiveRunner = (work: () => Promise<void>) => Promise<void>;

export class ProgramClock {
  /** Returns the node's current processes. */
  readonly #processes: () => readonly number[];
  readonly #runExclusively: ExclusiveRunner;
  readonly #clocks = new Map<number, ProcessClock>();
  #currentSkew = NO_SKEW;
  #timer: NodeJS.Timeout | undefined;
  #pendingScan: Promise<void> | undefined;
  /** Error from setting the clock of a process found by polling. */
  #failure: unknown;

  /** `exclusively` runs work while nothing else stops or resumes the processes. */
  constructor(processes: () => readonly number[], exclusively: ExclusiveRunner = (work) => work()) {
    this.#processes = processes;
    this.#runExclusively = exclusively;
  }

  /** Sets the skew; null restores the true time. Resolves when every process of the node uses it. */
  async set(skew: Skew | null): Promise<void> {
    this.#currentSkew = skew === null ? NO_SKEW : toClockSkew(skew, Date.now());
    for (const clock of this.#clocks.values()) clock.set(this.#currentSkew);
    await this.#patchNewProcesses();
    this.#scheduleScan();
  }

  /** Returns the clock error in ms of the process farthest from the requested skew, or undefined without processes. */
  async error(): Promise<number | undefined> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#timer !== undefined) await this.#patchNewProcesses();
    // An unpatched process reads the true time. While a skew is active, it has just started or ended and is skipped.
    const untouched = this.#timer === undefined ? NO_SKEW : undefined;
    const now = Date.now();
    const expectedError = clockErrorAt(this.#currentSkew, now);
    const errors = this.#processes().flatMap((pid) => {
      const clock = this.#clocks.get(pid);
      const clockReading = clock === undefined ? untouched : clock.read();
      return clockReading === undefined ? [] : [clockErrorAt(clockReading, now)];
    });
    return errors.sort((a, b) => Math.abs(b - expectedError) - Math.abs(a - expectedError))[0];
  }

  /** Stops polling for new processes. */
  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const clock of this.#clocks.values()) clock.close();
    this.#clocks.clear();
  }

  /** Patches new processes, one scan at a time. A call made during a scan waits for another scan after it. */
  async #patchNewProcesses(): Promise<void> {
    await this.#pendingScan;
    this.#pendingScan ??= this.#runExclusively(() => this.#patchAllProcesses()).finally(
      () => (this.#pendingScan = undefined),
    );
    await this.#pendingScan;
  }

  /** Repeats until no new process is found, because processes can fork during a scan. */
  async #patchAllProcesses(): Promise<void> {
    for (;;) {
      const pids = this.#processes();
      for (const [pid, clock] of this.#clocks) {
        if (pids.includes(pid) && clock.isInstalled()) continue;
        clock.close();
        this.#clocks.delete(pid);
      }
      const fresh = pids.filter((pid) => !this.#clocks.has(pid));
      const found = await Promise.all(
        fresh.map(async (pid) => [pid, await ProcessClock.attach(pid)] as const),
      );
      let isNew = false;
      for (const [pid, clock] of found) {
        if (clock === undefined) continue;
        clock.set(this.#currentSkew);
        this.#clocks.set(pid, clock);
        isNew = true;
      }
      if (!isNew) return;
    }
  }

  #scheduleScan(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#currentSkew === NO_SKEW) return;
    this.#timer = setTimeout(() => {
      const isOver = (): boolean => this.#timer === undefined;
      const fail = (error: unknown): void => void (isOver() || (this.#failure = error));
      this.#patchNewProcesses().then(() => isOver() || this.#scheduleScan(), fail);
    }, POLL_INTERVAL_MS).unref();
  }
}

function toClockSkew({ offset, rate }: Skew, now: number): ClockSkew {
  return {
    offset: BigInt(Math.round(offset * 1e6)),
    startTime: BigInt(now) * 1_000_000n,
    gain: BigInt(Math.round((rate - 1) * 2 ** 32)),
  };
}

function clockErrorAt({ offset, startTime, gain }: ClockSkew, now: number): number {
  return Number(offset) / 1e6 + ((now - Number(startTime) / 1e6) * Number(gain)) / 2 ** 32;
}
