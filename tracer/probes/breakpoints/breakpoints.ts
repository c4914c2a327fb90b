/** Recognizes and passes the breakpoints of all probes, and follows processes through `fork`, `exec` and `dlopen`. */
import { arch } from '../../arch/index.ts';
import type { BinaryCache } from '../../binaries/binary.ts';
import { syscallNumber } from '../../client/syscall-names.ts';
import { signals } from '../../kernel/libc.ts';
import { PTRACE_EVENT, isStop, stopEvent, stopSignal } from '../../kernel/stops.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { Process, Thread } from '../../world/thread.ts';
import { AddressSpace } from './address-space.ts';
import type { BreakpointHit, Probe } from './probe.ts';

const MMAP = syscallNumber('mmap');
const SHMAT = syscallNumber('shmat');
const PROT_EXEC = 4;
const MAP_SHARED = 1;

export class Breakpoints {
  /** How often a thread has passed a breakpoint with a single step. */
  stepCount = 0;
  readonly #probes: Probe[] = [];
  readonly #binaries: BinaryCache;
  readonly #addressSpaces = new WeakMap<Process, AddressSpace>();
  /** The threads that stand at a site which the probes have seen, and must not trap there again. */
  readonly #threadsAtSite = new WeakMap<Thread, BreakpointHit>();

  constructor(binaries: BinaryCache) {
    this.#binaries = binaries;
  }

  get hasProbes(): boolean {
    return this.#probes.length > 0;
  }

  add(probe: Probe): void {
    this.#probes.push(probe);
  }

  /** Returns false if a probe has parked the thread. */
  beforeTurn(thread: Thread): boolean {
    if (!this.#isProbed(thread)) return true;
    for (const probe of this.#probes)
      if (thread.wait === undefined) probe.beforeTurn?.(thread, this.getAddressSpace(thread.process));
    return thread.wait === undefined;
  }

  /** Call before a thread is resumed. */
  beforeRun(thread: Thread): void {
    if (!this.#isProbed(thread)) return;
    const space = this.getAddressSpace(thread.process);
    if (thread.position !== 'elsewhere' && (thread.syscall === MMAP || thread.syscall === SHMAT))
      completeMapping(thread, space);
    for (let index = 0; index < this.#probes.length; index++)
      this.#probes[index]!.prepare(thread, space, 1 << index);
  }

  /** Call when `parent` has created a process, which has either the same memory or a copy of it. */
  afterFork(parent: Process, child: Process): void {
    const space = this.#addressSpaces.get(parent);
    if (space === undefined || child === parent) return;
    const isShared = child.memoryId === parent.memoryId;
    // After `vfork` the parent waits, so the two cannot race.
    if (isShared && child.vforkParent === undefined) space.addProcess(child);
    this.#addressSpaces.set(child, isShared ? space : new AddressSpace(child, this.#binaries, space));
  }

  afterExec(process: Process): void {
    this.#addressSpaces.delete(process);
  }

  /** Call at each stop of a thread. Returns whether it has hit a breakpoint, in which case the probes have seen it. */
  onStop(thread: Thread, status: number): boolean {
    const space = isTrap(status, 0) ? this.#addressSpaces.get(thread.process) : undefined;
    if (space === undefined || !thread.hasTrapped()) return false;
    thread.loadRegisters();
    const address = thread.register(REGISTER.pc) - arch.breakpoint.advance;
    const found = space.siteAt(address);
    if (found === undefined) return false;
    thread.setRegister(REGISTER.pc, address);
    thread.storeRegisters();
    const hit = { space, ...found };
    const { file, site } = hit;
    const owners = file.ownersOf(site);
    // A program that patches its own code can write back a breakpoint that it has saved.
    if (owners === 0) {
      thread.memory.code.stopSharing();
      file.restore(thread.memory, site);
    }
    this.#threadsAtSite.set(thread, hit);
    if (!this.#isProbed(thread)) return true;
    this.#probes.forEach((probe, index) => {
      const owner = 1 << index;
      if ((owners & owner) !== 0 && !probe.onHit(thread, hit)) file.remove(thread.memory, owner, site);
    });
    return true;
  }

  /**
   * Runs the instruction under the breakpoint at which the thread stands, if any. No other thread runs meanwhile, so none
   * can miss the breakpoint. Returns the wait status if the thread stopped for another reason, such as a signal.
   */
  stepOver(thread: Thread): number | undefined {
    const hit = this.#probes.length === 0 ? undefined : this.#threadsAtSite.get(thread);
    if (hit === undefined) return undefined;
    this.#threadsAtSite.delete(thread);
    const { file, site } = hit;
    if (file.ownersOf(site) === 0) return undefined;
    file.restore(thread.memory, site);
    let status = thread.singleStep();
    // The check for spinning interrupts threads at real times. Such a stop may be left over, and must have no effect.
    while (isTrap(status, PTRACE_EVENT.stop)) status = thread.singleStep();
    file.rearm(thread.memory, site);
    if (!isTrap(status, 0) || !thread.hasStepped()) return status;
    this.stepCount++;
    for (const probe of this.#probes) probe.afterPass?.(thread, hit);
    return undefined;
  }

  /** Returns the program's own bytes at an address, if a breakpoint may have replaced them. */
  originalBytes(process: Process, address: number): Uint8Array | undefined {
    const found = this.#addressSpaces.get(process)?.siteAt(address);
    return found?.file.originalBytes(found.site);
  }

  /** Between `vfork` and `exec`, a child runs in the memory of its parent, which waits for it. */
  #isProbed(thread: Thread): boolean {
    return this.#probes.length > 0 && !thread.isDriver && thread.process.vforkParent === undefined;
  }

  getAddressSpace(process: Process): AddressSpace {
    let space = this.#addressSpaces.get(process);
    if (space === undefined)
      this.#addressSpaces.set(process, (space = new AddressSpace(process, this.#binaries)));
    return space;
  }
}

const isTrap = (status: number, event: number): boolean =>
  isStop(status) && stopEvent(status) === event && stopSignal(status) === signals.SIGTRAP;

/** Completes `mmap` or `shmat`, so that probes see the new memory before the program uses it. */
function completeMapping(thread: Thread, space: AddressSpace): void {
  if (thread.position === 'before') thread.finishSyscall(thread.execute());
  const start = thread.result;
  if (thread.syscall === SHMAT || (thread.intArg(3) & MAP_SHARED) !== 0) space.onSharedMemoryMapped();
  else if ((thread.intArg(2) & PROT_EXEC) !== 0 && start > 0)
    space.onCodeMapped(start, start + thread.arg(1));
}
