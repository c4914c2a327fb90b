/**
 * `rdrand`, `rdseed` and `rdpid`: an optional prefix, an optional REX prefix, `0F C7`, and a ModRM byte that names a register.
 * Their trap is `int3`, the same prefixes, the invalid opcode `D6` and the same ModRM byte, which no program contains.
 */
const OPCODE = Buffer.from('0fc7', 'hex');
const INSTRUCTION = /^((?:66)?(?:4.)?)0fc7(f.)|^(f3(?:4.)?)0fc7(f[89a-f])/;
const TRAP = /^cc(66|f3)?(?:4(.))?d6f(.)/;
export const MAX_TRAP_BYTES = 5;
const REX_B = 1;
const REX_W = 8;

export interface TrappedInstruction {
  readonly length: number;
  /** The number of the destination. */
  readonly register: number;
  /** The number of random bytes, or undefined for `rdpid`. */
  readonly size: number | undefined;
}

export function findUnrepeatable(bytes: Buffer): number[] {
  const offsets: number[] = [];
  for (let at = 0; (at = bytes.indexOf(OPCODE, at)) >= 0; at++) if (bytes[at + 2]! >= 0xf0) offsets.push(at);
  return offsets;
}

export function trapFor(bytes: Buffer): Buffer | undefined {
  const match = INSTRUCTION.exec(bytes.toString('hex', 0, MAX_TRAP_BYTES));
  return match === null
    ? undefined
    : Buffer.from(`cc${match[1] ?? match[3]}d6${match[2] ?? match[4]}`, 'hex');
}

export function parseTrap(bytes: Buffer): TrappedInstruction | undefined {
  const match = TRAP.exec(bytes.toString('hex'));
  if (match === null) return undefined;
  const [whole, prefix, rexDigit = '0', operand] = match;
  const rex = parseInt(rexDigit, 16);
  return {
    length: whole.length / 2,
    register: (parseInt(operand!, 16) & 7) + ((rex & REX_B) === 0 ? 0 : 8),
    size: prefix === 'f3' ? undefined : (rex & REX_W) !== 0 ? 8 : prefix === '66' ? 2 : 4,
  };
}
