/**
 * Writes the core file of a stopped process, in the format of Linux. The kernel's own would go wherever the machine's
 * `core_pattern` says, and would end the process. A *stack image* is such a file with only what `StackImage` selects.
 */
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { arch } from '../../arch/index.ts';
import type { Mapping } from '../../kernel/maps.ts';
import { encodeInts, encodeLongs, readLong, type Memory } from '../../kernel/memory.ts';
import { PAGE_BYTES } from '../../kernel/pages.ts';
import { floatRegisters, generalRegisters, signalInfo } from '../../kernel/registers.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { Thread } from '../../world/thread.ts';
import { segmentsOf, type Segment } from './segments.ts';
import { StackImage } from './stack-image.ts';

const NOTE_TYPES = {
  status: 1,
  floats: 2,
  process: 3,
  auxiliary: 6,
  signal: 0x53494749,
  files: 0x46494c45,
} as const;
const PT_LOAD = 1;
const PT_NOTE = 4;
const HEADER_SIZE = 64;
const PROGRAM_HEADER_SIZE = 56;
const MAX_SEGMENTS = 65_000;
/** The identity of a 64-bit ELF file, then `ET_CORE`, the machine and the version. */
const HEADER_START = Buffer.concat([
  Buffer.from('7f454c460201010000000000000000000400', 'hex'),
  Buffer.from(Uint16Array.of(arch.elfMachine, 1, 0).buffer),
]);
/** Offsets in `elf_prstatus` and `elf_prpsinfo`, and their sizes. */
const PRSTATUS_LAYOUT = {
  signal: 12,
  tid: 32,
  registers: 112,
  hasFloats: 112 + arch.registerBytes.general,
  size: 120 + arch.registerBytes.general,
} as const;
const PRPSINFO_LAYOUT = { pid: 24, name: 40, command: 56, size: 136 } as const;
const CHUNK_BYTES = 4 * 2 ** 20;

/** What the first thread of a core file is stopped for. */
export interface CoreCause {
  readonly signal?: number | undefined;
  readonly isGoPanic?: boolean | undefined;
}

/** gdb selects the first of `threads`. Writes a stack image unless `isWhole`. */
export function writeCore(
  file: string,
  threads: readonly Thread[],
  mappings: readonly Mapping[],
  { signal = 0, isGoPanic = false }: CoreCause,
  isWhole: boolean,
): void {
  const { process, memory } = threads[0]!;
  const stopped = threads.flatMap(({ id, tid }, index) => {
    const registers = generalRegisters(tid);
    if (registers === undefined) return [];
    return {
      id,
      tid,
      registers:
        isGoPanic && index === 0
          ? arch.stacks.goroutineRegisters(registers, memory.read.bind(memory))
          : registers,
    };
  });
  const stacks = stopped.map(({ registers }) => readLong(registers, REGISTER.sp * 8));
  const image = isWhole ? undefined : new StackImage(memory, mappings, stacks);
  const notes = Buffer.concat([
    processNote(process, memory.tid),
    encodeNote(NOTE_TYPES.auxiliary, readFileSync(`/proc/${memory.tid}/auxv`)),
    filesNote(mappings),
    ...stopped.flatMap(({ id, tid, registers }, index) => {
      const threadSignal = index === 0 ? signal : 0;
      return image === undefined
        ? [statusNote(id, registers, threadSignal), ...dataNotes(tid, threadSignal)]
        : statusNote(id, image.addressesIn(registers), threadSignal);
    }),
  ]);
  const segments = (image?.segments ?? segmentsOf(memory.tid, mappings, stacks)).slice(-MAX_SEGMENTS);
  const fd = openSync(file, 'w', isWhole ? 0o600 : 0o644);
  try {
    writeFileSync(fd, coreHeaders(notes, segments));
    for (const segment of segments) copySegment(memory, segment, fd);
  } finally {
    closeSync(fd);
  }
}

function copySegment(memory: Memory, { start, size, bytes }: Segment, fd: number): void {
  if (bytes !== undefined) return writeFileSync(fd, bytes);
  for (let at = 0; at < size; at += CHUNK_BYTES)
    writeFileSync(fd, memory.readStruct(start + at, Math.min(CHUNK_BYTES, size - at)));
}

/** Returns everything before the memory. */
function coreHeaders(notes: Buffer, segments: readonly Segment[]): Buffer {
  const notesAt = HEADER_SIZE + (segments.length + 1) * PROGRAM_HEADER_SIZE;
  const size = Math.ceil((notesAt + notes.length) / PAGE_BYTES) * PAGE_BYTES;
  const sizes = Uint16Array.of(HEADER_SIZE, PROGRAM_HEADER_SIZE, segments.length + 1, 0, 0, 0);
  const parts = [HEADER_START, encodeLongs(0, HEADER_SIZE, 0), encodeInts(0), Buffer.from(sizes.buffer)];
  parts.push(encodeInts(PT_NOTE, 0), encodeLongs(notesAt, 0, 0, notes.length, 0, 4));
  let offset = size;
  for (const { start, size: stored, length, permissions } of segments) {
    const flags = 4 | (permissions[1] === 'w' ? 2 : 0) | (permissions[2] === 'x' ? 1 : 0);
    parts.push(encodeInts(PT_LOAD, flags), encodeLongs(offset, start, 0, stored, length, PAGE_BYTES));
    offset += stored;
  }
  return Buffer.concat([...parts, notes], size);
}

function encodeNote(type: number, body: Buffer): Buffer {
  const head = Buffer.concat([encodeInts(5, body.length, type), Buffer.from('CORE\0\0\0\0')]);
  return Buffer.concat([head, body], head.length + Math.ceil(body.length / 4) * 4);
}

function statusNote(tid: number, registers: Buffer, signal: number): Buffer {
  const status = Buffer.alloc(PRSTATUS_LAYOUT.size);
  status.writeInt32LE(signal);
  status.writeInt16LE(signal, PRSTATUS_LAYOUT.signal);
  status.writeInt32LE(tid, PRSTATUS_LAYOUT.tid);
  registers.copy(status, PRSTATUS_LAYOUT.registers);
  status.writeInt32LE(1, PRSTATUS_LAYOUT.hasFloats);
  return encodeNote(NOTE_TYPES.status, status);
}

function dataNotes(tid: number, signal: number): Buffer[] {
  const info = signal === 0 ? undefined : signalInfo(tid);
  return [
    encodeNote(NOTE_TYPES.floats, floatRegisters(tid)!),
    ...(info === undefined ? [] : [encodeNote(NOTE_TYPES.signal, info)]),
  ];
}

function processNote({ id, pid }: Thread['process'], tid: number): Buffer {
  const info = Buffer.alloc(PRPSINFO_LAYOUT.size);
  const [program = ''] = readFileSync(`/proc/${tid}/cmdline`, 'utf8').split('\0');
  info.writeInt32LE(id, PRPSINFO_LAYOUT.pid);
  info.write(readFileSync(`/proc/${pid}/comm`, 'utf8').trim(), PRPSINFO_LAYOUT.name, 15);
  // The arguments may hold a password.
  info.write(program, PRPSINFO_LAYOUT.command, 79);
  return encodeNote(NOTE_TYPES.process, info);
}

function filesNote(mappings: readonly Mapping[]): Buffer {
  const files = mappings.filter(({ path, permissions }) => path[0] === '/' && permissions[3] === 'p');
  const ranges = files.map(({ start, end, offset }) => encodeLongs(start, end, offset / PAGE_BYTES));
  const paths = Buffer.from(files.map(({ path }) => `${path}\0`).join(''));
  return encodeNote(
    NOTE_TYPES.files,
    Buffer.concat([encodeLongs(files.length, PAGE_BYTES), ...ranges, paths]),
  );
}
