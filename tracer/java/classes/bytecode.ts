/** Decodes the instructions of a method, as far as moving them requires. */

export const OP = {
  ldcWide: 19,
  firstArrayLoad: 46,
  lastArrayLoad: 53,
  firstArrayStore: 79,
  lastArrayStore: 86,
  iinc: 132,
  firstBranch: 153,
  goto: 167,
  jsr: 168,
  tableSwitch: 170,
  lookupSwitch: 171,
  getStatic: 178,
  putField: 181,
  invokeStatic: 184,
  invokeInterface: 185,
  monitorEnter: 194,
  monitorExit: 195,
  wide: 196,
  ifNull: 198,
  gotoWide: 200,
} as const;

/** One digit for each opcode, in rows of 32. 0 stands for a variable length. */
const LENGTHS = Uint8Array.from(
  [
    '11111111111111112323322222111111',
    '11111111111111111111112222211111',
    '11111111111111111111111111111111',
    '11111111111111111111111111111111',
    '11113111111111111111111113333333',
    '33333333320011111133333335532311',
    '3311043355',
  ].join(''),
  Number,
);

interface Jump {
  /** The position of the operand in the method, and its size. */
  readonly at: number;
  readonly size: number;
  readonly target: number;
}

export interface Bytecode {
  readonly opcode: number;
  readonly start: number;
  readonly end: number;
  readonly jumps: readonly Jump[];
}

const NO_JUMPS: readonly Jump[] = [];

/** Returns where the operands of an instruction at `start` begin. Those of a switch are aligned. */
export function operandsAt(opcode: number, start: number): number {
  return opcode === OP.tableSwitch || opcode === OP.lookupSwitch ? (start + 4) & ~3 : start + 1;
}

export function decodeMethod(code: Buffer): Bytecode[] {
  const instructions: Bytecode[] = [];
  for (let start = 0; start < code.length;) {
    const instruction = decode(code, start);
    if (instruction.end > code.length) throw new RangeError('the last instruction is truncated');
    instructions.push(instruction);
    start = instruction.end;
  }
  return instructions;
}

function decode(code: Buffer, start: number): Bytecode {
  const opcode = code[start]!;
  const length = opcode === OP.wide ? (code[start + 1] === OP.iinc ? 6 : 4) : LENGTHS[opcode];
  if (length === undefined) throw new RangeError(`unknown opcode ${opcode}`);
  if (length > 0) {
    const isJump = (opcode >= OP.firstBranch && opcode <= OP.jsr) || opcode >= OP.ifNull;
    return {
      opcode,
      start,
      end: start + length,
      jumps: isJump ? [jumpAt(code, start, start + 1, length - 1)] : NO_JUMPS,
    };
  }
  const table = operandsAt(opcode, start);
  const isDense = opcode === OP.tableSwitch;
  const count = isDense
    ? code.readInt32BE(table + 8) - code.readInt32BE(table + 4) + 1
    : code.readInt32BE(table + 4);
  if (count < 0) throw new RangeError('a switch has a negative size');
  const jumps = [jumpAt(code, start, table, 4)];
  for (let index = 0; index < count; index++)
    jumps.push(jumpAt(code, start, table + 12 + index * (isDense ? 4 : 8), 4));
  return { opcode, start, end: table + (isDense ? 12 + 4 * count : 8 + 8 * count), jumps };
}

function jumpAt(code: Buffer, start: number, at: number, size: number): Jump {
  return { at, size, target: start + code.readIntBE(at, size) };
}
