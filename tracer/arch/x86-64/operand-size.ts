/** Tells how many bytes of memory a move or an integer operation uses. */
import type { Decoder } from './decoder.ts';

/** Instructions whose operand has 2, 4 or 8 bytes, besides the arithmetic below 0x40. */
const INTEGER_OPCODES = new Set([
  0x69, 0x6b, 0x81, 0x83, 0x85, 0x87, 0x89, 0x8b, 0xc1, 0xc7, 0xd1, 0xd3, 0xf7, 0x1af, 0x1b1, 0x1c1,
]);
/** The prefixes that the field `pp` of VEX stands for. */
const VEX_PREFIXES = [undefined, 0x66, 0xf3, 0xf2];

interface Prefixes {
  /** The prefix that selects among vector instructions, or makes an integer short. */
  readonly selector: number | undefined;
  readonly isWide: boolean;
  readonly vectorBytes: number;
}

/** `decoder` has decoded the start of `bytes`. Other instructions count as one byte. */
export function operandSize(decoder: Decoder, bytes: Buffer): number {
  const { opcode, extension } = decoder;
  const { selector, isWide, vectorBytes } = readPrefixes(decoder, bytes);
  if (
    INTEGER_OPCODES.has(opcode) ||
    (opcode < 0x40 && opcode % 2 === 1) ||
    (opcode === 0xff && extension < 2)
  )
    return isWide ? 8 : selector === 0x66 ? 2 : 4;
  switch (opcode) {
    case 0x63: // movsxd
      return 4;
    case 0x1b7: // movzx
    case 0x1bf: // movsx
      return 2;
    case 0x110: // movups, movss, movsd
    case 0x111:
      return selector === 0xf3 ? 4 : selector === 0xf2 ? 8 : vectorBytes;
    case 0x128: // movaps
    case 0x129:
      return vectorBytes;
    case 0x16f: // movdqa, movdqu
    case 0x17f:
    case 0x1d4: // paddq
    case 0x1fe: // paddd
      return selector === undefined ? 8 : vectorBytes;
    case 0x16e: // movd, movq
    case 0x17e:
      return isWide || selector === 0xf3 ? 8 : 4;
    case 0x1d6: // movq
      return 8;
    case 0x1c7: // cmpxchg8b, cmpxchg16b
      return isWide ? 16 : 8;
    default:
      return 1;
  }
}

function readPrefixes({ opcode, operandOffset, isVector }: Decoder, bytes: Buffer): Prefixes {
  if (isVector) {
    const last = bytes[operandOffset - 2]!;
    return {
      selector: VEX_PREFIXES[last & 3],
      isWide: bytes[0] === 0xc4 && last >= 0x80,
      vectorBytes: (last & 4) === 0 ? 16 : 32,
    };
  }
  const prefixes = bytes.subarray(0, operandOffset - (opcode < 0x100 ? 1 : 2));
  return {
    selector: prefixes.findLast((prefix) => VEX_PREFIXES.includes(prefix)),
    isWide: ((prefixes.at(-1) ?? 0) & 0xf8) === 0x48,
    vectorBytes: 16,
  };
}
