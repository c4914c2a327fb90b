/** Defines how pushed data is split into pieces. Shared by the sender and the receiver. */

/** The piece size in bytes. Only the last piece may be shorter. */
export const PIECE_BYTES = 262_144;

/** Returns whether `offset` and `length` describe a valid piece of a push of `size` bytes. */
export function isValidPiece(size: number, offset: number, length: number): boolean {
  return offset % PIECE_BYTES === 0 && offset <= size && length === Math.min(PIECE_BYTES, size - offset);
}
