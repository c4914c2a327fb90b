/** Simulates bit rot by flipping one bit in the files of a node that is down. */
import { closeSync, existsSync, openSync, readSync, readdirSync, statSync, writeSync } from 'node:fs';

export interface FlippedBit {
  readonly file: string;
  /** Byte offset in the file. */
  readonly offset: number;
}

/**
 * Flips the bit at fraction `relativePosition`, in [0, 1), of all files concatenated in name order. Returns undefined if there is
 * no data.
 */
export function flipBit(directory: string, relativePosition: number): FlippedBit | undefined {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  const files = names
    .filter((name) => !name.startsWith('.')) // skip temporary files of unfinished replaces
    .sort()
    .map((file) => ({ file, size: statSync(`${directory}/${file}`).size }));
  const total = files.reduce((sum, { size }) => sum + size, 0);
  const bit = Math.floor(relativePosition * total * 8);
  let offset = Math.floor(bit / 8);
  for (const { file, size } of files) {
    if (offset < size) {
      flipBitInFile(`${directory}/${file}`, offset, bit % 8);
      return { file, offset };
    }
    offset -= size;
  }
  return undefined;
}

export function flipBitInFile(path: string, offset: number, bit: number): void {
  const file = openSync(path, 'r+');
  try {
    const byte = Buffer.alloc(1);
    readSync(file, byte, 0, 1, offset);
    byte.writeUInt8(byte.readUInt8(0) ^ (1 << bit), 0);
    writeSync(file, byte, 0, 1, offset);
  } finally {
    closeSync(file);
  }
}
