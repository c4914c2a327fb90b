/** Decodes the length, the opcode and the memory operand of x86-64 instructions. */

/**
 * What follows each opcode, in rows of 16:
 *
 *   .  nothing                      m  ModRM                      p  the byte is a prefix
 *   b  1 byte                       B  ModRM and 1 byte           x  invalid, or handled separately
 *   z  2 or 4 bytes                 Z  ModRM and 2 or 4 bytes     t  ModRM, and an immediate for `test`
 *   w  2 bytes    e  3 bytes        d  4 bytes                    q  2, 4 or 8 bytes      a  an address
 */
const ONE_BYTE_FORMS = parseOpcodeTable(`
  mmmmbzxxmmmmbzxx mmmmbzxxmmmmbzxx mmmmbzpxmmmmbzpx mmmmbzpxmmmmbzpx
  pppppppppppppppp ................ xxxmppppzZbB.... bbbbbbbbbbbbbbbb
  BZxBmmmmmmmmmmmm ..........x..... aaaa....bz...... bbbbbbbbqqqqqqqq
  BBw.xxBZe.w..bx. mmmmxxx.mmmmmmmm bbbbbbbbddxb.... p.pp..tt......mm`);
/** The same for opcodes after 0F. */
const TWO_BYTE_FORMS = parseOpcodeTable(`
  mmmmx.....x.xm.B mmmmmmmmmmmmmmmm bbbbxxxxmmmmmmmm ......x.xxxxxxxx
  mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm BBBBmmm.mmxxmmmm
  dddddddddddddddd mmmmmmmmmmmmmmmm ...mBmmm...mBmmm mmmmmmmmmmBmmmmm
  mmBmBBBm........ mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm mmmmmmmmmmmmmmmm`);
/** The forms of the other opcode maps: 0F38, 0F3A, those of AVX-512's half precision, and those of AMD's XOP. */
const FORMS_BY_OPCODE_MAP: Readonly<Record<number, string>> = {
  2: 'm',
  3: 'B',
  5: 'm',
  6: 'm',
  8: 'B',
  9: 'm',
  10: 'D',
};
const FIXED_SIZES: Readonly<Record<string, number>> = { b: 1, B: 1, w: 2, e: 3, d: 4, D: 4 };
const MAX_INSTRUCTION_BYTES = 15;
const REX_B = 1;
const REX_X = 2;
const REX_W = 8;

/** Values of `Decoder.base`. Other registers have their usual numbers. */
export const BASE_REGISTER_CODES = { none: -1, absolute: -2, rip: -3, rsp: 4, rbp: 5, r14: 14 } as const;

function parseOpcodeTable(rows: string): readonly string[] {
  return [...rows.replaceAll(/\s/g, '')];
}

/** The fields describe the last decoded instruction. They are reused, because a binary has millions of instructions. */
export class Decoder {
  length = 0;
  /** The last byte of the opcode, plus 0x100 times the number of its map: 0x105 is `0F 05`. */
  opcode = 0;
  /** The `reg` field of the ModRM byte, which extends some opcodes. */
  extension = 0;
  /** The base register of the memory operand. */
  base: number = BASE_REGISTER_CODES.none;
  /** The displacement of the memory operand, if it has 32 bits. */
  displacement = 0;
  /** The immediate operand or the distance of a branch, if it has 8 or 32 bits. */
  immediate = 0;
  /** Where the ModRM byte is in the code, and whether its index register is one of r8 to r15. */
  operandOffset = 0;
  hasHighIndex = false;
  hasLock = false;
  /** Whether the instruction has the prefix `fs` or `gs`, which address thread-local storage. */
  isThreadLocal = false;
  /** Whether the instruction has a VEX, EVEX or XOP prefix. */
  isVector = false;

  /** Returns false if the bytes at `start` are not an instruction that ends within `code`. */
  decode(code: Buffer, start: number): boolean {
    if (start + MAX_INSTRUCTION_BYTES * 2 <= code.length) return this.#decode(code, start);
    const padded = Buffer.concat([code.subarray(start)], MAX_INSTRUCTION_BYTES * 2);
    return this.#decode(padded, 0) && start + this.length <= code.length;
  }

  #decode(code: Buffer, start: number): boolean {
    let at = start;
    let rex = 0;
    let isShort = false;
    let hasShortAddress = false;
    let hasRepne = false;
    this.hasLock = this.isThreadLocal = false;
    for (; ONE_BYTE_FORMS[code[at]!] === 'p'; at++) {
      if (at - start === MAX_INSTRUCTION_BYTES) return false;
      const prefix = code[at]!;
      rex = prefix >> 4 === 4 ? prefix : 0;
      if (prefix === 0x66) isShort = true;
      else if (prefix === 0x67) hasShortAddress = true;
      else if (prefix === 0xf2) hasRepne = true;
      else if (prefix === 0xf0) this.hasLock = true;
      else if (prefix === 0x64 || prefix === 0x65) this.isThreadLocal = true;
    }

    const first = code[at]!;
    const second = code[at + 1]!;
    let map = 0;
    this.isVector =
      first === 0xc4 || first === 0xc5 || first === 0x62 || (first === 0x8f && (second & 31) >= 8);
    if (this.isVector) {
      map = first === 0xc5 ? 1 : second & (first === 0x62 ? 7 : 31);
      if (map === 0 || map >= 8 !== (first === 0x8f)) return false;
      rex = first === 0xc5 ? 0 : (~second >> 5) & (REX_B | REX_X);
      at += first === 0xc5 ? 2 : first === 0x62 ? 4 : 3;
    } else if (first === 0x0f) {
      map = second === 0x38 ? 2 : second === 0x3a ? 3 : 1;
      at += map === 1 ? 1 : 2;
    }
    const byte = code[at++]!;
    this.opcode = map * 0x100 + byte;
    let form = map === 0 ? ONE_BYTE_FORMS[byte] : map === 1 ? TWO_BYTE_FORMS[byte] : FORMS_BY_OPCODE_MAP[map];
    if (this.isVector && map === 1 && form !== 'B' && byte !== 0x77) form = 'm';
    if (form === undefined || form === 'x') return false;

    this.base = BASE_REGISTER_CODES.none;
    this.extension = this.displacement = 0;
    if (form === 'm' || form === 'B' || form === 'Z' || form === 't' || form === 'D')
      at = this.#readOperand(code, at, rex);

    const operandSize = isShort && (rex & REX_W) === 0 ? 2 : 4;
    let size: number;
    if (form === 'z' || form === 'Z') size = operandSize;
    else if (form === 't') size = this.extension > 1 ? 0 : byte === 0xf6 ? 1 : operandSize;
    else if (form === 'q') size = (rex & REX_W) === 0 ? operandSize : 8;
    else if (form === 'a') size = hasShortAddress ? 4 : 8;
    else if (this.opcode === 0x178 && !this.isVector) size = isShort || hasRepne ? 2 : 0; // extrq and insertq
    else size = form === 'm' ? 0 : (FIXED_SIZES[form] ?? 0);
    this.length = at + size - start;
    if (this.length > MAX_INSTRUCTION_BYTES) return false;
    this.immediate = size === 1 ? code.readInt8(at) : size === 4 ? code.readInt32LE(at) : 0;
    return true;
  }

  /** Reads the ModRM byte, the SIB byte and the displacement. Returns the position after them. */
  #readOperand(code: Buffer, from: number, rex: number): number {
    let at = (this.operandOffset = from);
    this.hasHighIndex = (rex & REX_X) !== 0;
    const modrm = code[at++]!;
    const mode = modrm >> 6;
    this.extension = (modrm >> 3) & 7;
    if (mode === 3) return at;
    const hasSib = (modrm & 7) === 4;
    const register = (hasSib ? code[at++]! : modrm) & 7;
    if (mode === 0 && register === 5)
      this.base = hasSib ? BASE_REGISTER_CODES.absolute : BASE_REGISTER_CODES.rip;
    else this.base = register + ((rex & REX_B) === 0 ? 0 : 8);
    if (mode === 1) return at + 1;
    if (mode === 0 && this.base >= 0) return at;
    this.displacement = code.readInt32LE(at);
    return at + 4;
  }
}
