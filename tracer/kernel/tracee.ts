/** The ptrace operations on one thread: registers, resuming, and running system calls on the thread's behalf. */
import { arch } from '../arch/index.ts';
import { processor } from '../arch/processor.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import { sys } from './libc.ts';
import { PTRACE_EVENT, isStop, stopEvent, stopSignal, SYSCALL_STOP, type ThreadStopWaiter } from './stops.ts';

const PTRACE = {
  cont: 7,
  singleStep: 9,
  interrupt: 0x4207,
  syscall: 24,
  eventMessage: 0x4201,
} as const;
const SIGNAL_INFO = { get: 0x4202, set: 0x4203, size: 128 } as const;
const SIGNAL_MASK = { get: 0x420a, set: 0x420b } as const;
export const REGISTER = arch.registers;
const ARGUMENT_REGISTERS = arch.argumentRegisters;
const READ = syscallNumber('read');
const GETPID = syscallNumber('getpid');
/** Indices of 32-bit words in `siginfo_t`. */
const SIGNAL_WORD = { code: 2, sender: 4 } as const;
const SI_USER = 0;
/** The results with which the kernel may restart a call: from ERESTART_RESTARTBLOCK to ERESTARTSYS. */
const RESTART_RESULTS = { lowest: -516, highest: -512 } as const;
/**
 * Where the result overwrites the first argument, the kernel copies that argument as a call enters, out of the tracer's reach.
 * It restarts the call with the copy, and shows the copy to seccomp filters.
 */
const KERNEL_COPIES_ARGUMENT = REGISTER.result === ARGUMENT_REGISTERS[0];
const SYSCALL_LENGTH = arch.syscallInstruction.length;
const TWO_TO_THE_32 = 2 ** 32;

/** The thread ended during a system call that the tracer ran for it. */
export class ThreadEndedError extends Error {
  readonly status: number;

  constructor(status: number) {
    super('the thread has ended');
    this.status = status;
  }
}

/** Replacement arguments by position. */
export type ArgumentChanges = Readonly<Partial<Record<0 | 1 | 2 | 3 | 4 | 5, number>>>;

export class Tracee {
  tid: number;
  /** The number of the system call that the thread last stopped at. */
  syscall = -1;
  /** Whether the thread is stopped before the call in `syscall`, after that call, or elsewhere. */
  position: 'before' | 'after' | 'elsewhere' = 'elsewhere';
  /** Replaces the result of the call in which the thread has stopped to report a new thread or process. */
  pendingResult: number | undefined;
  /** The result that `finishSyscall` has last set. */
  result = 0;
  readonly #stopWaiter: ThreadStopWaiter;
  readonly #registers = new Int32Array(arch.registerBytes.all / 4);
  /** Whether `replaceCall` is in effect. */
  #isCallReplaced = false;
  /** Whether a call with another first argument has run since the thread stopped at its own. */
  #hasChangedFirstArgument = false;

  constructor(tid: number, stops: ThreadStopWaiter) {
    this.tid = tid;
    this.#stopWaiter = stops;
  }

  /** Returns an argument of the system call as a 64-bit integer. */
  arg(index: number): number {
    return this.register(ARGUMENT_REGISTERS[index]!);
  }

  /** Returns an argument of type `intArg`. */
  intArg(index: number): number {
    return this.#registers[ARGUMENT_REGISTERS[index]! * 2]!;
  }

  /** The address of the instruction that has made the system call. */
  get callSite(): number {
    return this.register(REGISTER.pc) - SYSCALL_LENGTH;
  }

  register(index: number): number {
    return (this.#registers[index * 2]! >>> 0) + this.#registers[index * 2 + 1]! * TWO_TO_THE_32;
  }

  /** Returns the low 32 bits of a register, unsigned. */
  registerLow32(index: number): number {
    return this.#registers[index * 2]! >>> 0;
  }

  registerBytes(index: number): Buffer {
    return Buffer.from(this.#registers.slice(index * 2, index * 2 + 2).buffer);
  }

  setRegister(index: number, value: number): void {
    this.#registers[index * 2] = value >>> 0;
    this.#registers[index * 2 + 1] = Math.floor(value / TWO_TO_THE_32);
  }

  /** Replaces the low bytes of a register. */
  setRegisterBytes(index: number, bytes: Uint8Array): void {
    new Uint8Array(this.#registers.buffer).set(bytes, index * 8);
  }

  loadRegisters(): void {
    processor.readRegisters(this.tid, this.#registers);
  }

  storeRegisters(): void {
    processor.writeRegisters(this.tid, this.#registers);
  }

  /** Runs the thread until its next stop, and returns the wait status. See `ThreadStopWaiter.nextStatus` for the options. */
  resume(
    signal = 0,
    mayEnd = false,
    onBusy?: (thread: this, isLong: boolean) => number | undefined,
    request: 'cont' | 'singleStep' | 'syscall' = 'cont',
  ): number {
    this.position = 'elsewhere';
    processor.renewTraps();
    if (this.pendingResult !== undefined) {
      const atExit = this.#returnFromCall(this.pendingResult);
      if (request === 'syscall') return atExit;
    }
    sys.ptrace(PTRACE[request], this.tid, 0, signal);
    const status = this.#stopWaiter.nextStatus(
      this.tid,
      mayEnd,
      onBusy && ((isLong) => onBusy(this, isLong)),
    );
    if (stopEvent(status) === PTRACE_EVENT.seccomp) this.loadCall();
    return status;
  }

  /** Call before `resume`, so that `onBusy` is soon called. */
  checkSoon(): void {
    this.#stopWaiter.checkSoon();
  }

  /** Call when the thread is stopped before a system call. */
  loadCall(): void {
    this.loadRegisters();
    this.syscall = this.register(REGISTER.call);
    this.position = 'before';
    this.#hasChangedFirstArgument = false;
  }

  /** Waits for a stop of a thread that is already running. */
  nextStop(): number {
    return this.#stopWaiter.nextStatus(this.tid);
  }

  /** Stops a running thread, and returns the wait status. */
  interrupt(): number {
    sys.ptrace(PTRACE.interrupt, this.tid, 0, 0);
    return this.#stopWaiter.nextStatus(this.tid, true);
  }

  /** Runs one instruction, and returns the wait status. */
  singleStep(): number {
    sys.ptrace(PTRACE.singleStep, this.tid, 0, 0);
    return this.#stopWaiter.nextStatus(this.tid);
  }

  /** Returns whether the SIGTRAP at which the thread has stopped comes from `singleStep`. */
  hasStepped(): boolean {
    const info = this.#signalWords();
    const code = info[SIGNAL_WORD.code]!;
    const isFromKill = code === SI_USER && info[SIGNAL_WORD.sender] !== 0;
    return arch.stepSignalCodes.includes(code) && !isFromKill;
  }

  /** Returns whether the SIGTRAP at which the thread has stopped comes from a breakpoint. */
  hasTrapped(): boolean {
    return this.#signalWords()[SIGNAL_WORD.code] === arch.breakpoint.signalCode;
  }

  /** Returns the current registers as a string. */
  snapshotRegisters(): string {
    this.loadRegisters();
    return Buffer.from(this.#registers.buffer).toString('latin1');
  }

  /** Resumes the thread without waiting for it. */
  release(): void {
    sys.ptrace(PTRACE.cont, this.tid, 0, 0);
  }

  /** Returns the id of the thread that this one has just created, or the data of the filter that has stopped it. */
  readEventMessage(): number {
    const message = new Int32Array(2);
    sys.ptraceData(PTRACE.eventMessage, this.tid, 0, message);
    return message[0]!;
  }

  /** Makes the system call return `result`. A call that has not run is skipped. */
  finishSyscall(result: number): void {
    if (this.position === 'before') this.setRegister(REGISTER.call, -1);
    else if (result <= RESTART_RESULTS.highest && result >= RESTART_RESULTS.lowest) this.#renewKernelCopy();
    const at = ARGUMENT_REGISTERS[0]! * 2;
    const low = this.#registers[at]!;
    const high = this.#registers[at + 1]!;
    this.result = result;
    this.setRegister(REGISTER.result, result);
    this.storeRegisters();
    // `arg` still returns the first argument, although the result may have taken its register.
    this.#registers[at] = low;
    this.#registers[at + 1] = high;
  }

  /** Makes the thread issue the system call again. */
  restart(): void {
    this.setRegister(REGISTER.pc, this.register(REGISTER.pc) - SYSCALL_LENGTH);
    this.setRegister(REGISTER.call, -1);
    this.setRegister(REGISTER.nextCall, this.syscall);
    this.storeRegisters();
  }

  /**
   * Runs the pending system call, or another one in its place, and returns the result. The call must not block.
   * `finishSyscall` or `restart` must follow, and restores the original arguments. Calls after the first one at a stop cost
   * more, and run with all signals blocked.
   */
  execute(changes?: ArgumentChanges, syscall = this.syscall): number {
    if (this.position === 'after') {
      const instruction = this.register(REGISTER.pc) - SYSCALL_LENGTH;
      return this.runWithSignalsBlocked(() => this.#runCallAt(instruction, syscall, changes ?? {}));
    }
    const saved = this.#registers.slice();
    if (changes !== undefined || this.#isCallReplaced) {
      this.#setArguments(changes ?? {});
      this.setRegister(REGISTER.call, syscall);
      this.storeRegisters();
    }
    this.runToSyscallStop();
    this.position = 'after';
    return this.#takeResult(saved);
  }

  /** Runs a system call through the `syscall` instruction at `instruction`. The thread must be stopped after a call. */
  inject(instruction: number, syscall: number, args: readonly number[]): number {
    return this.#runCallAt(instruction, syscall, { 3: 0, 4: 0, 5: 0, ...args });
  }

  /** Lets `work` make system calls in a thread that stands before or after one of its own, and leaves it as it was. */
  withSideCalls<Result>(work: (call: (syscall: number, ...args: number[]) => number) => Result): Result {
    const cached = this.#registers.slice();
    const { position } = this;
    this.loadRegisters();
    const actual = this.#registers.slice();
    const instruction = this.register(REGISTER.pc) - SYSCALL_LENGTH;
    const result = this.runWithSignalsBlocked(() => {
      // Docker's filter refuses `socket(40)`, and would see that in any `socket` that replaces `read(40)`.
      if (KERNEL_COPIES_ARGUMENT && position === 'before') this.execute({}, GETPID);
      const value = work((syscall, ...args) =>
        this.position === 'before'
          ? this.execute(Object.fromEntries(args.entries()), syscall)
          : this.inject(instruction, syscall, args),
      );
      if (position === 'before' && this.position === 'after') {
        // Any call that the filter stops will do, because the kernel reads the registers again after the stop.
        this.setRegister(REGISTER.pc, instruction);
        this.setRegister(REGISTER.nextCall, READ);
        this.storeRegisters();
        this.#runUntil(PTRACE.cont, (status) => stopEvent(status) === PTRACE_EVENT.seccomp);
        this.#hasChangedFirstArgument = this.#isCallReplaced;
      }
      return value;
    });
    this.#registers.set(actual);
    this.storeRegisters();
    this.#registers.set(cached);
    this.position = position;
    return result;
  }

  /** Makes the thread appear to stand at another call, until the returned function is called. */
  replaceCall(syscall: number, changes: ArgumentChanges): () => void {
    const registers = this.#registers.slice();
    const original = this.syscall;
    const wasReplaced = this.#isCallReplaced;
    this.#setArguments(changes);
    this.syscall = syscall;
    this.#isCallReplaced = true;
    return () => {
      this.#registers.set(registers);
      this.syscall = original;
      this.#isCallReplaced = wasReplaced;
    };
  }

  /** Changes an argument of the call that the kernel is about to run. The register keeps the new value. */
  setArgument(index: number, value: number): void {
    this.setRegister(ARGUMENT_REGISTERS[index]!, value);
    this.storeRegisters();
  }

  /** Edits the `siginfo_t` of the signal that the thread is stopped for. */
  editSignalInfo(edit: (info: Buffer) => void): void {
    const info = Buffer.alloc(SIGNAL_INFO.size);
    sys.ptraceData(SIGNAL_INFO.get, this.tid, 0, info);
    edit(info);
    sys.ptraceData(SIGNAL_INFO.set, this.tid, 0, info);
  }

  /** Runs `work` with all of the thread's signals blocked. */
  runWithSignalsBlocked<Result>(work: () => Result): Result {
    const mask = Buffer.alloc(8);
    sys.ptraceData(SIGNAL_MASK.get, this.tid, 8, mask);
    sys.ptraceData(SIGNAL_MASK.set, this.tid, 8, Buffer.alloc(8, 0xff));
    const result = work();
    sys.ptraceData(SIGNAL_MASK.set, this.tid, 8, mask);
    return result;
  }

  /** Runs the thread to the next entry or exit of a system call. */
  runToSyscallStop(): number {
    return this.#runUntil(PTRACE.syscall, (status) => stopSignal(status) === SYSCALL_STOP);
  }

  #runUntil(request: number, isReached: (status: number) => boolean): number {
    for (;;) {
      sys.ptrace(request, this.tid, 0, 0);
      const status = this.#stopWaiter.nextStatus(this.tid);
      if (!isStop(status)) throw new ThreadEndedError(status);
      if (isReached(status)) return status;
    }
  }

  /** Only where needed, because a further call would make the kernel forget the signal mask of a `ppoll`. */
  #renewKernelCopy(): void {
    if (KERNEL_COPIES_ARGUMENT && this.#hasChangedFirstArgument) this.execute({}, GETPID);
  }

  #returnFromCall(result: number): number {
    this.pendingResult = undefined;
    const status = this.runToSyscallStop();
    this.loadRegisters();
    this.setRegister(REGISTER.result, result);
    this.storeRegisters();
    return status;
  }

  #runCallAt(instruction: number, syscall: number, changes: ArgumentChanges): number {
    const saved = this.#registers.slice();
    this.#setArguments(changes);
    this.setRegister(REGISTER.pc, instruction);
    this.setRegister(REGISTER.nextCall, syscall);
    this.storeRegisters();
    this.runToSyscallStop();
    this.runToSyscallStop();
    const result = this.#takeResult(saved);
    this.storeRegisters();
    return result;
  }

  #signalWords(): Int32Array {
    const info = new Int32Array(SIGNAL_INFO.size / 4);
    sys.ptraceData(SIGNAL_INFO.get, this.tid, 0, info);
    return info;
  }

  #setArguments(changes: ArgumentChanges): void {
    this.#hasChangedFirstArgument ||= changes[0] !== undefined;
    for (const [index, value] of Object.entries(changes))
      this.setRegister(ARGUMENT_REGISTERS[Number(index)]!, value);
  }

  #takeResult(saved: Int32Array): number {
    this.loadRegisters();
    const result = this.register(REGISTER.result);
    this.#registers.set(saved);
    return result;
  }
}
