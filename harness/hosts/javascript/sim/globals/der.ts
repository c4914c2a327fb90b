/** As much of DER (X.690) as keys and signatures need. */
const INTEGER = 0x02;
export const OCTET_STRING = 0x04;
export const SEQUENCE = 0x30;

interface Element {
  /** With the tag and the length. */
  readonly whole: Buffer;
  readonly content: Buffer;
}

/** The elements share their memory with `bytes`. */
function elementsOf(bytes: Buffer): Element[] {
  if (bytes.length === 0) return [];
  const lengthBytes = bytes[1]! < 0x80 ? 0 : bytes[1]! - 0x80;
  const start = 2 + lengthBytes;
  const end = start + (lengthBytes === 0 ? bytes[1]! : bytes.readUIntBE(2, lengthBytes));
  const first = { whole: bytes.subarray(0, end), content: bytes.subarray(start, end) };
  return [first, ...elementsOf(bytes.subarray(end))];
}

/** Returns a member of a sequence. Each further index leads into a nested one. */
export const memberOf = (sequence: Buffer, ...path: number[]): Element =>
  path.reduce((outer, index) => elementsOf(outer.content)[index]!, elementsOf(sequence)[0]!);

export function encode(tag: number, ...parts: Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const length = bytesOfNumber(BigInt(content.length));
  const header = content.length < 0x80 ? [tag] : [tag, 0x80 + length.length];
  return Buffer.concat([Buffer.from(header), length, content]);
}

/** The highest bit is the sign. */
export const encodeInteger = (value: bigint): Buffer =>
  encode(INTEGER, bytesOfNumber(value, Math.floor(bitsOf(value) / 8) + 1));

export const bitsOf = (value: bigint): number => value.toString(2).length;

export const numberOf = (bytes: Buffer): bigint => BigInt(`0x${bytes.toString('hex')}`);

export const bytesOfNumber = (value: bigint, length = Math.ceil(bitsOf(value) / 8)): Buffer =>
  Buffer.from(value.toString(16).padStart(2 * length, '0'), 'hex');
