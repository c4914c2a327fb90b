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

/** What an unwinder knows of a frame. */
export interface FrameRegisters extends Offsets<'pc' | 'sp' | 'fp'> {
  /** The link register. It is known only in the innermost frame, and in one that a signal has interrupted. */
  readonly link?: number | undefined;
}

/** Serves calls that cannot wait inside the process (`calls/in-process/`). */
export interface InProcessCode {
  readonly code: Buffer;
  /** The offset in `code` after its only system call instruction. */
  readonly callEnd: number;
  readonly jumpBytes: number;
  /** Each returns instructions, for the address `from`. `code` is entered after `passSite` and `enter`. */
  jump(from: number, to: number): Buffer;
  passSite(from: number, site: number): Buffer;
  enter(address: number): Buffer;
}

/** Data and pure functions, which the harness uses too. */
export interface Architecture {
  /** As in `process.arch`, and as people write it. */
  readonly id: string;
  readonly name: string;
  /** Whether the port has run only in an emulator. */
  readonly isExperimental: boolean;
  readonly requirements: {
    readonly linux: readonly [major: number, minor: number];
    /** Whether an older kernel is refused untried. Otherwise it may do, because distributions port features back. */
    readonly refusesOlderLinux: boolean;
    /** The description of each feature of the processor, by its name in `/proc/cpuinfo`. */
    readonly features: Readonly<Record<string, string>>;
  };
  /** The features that programs are not told of, because their instructions must be emulated. */
  readonly hiddenFeatures: {
    /** As in `/proc/cpuinfo`. */
    readonly names: readonly string[];
    /** By key of the auxiliary vector. */
    readonly bits: ReadonlyMap<number, number>;
  };
  /** `e_machine` in ELF files, and `arch` in `seccomp_data`. */
  readonly elfMachine: number;
  readonly seccompId: number;
  /** The names of the system calls from number 0 on, with `-` for an unused number. Those from 424 on are the same everywhere. */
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
    | 'blockSize'
    | 'accessed'
    | 'modified'
    | 'changed'
  >;
  /** The offsets of the times in `semid_ds`. */
  readonly semaphoreTimes: readonly number[];

  /**
   * Indices of the words that `Processor.readRegisters` reads. `call` has the number of the current system call, and `nextCall`
   * that of one to be made. `result` may be the register of the first argument. `link` receives the return address of a call.
   */
  readonly registers: Offsets<'pc' | 'sp' | 'fp' | 'call' | 'nextCall' | 'result'> & {
    readonly link?: number;
  };
  readonly argumentRegisters: readonly number[];
  /** The sizes of `user_regs_struct`, of that with the further words that `readRegisters` appends, and of `user_fpregs_struct`. */
  readonly registerBytes: Offsets<'general' | 'all' | 'float'>;
  readonly syscallInstruction: Buffer;
  /** Without randomization: the ends of the stack and of other mappings, and the start of a position-independent program. */
  layout(addressLimit: number, pageBytes: number): Offsets<'stackTop' | 'mappingsTop' | 'programBase'>;
  /** Whether the processor sees a store into code at once. If not, only the kernel may write code, because it flushes the caches. */
  readonly hasCoherentCode: boolean;
  /** The values of `si_code` after a single step, and after one over a system call. */
  readonly stepSignalCodes: readonly number[];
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
    /** For a compiler's helper function that stands for one atomic instruction, returns the offset of that instruction. */
    findOutlinedAtomic?(bytes: Buffer): number | undefined;
    /** Returns offsets that may lie within an instruction whose result differs between runs and that cannot be made to fault. */
    findUnrepeatable(bytes: Buffer): number[];
    /** If `bytes` start with such an instruction, returns one of the same length: a trap for `Processor.emulate`, or a repeatable substitute. */
    trapFor(bytes: Buffer): Buffer | undefined;
  };

  readonly stacks: {
    /** DWARF's numbers of the registers. */
    readonly dwarf: Offsets<'sp' | 'fp' | 'returnAddress'>;
    /** How many bytes a call pushes: the return address, or none if that goes into the link register. */
    readonly pushedBytes: number;
    /** Returns the offset of the return address in a Go frame of `size` bytes, or undefined if it is in the link register. */
    goReturnOffset(size: number): number | undefined;
    /** A function that calls no other may use this many bytes below the stack pointer. */
    readonly redZone: number;
    /** Returns the stack pointers that are saved in the frames of signal handlers on `stack`. */
    interruptedStackPointers(stack: Buffer): number[];
    /** If `sp` is the stack pointer after a signal handler has returned, returns the registers that the signal interrupted. */
    interruptedRegisters(
      sp: number,
      read: (address: number, length: number) => Buffer,
    ): FrameRegisters | undefined;
    /** Returns the registers of a goroutine whose thread has switched to its system stack to report a panic. */
    goroutineRegisters(registers: Buffer, read: (address: number, length: number) => Buffer): Buffer;
  };

  /** Replaces the vDSO's functions under the tracer, and reads the page of `kernel/clock-page.ts`. */
  readonly clock: {
    readonly code: Buffer;
    /** Returns the instructions that redirect each vDSO function to `code` at `address`, by symbol. */
    jumps(address: number): ReadonlyMap<string, Buffer>;
  };
  /** If absent, each of these calls stops its thread. The run is the same. */
  readonly inProcess?: InProcessCode;
  /** Replaces the vDSO's functions in real time, for clock faults. */
  readonly skewedClock: {
    readonly code: Buffer;
    readonly entryOffsets: Readonly<Record<string, number>>;
    jump(from: number, to: number): Buffer;
  };

  /** Absent if `debug` is not ported. */
  readonly gdb?: {
    readonly architecture: string;
    /** The index of the register that points to thread-local storage. */
    readonly threadPointer: number;
    /** Converts the general registers, followed by the floating-point ones, into the answer to `g`. */
    encodeRegisters(registers: Buffer): Buffer;
  };
}

/** The part of a `Thread` that a `Processor` works on. */
export interface StoppedThread {
  readonly memory: {
    read(address: number, length: number): Buffer;
    store(address: number, bytes: Buffer): void;
  };
  loadRegisters(): void;
  storeRegisters(): void;
  register(index: number): number;
  registerLow32(index: number): number;
  registerBytes(index: number): Buffer;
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
  /** Each fills a buffer of `Architecture.registerBytes` (`all` or `float`), and returns a negative error number if the thread is not stopped. */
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
  /** Renews the settings that `exec` resets. */
  afterExec?(run: RunCall): void;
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
  /**
   * Returns a function to call before each of a series of single steps, with the registers loaded. If a step would make the
   * next instruction fail, the function carries it out instead and returns true.
   */
  createStepEmulator?(thread: StoppedThread): () => boolean;
  /** Absent if `debug` is not ported. */
  readonly debugRegisters?: DebugRegisters;
}

interface DebugRegisters {
  /** Replaces a thread's watchpoints. Watches beyond the processor's number are ignored. */
  setWatches(tid: number, watches: readonly Watch[]): void;
  /** Returns the watches that the thread's last instruction has hit, once. */
  takeWatchHits<Range extends Watch>(tid: number, watches: readonly Range[]): Range[];
}
