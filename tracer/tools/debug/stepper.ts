/**
 * Runs a thread with a debugger's breakpoints. They are in memory only while that thread runs, so neither the other
 * processes nor the probes see them.
 */
import { arch } from '../../arch/index.ts';
import { processor } from '../../arch/processor.ts';
import type { WatchedRange } from '../../client/debug-protocol.ts';
import { signals } from '../../kernel/libc.ts';
import { mappingsOf, type Mapping } from '../../kernel/maps.ts';
import { Memory } from '../../kernel/memory.ts';
import { signalInfo } from '../../kernel/registers.ts';
import { PTRACE_EVENT, isStop, stopEvent, stopSignal } from '../../kernel/stops.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { BusyThreadHandler } from '../../schedule/tool.ts';
import type { Process, Thread } from '../../world/thread.ts';
import { Watchpoints } from './watchpoints.ts';

const BREAKPOINT = arch.breakpoint.instruction;
/** Values of `si_code`: after a step over a system call, a step, a watchpoint, and a step into a signal handler. */
const DEBUG_TRAPS = [1, 2, 4, 5];
const CLONE_EVENTS: readonly number[] = [PTRACE_EVENT.fork, PTRACE_EVENT.vfork, PTRACE_EVENT.clone];

/** The events that are of interest until the next one has occurred. */
export interface WantedEvents {
  readonly breakpoints: ReadonlySet<number>;
  readonly watches: readonly WatchedRange[];
  readonly isStepping: boolean;
}

export interface ThreadEvent {
  /** The instruction that the thread has reached. Undefined if it has entered a system call. */
  readonly address: number | undefined;
  /** Whether this is the next instruction of a thread that is being stepped. */
  readonly isInstruction: boolean;
  readonly watches: readonly WatchedRange[];
}

export interface StepperOwner {
  wantedEvents(thread: Thread): WantedEvents;
  onEvent(thread: Thread, event: ThreadEvent): void;
}

const readInstructionPointer = ({ tid }: Thread): number => processor.readRegister(tid, REGISTER.pc);

export class Stepper {
  readonly #owner: StepperOwner;
  readonly #watchpoints = new Watchpoints();
  readonly #codeMappings = new WeakMap<Process, readonly Mapping[]>();
  /** The instruction that the thread stands at, if its arrival there has been reported. */
  #reportedAddress: number | undefined;
  /** Whether the thread may still be in a system call, so that a step only returns from it. */
  #isReturning = false;
  /** Whether the thread has hit a probe's breakpoint. It arrives there only after the probe has held it, if it does. */
  #isAtProbe = false;

  constructor(owner: StepperOwner) {
    this.#owner = owner;
  }

  /** Call at the start of a stretch. Returns the thread's address. */
  begin(thread: Thread): number {
    this.#isReturning = true;
    this.#isAtProbe = false;
    return this.recordStopAddress(thread);
  }

  /** Call when the thread has stopped for a reason of the owner's. Returns its address. */
  recordStopAddress(thread: Thread): number {
    return (this.#reportedAddress = readInstructionPointer(thread));
  }

  beforeResume(thread: Thread): void {
    if (this.#isAtProbe && readInstructionPointer(thread) !== this.#reportedAddress)
      this.#handleArrival(thread, false, []);
    this.#isAtProbe = false;
    this.#watchpoints.arm(thread, this.#owner.wantedEvents(thread).watches);
  }

  resume(thread: Thread, signal: number, mayEnd: boolean, onBusy: BusyThreadHandler): number {
    // The tracer has emulated an instruction, or has run one for a probe.
    if (readInstructionPointer(thread) !== this.#reportedAddress) {
      const { isStepping } = this.#owner.wantedEvents(thread);
      const hits = this.#watchpoints.takeHits(thread);
      this.#reportedAddress = undefined;
      if (isStepping || hits.length > 0) this.#handleArrival(thread, isStepping, hits);
    }
    for (let pending = signal; ; pending = 0) {
      const { breakpoints, watches, isStepping } = this.#owner.wantedEvents(thread);
      this.#watchpoints.arm(thread, watches);
      const status =
        isStepping || breakpoints.has(this.#reportedAddress ?? -1)
          ? this.#stepOnce(thread, pending, mayEnd, isStepping)
          : this.#run(thread, breakpoints, () => thread.resume(pending, mayEnd, onBusy));
      if (status === undefined) continue;
      this.#isAtProbe = isTrap(status) && thread.hasTrapped();
      if (stopEvent(status) !== PTRACE_EVENT.exec) return status;
      this.#codeMappings.delete(thread.process);
      this.#watchpoints.afterExec(thread);
      return status;
    }
  }

  /** Returns undefined if the stop was the debugger's. */
  #stepOnce(thread: Thread, signal: number, mayEnd: boolean, isStepping: boolean): number | undefined {
    const status = thread.resume(signal, mayEnd, undefined, 'singleStep');
    const hasEntered = stopEvent(status) === PTRACE_EVENT.seccomp || CLONE_EVENTS.includes(stopEvent(status));
    if (!hasEntered && !isDebugTrap(thread, status)) return status;
    processor.hideSingleStep(thread);
    if (hasEntered && isStepping)
      this.#owner.onEvent(thread, { address: undefined, isInstruction: true, watches: [] });
    if (hasEntered) return status;
    const hasReturned = this.#isReturning && readInstructionPointer(thread) === this.#reportedAddress;
    this.#isReturning = false;
    if (!hasReturned) this.#handleArrival(thread, isStepping, this.#watchpoints.takeHits(thread), true);
    return undefined;
  }

  /** Returns undefined if the stop was the debugger's. */
  #run(thread: Thread, breakpoints: ReadonlySet<number>, resume: () => number): number | undefined {
    const { memory } = thread;
    const originals = new Map(
      this.#breakpointsInCode(thread, breakpoints).map((address) => [
        address,
        memory.read(address, BREAKPOINT.length),
      ]),
    );
    const restore = (to: Memory): void => originals.forEach((bytes, address) => to.write(address, bytes));
    for (const address of originals.keys()) memory.write(address, BREAKPOINT);
    this.#reportedAddress = undefined;
    this.#isReturning = false;
    let status: number;
    try {
      status = resume();
    } finally {
      // After `exec`, this descriptor still refers to the old program.
      restore(memory);
    }
    if (CLONE_EVENTS.includes(stopEvent(status))) {
      const child = new Memory(thread.readEventMessage());
      restore(child);
      child.close();
    }
    if (!isTrap(status)) return status;
    if (thread.hasTrapped()) {
      const address = readInstructionPointer(thread) - arch.breakpoint.advance;
      const original = originals.get(address);
      if (!original?.length || original.equals(BREAKPOINT)) return status;
      processor.writeRegister(thread.tid, REGISTER.pc, address);
      this.#handleArrival(thread, false, []);
      return undefined;
    }
    const hits = this.#watchpoints.takeHits(thread);
    if (hits.length === 0) return status;
    this.#handleArrival(thread, false, hits, true);
    return undefined;
  }

  /** With `defers`, the arrival at a probe's breakpoint is left for later, as it is if the thread runs into it. */
  #handleArrival(
    thread: Thread,
    isInstruction: boolean,
    watches: readonly WatchedRange[],
    defers = false,
  ): void {
    const address = readInstructionPointer(thread);
    const isDeferred =
      defers && !isInstruction && thread.memory.read(address, BREAKPOINT.length).equals(BREAKPOINT);
    this.#reportedAddress = isDeferred ? undefined : address;
    this.#owner.onEvent(thread, { address: this.#reportedAddress, isInstruction, watches });
  }

  /** A library may not be loaded yet, and its place may hold data. */
  #breakpointsInCode({ process, tid }: Thread, breakpoints: ReadonlySet<number>): number[] {
    const breakpointsIn = (code: readonly Mapping[] = []): number[] =>
      [...breakpoints].filter((address) => code.some(({ start, end }) => start <= address && address < end));
    const cached = breakpointsIn(this.#codeMappings.get(process));
    if (cached.length === breakpoints.size) return cached;
    this.#codeMappings.set(
      process,
      mappingsOf(tid).filter(({ permissions }) => permissions.endsWith('xp')),
    );
    return breakpointsIn(this.#codeMappings.get(process));
  }
}

const isTrap = (status: number): boolean =>
  isStop(status) && stopEvent(status) === 0 && stopSignal(status) === signals.SIGTRAP;

function isDebugTrap({ tid }: Thread, status: number): boolean {
  return isTrap(status) && DEBUG_TRAPS.includes(signalInfo(tid)!.readInt32LE(8));
}
