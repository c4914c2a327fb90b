/** Injects clock and disk faults into a program, and tracks whether they justify the program exiting. */
import type {
  DamageOptions,
  DataLoss,
  DiskCounters,
  DiskFault,
  Losses,
  Skew,
} from '../../../../nemesis/host.ts';
import type { NodeBoot, NodeClock, NodeDisk } from './backend.ts';
import { ProgramClock } from './clock/clock.ts';
import type { SettleScope } from '../../../../platform/disk/command-writes.ts';
import type { FlippedBit } from '../../../../platform/disk/flip.ts';

export interface ClockAndDiskOptions {
  /** The node's disk. Defined only in runs with disk faults. */
  readonly disk: NodeDisk | undefined;
  readonly boot: NodeBoot | undefined;
  /** The node's clock, if the backend supplies its own. */
  readonly clock: NodeClock | undefined;
  readonly processes: () => readonly number[];
  /** Runs `work` while nothing else stops or resumes the processes. */
  readonly runExclusively: <T>(work: () => Promise<T>) => Promise<T>;
}

export class ClockAndDisk {
  readonly #disk: NodeDisk | undefined;
  readonly #boot: NodeBoot | undefined;
  readonly #clock: NodeClock;
  #hasLostPower = false;
  #isFailing = false;
  /** The disk's failure count when the program was last started. */
  #failuresAtStart = 0;
  #hasReportedFailure = false;
  #isDamaged = false;

  constructor({ disk, boot, clock, processes, runExclusively }: ClockAndDiskOptions) {
    this.#disk = disk;
    this.#boot = boot;
    this.#clock = clock ?? new ProgramClock(processes, runExclusively);
  }

  /** Whether an exit is legitimate. A correct program may halt on a disk failure or on corrupt data. */
  get mayHalt(): boolean {
    return this.#isFailing || this.#hasReportedFailure || this.#isDamaged;
  }

  get hasLostPower(): boolean {
    return this.#hasLostPower;
  }

  /** Restores the power. Call before each start of the program. */
  async beforeStart(): Promise<void> {
    if (this.#disk === undefined) return;
    if (this.#hasLostPower) await this.#boot?.restart();
    this.#hasLostPower = false;
    await this.#disk.powerOn();
    this.#failuresAtStart = (await this.#disk.counters()).failed;
    this.#hasReportedFailure = false;
  }

  /** Makes the data written during setup durable, because few programs sync it. */
  async makeDurable(scope: SettleScope): Promise<void> {
    await this.#disk?.settle(scope);
  }

  /** Simulates a power loss on the disk. Call after the program was sent SIGKILL. */
  powerOff(loses: Losses, seed: number): Promise<DataLoss> {
    this.#hasLostPower = true;
    return this.#requireDisk().powerOff(loses, seed);
  }

  /** Sets the disk fault. Resolves with whether the disk has returned errors since the program started. */
  async setDiskFault(diskFault: DiskFault | null): Promise<boolean> {
    const disk = this.#requireDisk();
    const willFail = diskFault !== null && diskFault.kind !== 'slow';
    this.#isFailing ||= willFail;
    await disk.trouble(diskFault);
    this.#hasReportedFailure = (await disk.counters()).failed > this.#failuresAtStart;
    this.#isFailing = willFail;
    return this.#hasReportedFailure;
  }

  diskCounters(): Promise<DiskCounters> {
    return this.#requireDisk().counters();
  }

  async flipBit(relativePosition: number, options?: DamageOptions): Promise<FlippedBit | undefined> {
    const place = await this.#requireDisk().flip(relativePosition, options);
    this.#isDamaged ||= place !== undefined;
    return place;
  }

  setClockSkew(skew: Skew | null): Promise<void> {
    return this.#clock.set(skew);
  }

  clockError(): Promise<number | undefined> {
    return this.#clock.error();
  }

  async stop(): Promise<void> {
    this.#clock.stop();
    await this.#disk?.stop();
  }

  #requireDisk(): NodeDisk {
    if (this.#disk === undefined) throw new Error('disk faults are available only if the plan lists one');
    return this.#disk;
  }
}
