/** What order experiments need to know about a processor: which data an instruction or a call is about to use. */
import type { Instruction } from './architecture.ts';

export interface Access {
  readonly instruction: Instruction;
  /** The memory that the instruction reads or writes. */
  readonly address: number | undefined;
  /** The number of bytes accessed at `address`. For an uncommon instruction, this is a lower bound. */
  readonly size: number;
  readonly isWrite: boolean;
}

/** Registers are given by their index, as in `Architecture.registers`. */
export interface OperandReader {
  /** `bytes` start with the instruction at `pc`. Returns undefined if it cannot be decoded. */
  accessOf(bytes: Buffer, pc: number, register: (index: number) => number): Access | undefined;
  /** The first argument of a C function. */
  readonly firstArgument: number;
  /** The first five arguments of a Go function, and the current goroutine. */
  readonly goArguments: readonly number[];
  readonly goroutine: number;
}
