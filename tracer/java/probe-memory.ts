/**
 * The memory that the tracer adds to a JVM. Each site has a return instruction here, to which the native method of the
 * probes jumps. A breakpoint on that instruction works as in any other code, and the JVM cannot tell that it is there.
 */
import { arch, javaMachine } from '../arch/index.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import { encodeInts, encodeLongs, type Memory } from '../kernel/memory.ts';
import type { Thread } from '../world/thread.ts';
import { SITE_BYTES, type JavaLibrary } from './classes/library.ts';
import { emitProbeClass, NATIVE_METHOD } from './classes/probe-class.ts';
import { numberProbes, type RewrittenClass } from './classes/rewrite.ts';

const MB = 1024 * 1024;
const LAYOUT = {
  code: 0,
  detour: 0x800,
  budget: 0x1000,
  isInstalled: 0x1004,
  probeClassLength: 0x1008,
  defineClass: 0x1010,
  /** A `JNINativeMethod`, and its two strings. */
  nativeMethod: 0x1018,
  nativeName: 0x1030,
  nativeType: 0x1040,
  probeClass: 0x1080,
  /** For each probe, the offset of its site, in 32 bits. */
  targets: 0x10000,
  sites: 32 * MB,
  /** A ring. The JVM needs a class's bytes only until it has loaded the superclasses. */
  classes: 64 * MB,
  end: 128 * MB,
} as const;
const BASE = javaMachine.address;
const READ_WRITE_EXECUTE = 7;
const PRIVATE_ANONYMOUS = 0x22;
const NORESERVE = 0x4000;
const FIXED_NOREPLACE = 0x100000;
/** The native method traps after this many calls, so that a loop can be preempted. */
const CALL_BUDGET = 8192;

export const PROBE_CODE = {
  budgetTrap: BASE + javaMachine.offsets.budgetTrap,
  /** Defines the class of the probes, and then enters `defineClass` again. */
  install: BASE + javaMachine.offsets.install,
  /** Continues `defineClass` behind its breakpoint. */
  detour: BASE + LAYOUT.detour,
} as const;

export class ProbeMemory {
  readonly #memory: Memory;
  #probeCount = 0;
  #nextSite: number = LAYOUT.sites;
  #nextClass: number = LAYOUT.classes;

  /** Maps the memory and sets a breakpoint at the function `defineClass`. The thread must stand at a system call. */
  static attach(thread: Thread, defineClass: number): ProbeMemory | undefined {
    const detour = javaMachine.detour(thread.memory.read(defineClass, 16), defineClass);
    if (detour === undefined) return undefined;
    const flags = PRIVATE_ANONYMOUS | NORESERVE | FIXED_NOREPLACE;
    const address = thread.withSideCalls((call) =>
      call(syscallNumber('mmap'), BASE, LAYOUT.end, READ_WRITE_EXECUTE, flags, -1, 0),
    );
    return address === BASE ? new ProbeMemory(thread.memory, defineClass, detour) : undefined;
  }

  private constructor(memory: Memory, defineClass: number, detour: Buffer) {
    this.#memory = memory;
    const probeClass = emitProbeClass();
    this.#write(LAYOUT.code, javaMachine.code);
    this.#write(LAYOUT.detour, detour);
    this.#write(LAYOUT.probeClassLength, encodeInts(probeClass.length));
    this.#write(LAYOUT.defineClass, encodeLongs(defineClass));
    this.#write(
      LAYOUT.nativeMethod,
      encodeLongs(BASE + LAYOUT.nativeName, BASE + LAYOUT.nativeType, BASE + LAYOUT.code),
    );
    this.#write(LAYOUT.nativeName, Buffer.from(NATIVE_METHOD.name));
    this.#write(LAYOUT.nativeType, Buffer.from(NATIVE_METHOD.type));
    this.#write(LAYOUT.probeClass, probeClass);
    this.renewBudget();
    memory.write(defineClass, arch.breakpoint.instruction);
  }

  get isInstalled(): boolean {
    return this.#memory.read(BASE + LAYOUT.isInstalled, 1)[0] === 1;
  }

  renewBudget(): void {
    this.#write(LAYOUT.budget, encodeInts(CALL_BUDGET));
  }

  /** Returns the address of the library's first site, or undefined if there is no room. */
  placeSites({ sites: { bytes } }: JavaLibrary): number | undefined {
    const start = this.#nextSite;
    if (start + bytes.length > LAYOUT.classes) return undefined;
    this.#write(start, bytes);
    this.#nextSite += bytes.length;
    return BASE + start;
  }

  /** Connects the probes to the sites from `siteAddress` on. Returns the class's address, or undefined if there is no room. */
  placeClass(rewritten: RewrittenClass, siteAddress: number): number | undefined {
    const { bytes, probeCount } = rewritten;
    const targets = new Uint32Array(probeCount).map((_, index) => siteAddress - BASE + index * SITE_BYTES);
    const firstTarget = LAYOUT.targets + this.#probeCount * targets.BYTES_PER_ELEMENT;
    const start = this.#nextClass + bytes.length > LAYOUT.end ? LAYOUT.classes : this.#nextClass;
    if (firstTarget + targets.byteLength > LAYOUT.sites || start + bytes.length > LAYOUT.end)
      return undefined;
    numberProbes(rewritten, this.#probeCount);
    this.#write(firstTarget, new Uint8Array(targets.buffer));
    this.#write(start, bytes);
    this.#probeCount += probeCount;
    this.#nextClass = start + bytes.length;
    return BASE + start;
  }

  #write(offset: number, bytes: Uint8Array): void {
    this.#memory.write(BASE + offset, bytes);
  }
}
