/** Recognizes a program that was built for another kind of machine, as a Mac's programs are when a container shares them. */
import { closeSync, openSync, readSync } from 'node:fs';

const HEADER_BYTES = 20;
/** A 64-bit Mach-O file, and one with code for several processors. */
const MACH_O_MAGIC = ['cffaedfe', 'cafebabe'];
const ELF_64_MAGIC = '7f454c460201';
/** The values of `e_machine`, with the names that `process.arch` and people use. */
const PROCESSORS = [
  { machine: 62, arch: 'x64', name: 'x86-64' },
  { machine: 183, arch: 'arm64', name: 'arm64' },
] as const;

/** Returns what the file was built for, or undefined if this machine may be able to run it. */
export function foreignTargetOf(file: string): string | undefined {
  const header = readHeader(file);
  if (MACH_O_MAGIC.includes(header.toString('hex', 0, 4))) return 'macOS';
  if (header.toString('hex', 0, 6) !== ELF_64_MAGIC) return undefined;
  const target = PROCESSORS.find(({ machine }) => machine === header.readUInt16LE(18));
  return target?.arch === process.arch ? undefined : (target?.name ?? 'another processor');
}

/** A program may be executable without being readable. */
function readHeader(file: string): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  let descriptor: number | undefined;
  try {
    descriptor = openSync(file, 'r');
    readSync(descriptor, header);
  } catch {
    return header;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
  return header;
}
