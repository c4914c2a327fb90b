/** Reads the vDSO, the library of clock functions that the kernel maps into every process. */
import { closeSync, openSync, readFileSync, readSync } from 'node:fs';

/** Whether there is machine code to replace the vDSO's functions on this processor. */
export const CAN_PATCH_VDSO = process.arch === 'x64' || process.arch === 'arm64';

/** Returns the image that every 64-bit process gets. */
export function readOwnVdso(): Buffer {
  const place = CAN_PATCH_VDSO ? readVdso(process.pid) : undefined;
  if (place === undefined) throw new Error('clocks of programs can be set only on Linux, on x86-64 or arm64');
  const bytes = Buffer.alloc(place.size);
  const memory = openSync('/proc/self/mem', 'r');
  readSync(memory, bytes, 0, bytes.length, place.start);
  closeSync(memory);
  return bytes;
}

/** Returns the offset of each dynamic symbol. */
export function vdsoSymbols(): ReadonlyMap<string, number> {
  const elf = readOwnVdso();
  const word = (at: number): number => Number(elf.readBigUInt64LE(at));
  const sections = word(0x28);
  const size = elf.readUInt16LE(0x3a);
  const count = elf.readUInt16LE(0x3c);
  const symbols = new Map<string, number>();
  for (let section = sections; section < sections + size * count; section += size) {
    const isDynamicSymbols = elf.readUInt32LE(section + 4) === 11;
    if (!isDynamicSymbols) continue;
    const names = word(sections + size * elf.readUInt32LE(section + 0x28) + 0x18);
    const from = word(section + 0x18);
    for (let symbol = from; symbol < from + word(section + 0x20); symbol += 24) {
      const name = names + elf.readUInt32LE(symbol);
      symbols.set(elf.toString('latin1', name, elf.indexOf(0, name)), word(symbol + 8));
    }
  }
  return symbols;
}

export function readVdso(pid: number): { readonly start: number; readonly size: number } | undefined {
  const line = /^([0-9a-f]+)-([0-9a-f]+) .*\[vdso\]$/m.exec(readFileSync(`/proc/${pid}/maps`, 'utf8'));
  if (line === null) return undefined;
  const start = parseInt(line[1]!, 16);
  const end = parseInt(line[2]!, 16);
  return { start, size: end - start };
}
