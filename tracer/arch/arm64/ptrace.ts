/** Reads and writes registers. The number of the current system call is a register set of its own. */
import { mapOwnMemory, sys } from '../../kernel/libc.ts';
import { encodeLongs, readLong, writeLong } from '../../kernel/memory.ts';
import { REGISTER_BYTES, REGISTERS } from './registers.ts';

const PTRACE = { getRegisterSet: 0x4204, setRegisterSet: 0x4205 } as const;
const IOVEC_BYTES = 16;
/** Is set in the processor's state after a single step. */
const STEP_FLAG = 1 << 21;

/** `ptrace` takes an `iovec`, so the registers pass through a mapping whose address is known. */
class RegisterSet {
  readonly bytes: Buffer;
  readonly #memory: Buffer;
  readonly #type: number;
  readonly #vector: number;

  constructor(type: number, size: number) {
    this.#type = type;
    const { address, bytes } = mapOwnMemory(IOVEC_BYTES + size, 'data');
    this.#vector = address;
    this.#memory = Buffer.from(bytes);
    encodeLongs(this.#vector + IOVEC_BYTES, size).copy(this.#memory);
    this.bytes = this.#memory.subarray(IOVEC_BYTES);
  }

  read(tid: number): number {
    this.#memory.writeUInt32LE(this.bytes.length, 8);
    return sys.ptrace(PTRACE.getRegisterSet, tid, this.#type, this.#vector);
  }

  /** Whether the last `read` has filled `bytes`. The kernel shortens the `iovec` to the size of the set. */
  get isComplete(): boolean {
    return this.#memory.readUInt32LE(8) === this.bytes.length;
  }

  write(tid: number): number {
    return sys.ptrace(PTRACE.setRegisterSet, tid, this.#type, this.#vector);
  }
}

const general = new RegisterSet(1, REGISTER_BYTES.general);
const floats = new RegisterSet(2, REGISTER_BYTES.float);
const systemCall = new RegisterSet(0x404, 4);
const scratch = Buffer.alloc(REGISTER_BYTES.all);

const bytesOf = ({ buffer, byteOffset, byteLength }: NodeJS.TypedArray): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);

export function readRegisters(tid: number, into: NodeJS.TypedArray): number {
  const result = general.read(tid) || systemCall.read(tid);
  if (result < 0) return result;
  const bytes = bytesOf(into);
  bytes.set(general.bytes);
  bytes.writeInt32LE(bytes.readInt32LE(REGISTERS.state * 8) & ~STEP_FLAG, REGISTERS.state * 8);
  writeLong(bytes, REGISTERS.call * 8, systemCall.bytes.readInt32LE());
  return result;
}

/** Call after `readRegisters`. A 32-bit thread has a smaller set. */
export const hasRead64BitRegisters = (): boolean => general.isComplete;

export function writeRegisters(tid: number, from: NodeJS.TypedArray): void {
  const bytes = bytesOf(from);
  bytes.copy(general.bytes);
  bytes.copy(systemCall.bytes, 0, REGISTERS.call * 8);
  general.write(tid);
  systemCall.write(tid);
}

export function readFloatRegisters(tid: number, into: NodeJS.TypedArray): number {
  const result = floats.read(tid);
  bytesOf(into).set(floats.bytes);
  return result;
}

export function readRegister(tid: number, index: number): number {
  readRegisters(tid, scratch);
  return readLong(scratch, index * 8);
}

export function writeRegister(tid: number, index: number, value: number): void {
  readRegisters(tid, scratch);
  writeLong(scratch, index * 8, value);
  writeRegisters(tid, scratch);
}
