/** Tells which memory an instruction is about to use. */
import type { Access, OperandReader } from '../operand-reader.ts';
import { BASE_REGISTER_CODES, Decoder } from './decoder.ts';
import { decode } from './instructions.ts';
import { operandSize } from './operand-size.ts';
import { REGISTERS, REGISTERS_BY_NUMBER } from './registers.ts';

const EVEX = 0x62;
/** The number that stands for no index register. */
const NO_INDEX = 4;
/** Moves, exchanges, shifts and bit operations whose destination is their memory operand. */
const STORING_OPCODES = new Set([
  0x86, 0x87, 0x88, 0x89, 0x8f, 0xc0, 0xc1, 0xc6, 0xc7, 0xd0, 0xd1, 0xd2, 0xd3, 0x111, 0x113, 0x117, 0x129,
  0x12b, 0x17f, 0x1ab, 0x1b0, 0x1b1, 0x1b3, 0x1bb, 0x1c0, 0x1c1, 0x1c3, 0x1d6, 0x1e7, 0x2f1, 0x314, 0x315,
  0x316, 0x317, 0x319, 0x339,
]);

const { rax, rbx, rcx, rdi, rsi, r14 } = REGISTERS;

export const operands: OperandReader = {
  accessOf,
  firstArgument: rdi,
  goArguments: [rax, rbx, rcx, rdi, rsi],
  goroutine: r14,
};

function accessOf(bytes: Buffer, pc: number, register: (index: number) => number): Access | undefined {
  const decoder = new Decoder();
  if (!decoder.decode(bytes, 0)) return undefined;
  const instruction = decode(bytes, pc, decoder.length, false)![0]!;
  // EVEX scales its displacements by a size that depends on the instruction.
  const hasAddress = instruction.base !== 'none' && bytes[0] !== EVEX;
  return {
    instruction,
    address: hasAddress ? operandAddress(decoder, bytes, pc, register) : undefined,
    size: hasAddress ? operandSize(decoder, bytes) : 0,
    isWrite: isStore(decoder, bytes),
  };
}

function operandAddress(
  { base, displacement, length, operandOffset, hasHighIndex }: Decoder,
  bytes: Buffer,
  pc: number,
  register: (index: number) => number,
): number {
  if (base === BASE_REGISTER_CODES.rip) return pc + length + displacement;
  const valueOf = (number: number): number => register(REGISTERS_BY_NUMBER[number]!);
  const modrm = bytes[operandOffset]!;
  const sib = bytes[operandOffset + 1]!;
  const hasSib = (modrm & 7) === 4;
  const index = hasSib ? ((sib >> 3) & 7) + (hasHighIndex ? 8 : 0) : NO_INDEX;
  return (
    (base < 0 ? 0 : valueOf(base)) +
    (index === NO_INDEX ? 0 : valueOf(index) * 2 ** (sib >> 6)) +
    (modrm >> 6 === 1 ? bytes.readInt8(operandOffset + (hasSib ? 2 : 1)) : displacement)
  );
}

function isStore({ opcode, extension, isVector, operandOffset }: Decoder, bytes: Buffer): boolean {
  // Arithmetic, of which the eighth operation is `cmp`.
  if (opcode < 0x40) return (opcode & 7) < 2 && opcode >> 3 !== 7;
  if (opcode >= 0x80 && opcode <= 0x83) return extension !== 7;
  if (opcode === 0xf6 || opcode === 0xf7) return extension === 2 || extension === 3; // not, neg
  if (opcode === 0xfe || opcode === 0xff) return extension < 2; // inc, dec
  if (opcode >= 0xd9 && opcode <= 0xdf && opcode % 2 === 1) return ![0, 4, 5].includes(extension); // x87
  if (opcode === 0x1ba) return extension > 4; // bts, btr, btc
  // With the prefix F3, `movd` to memory becomes `movq` from it.
  if (opcode === 0x17e) return isVector ? (bytes[operandOffset - 2]! & 3) !== 2 : bytes[0] !== 0xf3;
  return STORING_OPCODES.has(opcode) || (opcode >> 4 === 0x19 && !isVector); // setcc
}
