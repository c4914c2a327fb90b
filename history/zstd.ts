/** Decompresses zstd, which Node 20 does not support. */
import { Decompress, ZstdErrorCode, type ZstdError } from 'fzstd';
import { HistoryFormatError } from './malformed.ts';

/** If the data is truncated, yields the readable part and then calls `onCut`. */
export function* unpackedZstd(pieces: Iterable<Buffer>, file: string, onCut: () => void): Generator<Buffer> {
  const ready: Buffer[] = [];
  const decompress = new Decompress((data) => {
    // Copy, because the decompressor reuses its buffer.
    if (data.length > 0) ready.push(Buffer.from(data));
  });
  const push = (piece: Uint8Array, isLast: boolean): boolean => {
    try {
      decompress.push(piece, isLast);
      return true;
    } catch (error) {
      const { code, message } = error as ZstdError;
      if (code === ZstdErrorCode.UnexpectedEOF) return false;
      throw new HistoryFormatError(file, 1, 1, `the zstd data is damaged: ${message}`);
    }
  };
  for (const piece of pieces) {
    push(Uint8Array.from(piece), false);
    yield* ready.splice(0);
  }
  const isWhole = push(new Uint8Array(), true);
  yield* ready.splice(0);
  if (!isWhole) onCut();
}
