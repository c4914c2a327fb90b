/** Tells which memory an instruction is about to use. */
import type { Access, OperandReader } from '../operand-reader.ts';
import { hasBit, INSTRUCTION_BYTES, rm, rn, wordAt } from './encoding.ts';
import { decode } from './instructions.ts';
import { REGISTERS, ZERO_REGISTER } from './registers.ts';
import { accessBytes, decodeTransfer, transferBytes } from './transfers.ts';

const INDEX_BIT = { isScaled: 12, has64Bits: 13, isSigned: 15 } as const;

export const operands: OperandReader = {
  accessOf,
  firstArgument: REGISTERS.x0,
  goArguments: [0, 1, 2, 3, 4],
  goroutine: REGISTERS.goroutine,
};

function accessOf(bytes: Buffer, pc: number, register: (index: number) => number): Access | undefined {
  const instruction = decode(bytes, pc, INSTRUCTION_BYTES)?.[0];
  if (instruction === undefined) return undefined;
  const word = wordAt(bytes);
  const transfer = decodeTransfer(word);
  if (transfer === undefined) return { instruction, address: undefined, size: 0, isWrite: false };
  const offset = transfer.offset === 'register' ? indexOffset(word, register) : transfer.offset;
  return {
    instruction,
    address: register(rn(word)) + offset,
    size: accessBytes(word),
    isWrite: transfer.isWrite,
  };
}

function indexOffset(word: number, register: (index: number) => number): number {
  const whole = rm(word) === ZERO_REGISTER ? 0 : register(rm(word));
  const low = hasBit(word, INDEX_BIT.isSigned) ? whole | 0 : whole >>> 0;
  const index = hasBit(word, INDEX_BIT.has64Bits) ? whole : low;
  return hasBit(word, INDEX_BIT.isScaled) ? index * transferBytes(word) : index;
}
