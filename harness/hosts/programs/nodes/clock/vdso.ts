/**
 * Skews the wall clock of a single process. Programs read the clock through functions that the kernel
 * maps into each process (the vDSO). Writing through `/proc/PID/mem` redirects that process's private copy of these
 * functions to `arch.skewedClock`. The patch survives `fork` but not `exec`.
 */
import { closeSync, openSync, readFileSync, readSync, readdirSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { arch } from '../../../../../tracer/index.ts';
import { readProgramState, statFields } from '../../../../../platform/os/process-table.ts';
import { readOwnVdso, readVdso, vdsoSymbols } from '../../../../../platform/os/vdso-image.ts';

/** A clock skew: `offset` in ns, `startTime` in ns since 1970, and `gain` (rate - 1) in units of 2^-32. */
export interface ClockSkew {
  readonly offset: bigint;
  readonly startTime: bigint;
  readonly gain: bigint;
}

const { code: CLOCK_CODE, entryOffsets: ENTRY_OFFSETS } = arch.skewedClock;
const JUMP_SIZE = arch.skewedClock.jump(0, 0).length;
const SKEW_SIZE = 24;
/** How long to wait for a process to stop, or to finish `exec`. */
const TIMEOUT_MS = 5000;
/** States of threads that are not running user code: stopped, waiting in the kernel, or dead. */
const NOT_RUNNING_STATES = new Set(['T', 't', 'D', 'Z', 'X']);

export class ProcessClock {
  readonly #pid: number;
  readonly #memoryFd: number;
  readonly #baseAddress: number;

  private constructor(pid: number, memory: number, base: number) {
    this.#pid = pid;
    this.#memoryFd = memory;
    this.#baseAddress = base;
  }

  /**
   * Patches a process's clock. If the process is in the middle of `exec`, waits for its new program. Returns undefined
   * if the process has ended or has no vDSO, like a kernel thread.
   */
  static async attach(pid: number): Promise<ProcessClock | undefined> {
    const deadline = performance.now() + TIMEOUT_MS;
    while (readProgramState(pid) !== 'none' && performance.now() < deadline) {
      const clock = await ProcessClock.#attachToCurrentProgram(pid);
      if (clock !== 'retry') return clock;
      await sleep(1);
    }
    return undefined;
  }

  static async #attachToCurrentProgram(pid: number): Promise<ProcessClock | undefined | 'retry'> {
    let memory: number | undefined;
    try {
      // An open `/proc/PID/mem` keeps referring to the old program after `exec`. Opening it first reveals a later `exec`.
      memory = openSync(`/proc/${pid}/mem`, 'r+');
      if (readProgramState(pid) !== 'loaded') return 'retry';
      const place = readVdso(pid);
      if (place === undefined)
        return readProgramState(pid) === 'loaded' && hasAddressSpace(memory) ? undefined : 'retry';
      const entries = readEntries(memory, place.start);
      if (entries === undefined) return 'retry';
      const clock = new ProcessClock(pid, memory, place.start);
      if (!arePatched(entries)) await clock.#installCode(place.size, entries);
      memory = undefined; // the clock owns it now
      return clock;
    } catch (error) {
      if (hasEnded(pid)) return undefined;
      throw error;
    } finally {
      if (memory !== undefined) closeSync(memory);
    }
  }

  /** Returns whether the patch is present. False after the process has ended or called `exec`. */
  isInstalled(): boolean {
    if (!arePatched(readEntries(this.#memoryFd, this.#baseAddress))) return false;
    // A child of `vfork` shares its parent's memory until `exec`. A descriptor opened before then keeps showing the
    // parent's patch, so the current memory is checked too.
    let memory: number;
    try {
      memory = openSync(`/proc/${this.#pid}/mem`, 'r');
    } catch {
      return true; // a process that has changed its user is reachable only through the old descriptor
    }
    const entries = readEntries(memory, this.#baseAddress);
    closeSync(memory);
    return arePatched(entries);
  }

  /** Switches the skew atomically: every thread sees either the old or the new one. */
  set({ offset, startTime, gain }: ClockSkew): void {
    const { code } = vdsoImage();
    const next = this.#read(code, 8)?.readBigInt64LE() === 8n ? 8 + SKEW_SIZE : 8;
    this.#write(code + next, encodeWords(offset, startTime, gain));
    this.#write(code, encodeWords(BigInt(next)));
  }

  /** Reads the active skew from the process's memory. Returns undefined if the process is gone. */
  read(): ClockSkew | undefined {
    const { code } = vdsoImage();
    const data = this.#read(code, 8 + 2 * SKEW_SIZE);
    if (data === undefined) return undefined;
    const at = Number(data.readBigInt64LE());
    const [offset = 0n, startTime = 0n, gain = 0n] = [0, 8, 16].map((word) => data.readBigInt64LE(at + word));
    return { offset, startTime, gain };
  }

  close(): void {
    closeSync(this.#memoryFd);
  }

  async #installCode(size: number, entries: readonly Buffer[]): Promise<void> {
    const { bytes, code, functions } = vdsoImage();
    if (
      size !== bytes.length ||
      !functions.every(({ at }, index) => entries[index]!.equals(bytes.subarray(at, at + JUMP_SIZE)))
    ) {
      throw new Error(`cannot set the clock of process ${this.#pid}: it is not a 64-bit program`);
    }
    this.#write(code, CLOCK_CODE);
    this.#write(code, encodeWords(8n));
    await this.#whileStopped(() => functions.forEach(({ at, jump }) => this.#write(at, jump)));
  }

  /**
   * Runs `work` with all threads stopped. A thread stopped inside the replaced bytes would resume in the middle of the
   * jump instruction, so in that case the process is resumed and stopped again.
   */
  async #whileStopped(work: () => void): Promise<void> {
    const wasStopped = this.#threadStates().every(({ state }) => state === 'T');
    const deadline = performance.now() + TIMEOUT_MS;
    for (;;) {
      if (!wasStopped) process.kill(this.#pid, 'SIGSTOP');
      try {
        while (!this.#threadStates().every(({ state }) => NOT_RUNNING_STATES.has(state))) {
          if (performance.now() > deadline)
            throw new Error(`process ${this.#pid} did not stop to have its clock set`);
          await sleep(1);
        }
        if (!this.#threadStates().some(({ place }) => this.#isReplaced(place))) return work();
      } finally {
        if (!wasStopped) process.kill(this.#pid, 'SIGCONT');
      }
      await sleep(1);
    }
  }

  #isReplaced(place: number): boolean {
    return vdsoImage().functions.some(
      ({ at }) => place > this.#baseAddress + at && place < this.#baseAddress + at + JUMP_SIZE,
    );
  }

  #threadStates(): readonly { readonly state: string; readonly place: number }[] {
    return readdirSync(`/proc/${this.#pid}/task`).map((thread) => {
      try {
        const [state = 'X'] = statFields(`/proc/${this.#pid}/task/${thread}/stat`);
        // The last field is the program counter. The file reads `running` while the thread runs.
        const call = readFileSync(`/proc/${this.#pid}/task/${thread}/syscall`, 'utf8');
        return {
          state,
          place: Number(call.trim().split(' ').at(-1)),
        };
      } catch {
        return { state: 'X', place: NaN };
      }
    });
  }

  #read(at: number, length: number): Buffer | undefined {
    return readMemory(this.#memoryFd, this.#baseAddress + at, length);
  }

  #write(at: number, bytes: Buffer): void {
    writeSync(this.#memoryFd, bytes, 0, bytes.length, this.#baseAddress + at);
  }
}

interface VdsoImage {
  readonly bytes: Buffer;
  /** Offset for `CLOCK_CODE`: unused space at the end of the last page. */
  readonly code: number;
  readonly functions: readonly { readonly at: number; readonly jump: Buffer }[];
}

let cachedImage: VdsoImage | undefined;

/** Returns the vDSO that every 64-bit process gets, read from this process. */
function vdsoImage(): VdsoImage {
  return (cachedImage ??= readImage());
}

function readImage(): VdsoImage {
  const bytes = readOwnVdso();
  const code = (bytes.length - CLOCK_CODE.length) & ~63;
  if (code < endOfSegments(bytes))
    throw new Error('cannot set the clock: the vDSO of this kernel has no free space for the patch');
  const symbols = vdsoSymbols();
  const functions = Object.entries(ENTRY_OFFSETS).flatMap(([name, entry]) => {
    const at = symbols.get(name);
    return at === undefined ? [] : [{ at, jump: arch.skewedClock.jump(at, code + entry) }];
  });
  return { bytes, code, functions };
}

/** Returns the end offset of the last loadable segment of an ELF file. */
function endOfSegments(elf: Buffer): number {
  const headers = Number(elf.readBigUInt64LE(0x20));
  const size = elf.readUInt16LE(0x36);
  const count = elf.readUInt16LE(0x38);
  const ends = Array.from({ length: count }, (_, index) => {
    const at = headers + index * size;
    const isLoaded = elf.readUInt32LE(at) === 1;
    return isLoaded ? Number(elf.readBigUInt64LE(at + 0x08) + elf.readBigUInt64LE(at + 0x20)) : 0;
  });
  return Math.max(...ends);
}

/** Returns the first bytes of each clock function, or undefined if the vDSO is not at `base`. */
function readEntries(memory: number, base: number): readonly Buffer[] | undefined {
  const entries = vdsoImage().functions.map(({ at }) => readMemory(memory, base + at, JUMP_SIZE));
  return entries.every((entry) => entry !== undefined) ? entries : undefined;
}

function arePatched(entries: readonly Buffer[] | undefined): boolean {
  return vdsoImage().functions.every(({ jump }, index) => entries?.[index]?.equals(jump));
}

function readMemory(memory: number, address: number, length: number): Buffer | undefined {
  const bytes = Buffer.alloc(length);
  try {
    return readSync(memory, bytes, 0, length, address) === length ? bytes : undefined;
  } catch {
    return undefined; // nothing is mapped there
  }
}

/**
 * Returns whether the memory behind an open `/proc/PID/mem` still exists. Reading the unmapped address 0 fails while it
 * does, and returns end of file after `exec` or exit.
 */
function hasAddressSpace(memory: number): boolean {
  try {
    return readSync(memory, Buffer.alloc(1), 0, 1, 0) > 0;
  } catch {
    return true;
  }
}

function hasEnded(pid: number): boolean {
  try {
    return readVdso(pid) === undefined;
  } catch {
    return true;
  }
}

function encodeWords(...values: readonly bigint[]): Buffer {
  const buffer = Buffer.alloc(values.length * 8);
  values.forEach((value, index) => buffer.writeBigInt64LE(value, index * 8));
  return buffer;
}
