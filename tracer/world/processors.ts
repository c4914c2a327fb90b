/**
 * The processors that programs are told of. Threads still run one at a time, but runtimes size their thread pools by
 * this number, and a pool of one thread hides every race.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Random } from '../../nemesis/random.ts';
import { arch } from '../arch/index.ts';
import type { Mounts } from './mounts.ts';
import type { Thread } from './thread.ts';

/** A seed picks one of these. More processors add idle threads, and few schedules that four do not have. */
const PROCESSOR_COUNTS = [1, 2, 4, 4];
const FIRST_PROCESSOR = [0];
const HIDDEN_FEATURES = new RegExp(` (${arch.hiddenFeatures.names.join('|')})\\b`, 'g');
export const CPU_FOLDER = '/sys/devices/system/cpu';

export class Processors {
  readonly count: number;
  /** The numbers of all processors. */
  readonly cpuIds: readonly number[];

  constructor(random: Random, count = PROCESSOR_COUNTS[random.int(PROCESSOR_COUNTS.length)]!) {
    this.count = count;
    this.cpuIds = Array.from({ length: count }, (_, cpu) => cpu);
  }

  /** The driver always has one processor, so that its threads do not depend on the seed. */
  getAllowedCpus(thread: Thread): readonly number[] {
    return thread.isDriver ? FIRST_PROCESSOR : (thread.affinity ?? this.cpuIds);
  }

  /** Returns the processor that `thread` appears to run on. */
  getCurrentCpu(thread: Thread): number {
    const allowed = this.getAllowedCpus(thread);
    return allowed[thread.id % allowed.length]!;
  }

  /** Covers `CPU_FOLDER` with a description of these processors, each a core of its own. */
  mount(mounts: Mounts): void {
    if (!existsSync(CPU_FOLDER)) return;
    const folder = mounts.mountEmpty(CPU_FOLDER, 0o755);
    const all = cpuList(this.cpuIds);
    const topology = (cpu: number): Record<string, string | number> => ({
      core_id: cpu,
      physical_package_id: 0,
      thread_siblings: cpuMask([cpu]),
      thread_siblings_list: cpu,
      core_cpus_list: cpu,
      core_siblings: cpuMask(this.cpuIds),
      core_siblings_list: all,
      package_cpus_list: all,
    });
    const entries = [
      ...Object.entries({ online: all, possible: all, present: all, offline: '', kernel_max: 63 }),
      ...this.cpuIds.flatMap((cpu) => [
        [`cpu${cpu}/online`, 1] as const,
        ...Object.entries(topology(cpu)).map(
          ([name, value]) => [`cpu${cpu}/topology/${name}`, value] as const,
        ),
      ]),
    ];
    for (const [name, value] of entries) {
      const path = join(folder, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, `${value}\n`, { mode: 0o444 });
    }
  }

  /** Returns `/proc/cpuinfo`: the machine's first processor, once for each of these. */
  describe(): string {
    const model = readFileSync('/proc/cpuinfo', 'latin1').split('\n\n')[0]!;
    return this.cpuIds
      .map((cpu) =>
        model
          .replace(/^(processor|core id|apicid|initial apicid)(\s*:).*$/gm, `$1$2 ${cpu}`)
          .replace(/^(siblings|cpu cores)(\s*:).*$/gm, `$1$2 ${this.count}`)
          .replace(/^(physical id\s*:).*$/m, '$1 0')
          .replace(/^(cpu MHz\s*:).*$/m, '$1 2000.000')
          .replace(HIDDEN_FEATURES, ''),
      )
      .map((text) => `${text}\n\n`)
      .join('');
  }
}

/** Formats ascending numbers as the kernel does, such as `0-1,3`. */
export function cpuList(cpus: readonly number[]): string {
  const firsts = cpus.filter((cpu) => !cpus.includes(cpu - 1));
  const lasts = cpus.filter((cpu) => !cpus.includes(cpu + 1));
  return firsts.map((first, index) => (first === lasts[index] ? first : `${first}-${lasts[index]}`)).join();
}

/** Formats a set as the kernel does: in hexadecimal, with a comma between groups of 32 bits. */
export function cpuMask(cpus: readonly number[]): string {
  return cpuBits(cpus)
    .toString(16)
    .replace(/(?<=.)(?=.{8}$)/, ',');
}

export function cpuBits(cpus: readonly number[]): bigint {
  return cpus.reduce((bits, cpu) => bits | (1n << BigInt(cpu)), 0n);
}
