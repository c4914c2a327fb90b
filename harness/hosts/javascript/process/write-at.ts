/** Writes many buffers at a file position with few system calls and few copies. */
import * as fs from 'node:fs';
import { promisify } from 'node:util';

const write = promisify<number, Uint8Array, number, number, number, number>(
  (fd, bytes, offset, length, position, done) => fs.write(fd, bytes, offset, length, position, done),
);
const writeAll = promisify<number, readonly Uint8Array[], number, number>((fd, pieces, position, done) =>
  fs.writev(fd, pieces, position, done),
);

/** Pieces shorter than this are concatenated before writing. */
const SHORT_PIECE_BYTES = 16 * 1024;

/** Concatenates adjacent short pieces, which are slower to write separately than to copy. */
export function concatenateShortPieces(parts: readonly Uint8Array[]): readonly Uint8Array[] {
  const pieces: Uint8Array[] = [];
  let short: Uint8Array[] = [];
  const endShort = (): void => {
    if (short.length > 0) pieces.push(Buffer.concat(short));
    short = [];
  };
  for (const part of parts) {
    if (part.length < SHORT_PIECE_BYTES) short.push(part);
    else {
      endShort();
      pieces.push(part);
    }
  }
  endShort();
  return pieces;
}

/** Writes all pieces consecutively, starting at `position`. */
export async function writeAt(file: number, pieces: readonly Uint8Array[], position: number): Promise<void> {
  const size = pieces.reduce((sum, { length }) => sum + length, 0);
  let done = pieces.length > 1 ? await writeAll(file, pieces, position) : 0;
  if (done === size) return;
  // A short write can stop in the middle of any piece.
  for (let start = 0, at = 0; at < pieces.length; start += pieces[at++]!.length) {
    const piece = pieces[at]!;
    while (done < start + piece.length) {
      const offsetInPiece = done - start;
      done += await write(file, piece, offsetInPiece, piece.length - offsetInPiece, position + done);
    }
  }
}
