/** What Java's probes and stacks need to know about a processor. See `java/probe-memory.ts`. */
import type { StoppedThread } from './architecture.ts';

export interface JavaMachine {
  /** The id of the architecture. On any other, a JVM runs without sites and without Java's stacks. */
  readonly architecture: string;
  /** Where `code` is mapped, far from the JVM's heaps. It starts with the native method of the probes. */
  readonly address: number;
  readonly code: Buffer;
  readonly offsets: Readonly<Record<'budgetTrap' | 'install', number>>;
  /** As long as a breakpoint. */
  readonly returnInstruction: Buffer;
  /** The registers with the first arguments of a C function. */
  readonly functionRegisters: readonly number[];
  /** Returns an argument that is a pointer. The thread must stand at the function's entry. */
  functionArgument(thread: StoppedThread, index: number): number;
  /** Returns code that runs the first instruction of the function at `address` and jumps to the second, if it can be moved. */
  detour(bytes: Buffer, address: number): Buffer | undefined;
  /** HotSpot's slots, in bytes from the frame pointer. The link is the saved frame pointer with the return address. */
  readonly frame: Readonly<
    Record<'returnAddress' | 'callerSp' | 'method' | 'bytecode' | 'callWrapper' | 'linkBytes', number>
  >;
}
