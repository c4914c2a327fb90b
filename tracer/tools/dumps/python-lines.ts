/**
 * Reads `co_linetable` of CPython 3.11 and later. An entry starts with the only kind of byte whose top bit is set. That
 * byte has the entry's form, and the number of instructions that it covers.
 */
const FORMS = { firstOneLine: 10, noColumns: 13, long: 14, none: 15 } as const;
const INSTRUCTION_BYTES = 2;

/** Returns the line of the instruction that is `offset` bytes into the code. */
export function lineAt(table: Uint8Array, firstLine: number, offset: number): number | undefined {
  let line = firstLine;
  let end = 0;
  for (const [at, byte] of table.entries()) {
    if (byte < 0x80) continue;
    const form = (byte >> 3) & 15;
    if (form === FORMS.noColumns || form === FORMS.long) line += signedVarint(table.subarray(at + 1));
    else if (form >= FORMS.firstOneLine && form !== FORMS.none) line += form - FORMS.firstOneLine;
    end += ((byte & 7) + 1) * INSTRUCTION_BYTES;
    if (offset < end) return form === FORMS.none || offset < 0 ? undefined : line;
  }
  return undefined;
}

/** Six bits in each byte, the lowest first. The lowest bit of all is the sign. */
function signedVarint(bytes: Uint8Array): number {
  let value = 0;
  for (const [nth, byte] of bytes.entries()) {
    value |= (byte & 63) << (6 * nth);
    if ((byte & 64) === 0) break;
  }
  return (value & 1) === 1 ? -(value >> 1) : value >> 1;
}
