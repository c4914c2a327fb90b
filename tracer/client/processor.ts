/**
 * Spreads simultaneous runs over the processors. Each run stays on one, where a switch between threads costs least. The
 * kernel then cannot move it away from other work, so a tracer that has to wait looks for a free processor between runs.
 */
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { statFields } from '../../platform/os/process-table.ts';

/** How many tracers may claim a processor. When all processors have this many, further tracers have no lock. */
const MAX_CLAIMS_PER_PROCESSOR = 8;
/** A tracer's share of its processor is judged after this much time in runs. */
const REVIEW_AFTER_MS = 1000;
const MIN_PROCESSOR_SHARE = 0.75;
/** How long to watch the processors. The kernel reports their idle time in ticks. */
const PROBE_MS = 40;
const TICK_MS = 10;

/** Returns the share of a short time for which each allowed processor is idle. */
type IdleProbe = () => Promise<ReadonlyMap<number, number>>;

interface LockedProcessor {
  readonly cpu: number;
  readonly lock?: Server;
}

export class ProcessorClaim {
  #held: LockedProcessor;
  #isReleased = false;
  #wallMs = 0;
  #cpuMs = 0;

  static async acquire(): Promise<ProcessorClaim> {
    // The kernel has put this thread on a processor with little other work, so that one is tried first.
    const current = currentProcessor();
    const cpus = allowedProcessors().toSorted((a, b) => Number(b === current) - Number(a === current));
    return new ProcessorClaim(await lockLeastClaimed(cpus));
  }

  private constructor(held: LockedProcessor) {
    this.#held = held;
  }

  get cpu(): number {
    return this.#held.cpu;
  }

  addRun(wallMs: number, cpuMs: number): void {
    this.#wallMs += wallMs;
    this.#cpuMs += cpuMs;
  }

  /** Call between runs, when all work on the processor is that of others. */
  async moveIfCrowded(probe: IdleProbe = probeIdleShares): Promise<void> {
    if (this.#wallMs < REVIEW_AFTER_MS) return;
    const share = this.#cpuMs / this.#wallMs;
    this.#wallMs = this.#cpuMs = 0;
    if (share >= MIN_PROCESSOR_SHARE) return;
    const free = [...(await probe())].flatMap(([cpu, idle]) => (idle > 0.5 ? [cpu] : []));
    if (free.length === 0 || free.includes(this.cpu)) return;
    this.#held.lock?.close();
    this.#held = await lockLeastClaimed(free);
    if (this.#isReleased) this.release();
  }

  release(): void {
    this.#isReleased = true;
    this.#held.lock?.close();
  }
}

async function lockLeastClaimed(cpus: readonly number[]): Promise<LockedProcessor> {
  for (let round = 0; round < MAX_CLAIMS_PER_PROCESSOR; round++) {
    for (const cpu of cpus) {
      const lock = await tryLockProcessor(`faultline-processor-${cpu}-${round}`);
      if (lock !== undefined) return { cpu, lock };
    }
  }
  return { cpu: cpus[process.pid % cpus.length]! };
}

async function probeIdleShares(): ReturnType<IdleProbe> {
  const allowed = allowedProcessors();
  if (allowed.length === 1) return new Map();
  const start = performance.now();
  const before = readIdleTicks();
  await setTimeout(PROBE_MS);
  const ticks = (performance.now() - start) / TICK_MS;
  const after = readIdleTicks();
  return new Map(allowed.map((cpu) => [cpu, ((after.get(cpu) ?? 0) - (before.get(cpu) ?? 0)) / ticks]));
}

function readIdleTicks(): ReadonlyMap<number, number> {
  try {
    const rows = readFileSync('/proc/stat', 'utf8').matchAll(/^cpu(\d+) \d+ \d+ \d+ (\d+) (\d+)/gm);
    return new Map([...rows].map(([, cpu, idle, ioWait]) => [Number(cpu), Number(idle) + Number(ioWait)]));
  } catch {
    // A hardened service sees only the processes in /proc.
    return new Map();
  }
}

/** Returns field 39 of proc_pid_stat(5). */
function currentProcessor(): number {
  return Number(statFields('/proc/self/stat')[39 - 3]);
}

function allowedProcessors(): readonly number[] {
  const list = /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
}

/** An abstract socket serves as a lock, which the kernel releases if the harness is killed. */
function tryLockProcessor(name: string): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref();
    server.once('error', () => resolve(undefined));
    server.listen({ path: `\0${name}`, exclusive: true }, () => resolve(server));
  });
}
