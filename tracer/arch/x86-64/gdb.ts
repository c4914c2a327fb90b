/** The registers in the order and format that gdb expects. */

/** Indices in `user_regs_struct`, in gdb's order: rax to r15 and rip, then the flags and segments, then the rest. */
const REGISTERS_64_BIT = [10, 5, 11, 12, 13, 14, 4, 19, 9, 8, 7, 6, 3, 2, 1, 0, 16];
const REGISTERS_32_BIT = [18, 17, 20, 23, 24, 25, 26];
const TRAILING_REGISTERS = [15, 21, 22];
/** Offsets in `user_fpregs_struct`, which follows. */
const FLOAT_REGISTER_OFFSETS = 216;
const FXSAVE_OFFSETS = {
  control: 0,
  status: 2,
  tags: 4,
  opcode: 6,
  instruction: 8,
  operand: 16,
  mxcsr: 24,
  stack: 32,
  xmm: 160,
} as const;

export function encodeRegisters(registers: Buffer): Buffer {
  const general = (indices: readonly number[], size: number): Buffer[] =>
    indices.map((index) => registers.subarray(index * 8, index * 8 + size));
  const float = (at: number, size: number): Buffer =>
    registers.subarray(FLOAT_REGISTER_OFFSETS + at, FLOAT_REGISTER_OFFSETS + at + size);
  const control = [
    float(FXSAVE_OFFSETS.control, 2),
    float(FXSAVE_OFFSETS.status, 2),
    encodeX87TagWord(float(FXSAVE_OFFSETS.tags, 1)[0]!),
    ...[FXSAVE_OFFSETS.instruction, FXSAVE_OFFSETS.operand].flatMap((at) => [float(at + 4, 4), float(at, 4)]),
    float(FXSAVE_OFFSETS.opcode, 2),
  ];
  return Buffer.concat([
    ...general(REGISTERS_64_BIT, 8),
    ...general(REGISTERS_32_BIT, 4),
    ...Array.from({ length: 8 }, (_, index) => float(FXSAVE_OFFSETS.stack + index * 16, 10)),
    ...control.map((bytes) => Buffer.concat([bytes], 4)),
    float(FXSAVE_OFFSETS.xmm, 256),
    float(FXSAVE_OFFSETS.mxcsr, 4),
    ...general(TRAILING_REGISTERS, 8),
  ]);
}

/** The kernel has one bit for each x87 register that is in use. gdb has two, which are both set if it is empty. */
function encodeX87TagWord(inUse: number): Buffer {
  const word = [0, 1, 2, 3, 4, 5, 6, 7].reduce(
    (tags, bit) => ((inUse >> bit) & 1 ? tags : tags | (3 << (2 * bit))),
    0,
  );
  return Buffer.of(word & 0xff, word >> 8);
}
