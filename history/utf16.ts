/**
 * Converts UTF-16, as saved by Windows editors, PowerShell and spreadsheets, to UTF-8, and classic Mac line endings
 * (CR) to LF. Other text passes through.
 */
import { HistoryFormatError } from './malformed.ts';

const NEWLINE = 10;
const CARRIAGE_RETURN = 13;

type Decoder = InstanceType<typeof TextDecoder>;

export async function* toUtf8Chunks(
  chunks: AsyncIterable<Buffer> | Iterable<Buffer>,
  file: string,
): AsyncGenerator<Buffer> {
  let hasReturns: boolean | undefined;
  for await (const chunk of transcodeToUtf8(chunks, file)) {
    hasReturns ??= chunk.includes(CARRIAGE_RETURN) && !chunk.includes(NEWLINE);
    yield hasReturns ? (chunk.map((byte) => (byte === CARRIAGE_RETURN ? NEWLINE : byte)) as Buffer) : chunk;
  }
}

async function* transcodeToUtf8(
  chunks: AsyncIterable<Buffer> | Iterable<Buffer>,
  file: string,
): AsyncGenerator<Buffer> {
  let decoder: Decoder | undefined;
  let isFirst = true;
  for await (const chunk of chunks) {
    if (isFirst) {
      const encoding = utf16Encoding(chunk);
      if (encoding !== undefined) decoder = new TextDecoder(encoding, { fatal: true });
    }
    // Skip the byte order mark.
    const start = isFirst && chunk[0] === 0xef && chunk[1] === 0xbb && chunk[2] === 0xbf ? 3 : 0;
    isFirst = false;
    yield decoder === undefined ? chunk.subarray(start) : decodeChunk(decoder, chunk, file);
  }
  if (decoder !== undefined) yield decodeChunk(decoder, undefined, file);
}

function decodeChunk(decoder: Decoder, chunk: Buffer | undefined, file: string): Buffer {
  try {
    return Buffer.from(chunk === undefined ? decoder.decode() : decoder.decode(chunk, { stream: true }));
  } catch {
    throw new HistoryFormatError(file, 1, 1, `expected text in ${decoder.encoding}, but found invalid bytes`);
  }
}

/** Detects UTF-16 by the byte order mark, or by the zero bytes of ASCII characters. */
export function utf16Encoding(head: Buffer): 'utf-16le' | 'utf-16be' | undefined {
  if (head[0] === 0xff && head[1] === 0xfe) return 'utf-16le';
  if (head[0] === 0xfe && head[1] === 0xff) return 'utf-16be';
  if (head.length < 4) return undefined;
  if (head[1] === 0 && head[3] === 0 && head[0] !== 0) return 'utf-16le';
  return head[0] === 0 && head[2] === 0 && head[1] !== 0 ? 'utf-16be' : undefined;
}
