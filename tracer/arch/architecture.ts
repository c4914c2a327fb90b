/** What the tracer needs to know about a processor architecture. See README.md in this folder. */

/** How control leaves an instruction. `stop` is a return or a trap. */
export type ControlFlow = 'next' | 'call' | 'branch' | 'jump' | 'stop';

/** What the address of a memory access is relative to. Go keeps the current goroutine in a register of its own. */
export type AddressBase = 'none' | 'absolute' | 'pc' | 'stack' | 'frame' | 'goroutine' | 'other';

export interface Instruction {
  readonly address: number;
  readonly flow: ControlFlow;
  /** The destination of a direct call, branch or jump. */
  readonly target: number | undefined;
  /** The base of the memory that the instruction reads or writes. */
  readonly base: AddressBase;
  /** The address in the memory operand, if it is fixed. An instruction may compute one without accessing it. */
  readonly operand: number | undefined;
  readonly isAtomic: boolean;
  /** Whether it only moves a constant or a local value between registers and the stack. */
  readonly isCopy: boolean;
  /** Whether it is a no-op, as compilers use to align code. */
  readonly isPadding: boolean;
  /** Whether a breakpoint here can be passed with one single step, unnoticed. */
  readonly isSteppable: boolean;
  /** Whether a path from the function's entry is known to lead here. */
  isReached: boolean;
}

type Offsets<Name extends string> = Readonly<Record<Name, number>>;

/** Data and pure functions, which the harness uses too. */
export interface Architecture {
  /** As in `process.arch`, and as people write it. */
  readonly id: string;
  readonly name: string;
  /** `e_machine` in ELF files, and `arch` in `seccomp_data`. */
  readonly elfMachine: number;
  readonly seccompId: number;
  /** The names of the system calls from number 0 on. Those from 424 on are the same everywhere. */
  readonly syscallNames: string;
  /** Calls that have a handler but exist only on other processors, as `open` and `fork` do for arm64. */
  readonly absentSyscalls: readonly string[];
  readonly stat: Offsets<
    | 'size'
    | 'device'
    | 'inode'
    | 'links'
    | 'mode'
    | 'user'
    | 'group'
    | 'special'
    | 'length'
    | 'accessed'
    | 'modified'
    | 'changed'
  >;

  /** Indices of words in `user_regs_struct`. `call` has the number of the current system call, and `nextCall` that of one to be made. */
  readonly registers: Offsets<'pc' | 'sp' | 'fp' | 'threadPointer' | 'call' | 'nextCall' | 'result'>;
  readonly argumentRegisters: readonly number[];
  /** The sizes of `user_regs_struct` and `user_fpregs_struct`. */
  readonly registerBytes: Offsets<'general' | 'float'>;
  readonly syscallInstruction: Buffer;
  /** Without randomization: the ends of the stack and of other mappings, and the start of a position-independent program. */
  readonly layout: Offsets<'stackTop' | 'mappingsTop' | 'programBase'>;
  /** The instruction that traps, how far after its start the thread then stands, and the signal's `si_code`. */
  readonly breakpoint: {
    readonly instruction: Buffer;
    readonly advance: number;
    readonly signalCode: number;
  };
  /** The position of the argument of `clone` that receives the child's id in the child. */
  readonly cloneChildIdArgument: number;

  readonly code: {
    /** Decodes `size` bytes that are loaded at `address`. Returns undefined if they are not whole instructions. */
    decode(bytes: Buffer, address: number, size: number, hasFixedAddress: boolean): Instruction[] | undefined;
    /** Each takes the bytes from the start of a function on. */
    isLibraryStub(bytes: Buffer): boolean;
    setsFramePointer(bytes: Buffer): boolean;
    /** Returns offsets that may lie within an instruction whose result differs between runs and that cannot be made to fault. */
    findUnrepeatable(bytes: Buffer): number[];
    /** Returns a trap of the same length for `Processor.emulate`, if `bytes` start with such an instruction. */
    trapFor(bytes: Buffer): Buffer | undefined;
  };

  readonly stacks: {
    /** DWARF's numbers of the registers. */
    readonly dwarf: Offsets<'sp' | 'fp'>;
    /** A function that calls no other may use this many bytes below the stack pointer. */
    readonly redZone: number;
    /** Returns the stack pointers that are saved in the frames of signal handlers on `stack`. */
    interruptedStackPointers(stack: Buffer): number[];
    /** If `sp` is the stack pointer after a signal handler has returned, returns the registers that the signal interrupted. */
    interruptedRegisters(
      sp: number,
      read: (address: number, length: number) => Buffer,
    ): Readonly<Record<'pc' | 'sp' | 'fp', number>> | undefined;
    /** Returns the registers of a goroutine whose thread has switched to its system stack to report a panic. */
    goroutineRegisters(registers: Buffer, read: (address: number, length: number) => Buffer): Buffer;
  };

  /** Replaces the vDSO's functions under the tracer, and reads the page of `kernel/clock-page.ts`. */
  readonly clock: {
    readonly code: Buffer;
    /** Returns the instructions that redirect each vDSO function to `code` at `address`, by symbol. */
    jumps(address: number): ReadonlyMap<string, Buffer>;
  };
  /** Serves calls that cannot wait inside the process (`calls/in-process/`). */
  readonly inProcess: {
    readonly code: Buffer;
    /** The offset in `code` after its only system call instruction. */
    readonly callEnd: number;
    readonly jumpBytes: number;
    /** Each returns instructions, for the address `from`. `code` is entered after `passSite` and `enter`. */
    jump(from: number, to: number): Buffer;
    passSite(from: number, site: number): Buffer;
    enter(address: number): Buffer;
  };
  /** Replaces the vDSO's functions in real time, for clock faults. */
  readonly skewedClock: {
    readonly code: Buffer;
    readonly entryOffsets: Readonly<Record<string, number>>;
    jump(from: number, to: number): Buffer;
  };

  readonly gdb: {
    readonly architecture: string;
    /** Converts the general registers, followed by the floating-point ones, into the answer to `g`. */
    encodeRegisters(registers: Buffer): Buffer;
  };
}

/** The part of a `Thread` that a `Processor` works on. */
export interface StoppedThread {
  readonly memory: { read(address: number, length: number): Buffer };
  loadRegisters(): void;
  storeRegisters(): void;
  register(index: number): number;
  registerLow32(index: number): number;
  setRegister(index: number, value: number): void;
  setRegisterBytes(index: number, bytes: Uint8Array): void;
}

/** Where emulated instructions get their results. */
export interface EmulationSources {
  /** Reads the virtual clock, in ns. */
  now(): number;
  cpu(): number;
  randomBytes(length: number): Buffer;
}

export interface Watch {
  readonly address: number;
  readonly length: number;
  readonly includesReads: boolean;
}

type RunCall = (name: string, first: number, second: number) => number;

/** Operations that make system calls, so only the tracer's process can load them. */
export interface Processor {
  /** Each fills a buffer of `Architecture.registerBytes`, and returns a negative error number if the thread is not stopped. */
  readRegisters(tid: number, into: NodeJS.TypedArray): number;
  readFloatRegisters(tid: number, into: NodeJS.TypedArray): number;
  writeRegisters(tid: number, from: NodeJS.TypedArray): void;
  /** `index` is one of `Architecture.registers`. */
  readRegister(tid: number, index: number): number;
  writeRegister(tid: number, index: number, value: number): void;
  /** Call with the registers loaded. */
  runs64BitCode(thread: StoppedThread): boolean;
  /** Each makes an instruction fault in a thread and its future children: the cycle counter's, and that which describes the processor. */
  trapCounter(run: RunCall): number;
  trapIdentification(run: RunCall): void;
  /** Call when a thread is stopped for a signal. Returns false if the cause is not an emulated instruction. */
  emulate(thread: StoppedThread, signal: number, sources: EmulationSources): boolean;
  /** Gives the tracer the same traps as its threads while `work` runs, which makes switches between them faster. */
  withTraps<Result>(work: () => Result): Result;
  /** Call before a thread is resumed. */
  renewTraps(): void;
  /** Call before the tracer starts a process. */
  suspendTraps(): void;
  /** Removes what a single step has left in the registers. */
  hideSingleStep(thread: StoppedThread): void;
  /** Replaces a thread's watchpoints. Watches beyond the processor's number are ignored. */
  setWatches(tid: number, watches: readonly Watch[]): void;
  /** Returns the watches that the thread's last instruction has hit, once. */
  takeWatchHits<Range extends Watch>(tid: number, watches: readonly Range[]): Range[];
}
