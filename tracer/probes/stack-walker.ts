/** Follows the stacks of stopped threads through their executables and libraries, and through signal handlers. */
import { closeSync, readSync } from 'node:fs';
import { arch } from '../arch/index.ts';
import type { FrameRegisters } from '../arch/architecture.ts';
import { CodeFile } from '../binaries/code-file.ts';
import { ElfFile } from '../binaries/elf.ts';
import { isCode, mappingsOf, openInRoot, type Mapping } from '../kernel/maps.ts';
import { readLong } from '../kernel/memory.ts';
import { frameRegisters, generalRegisters } from '../kernel/registers.ts';
import type { Thread } from '../world/thread.ts';
import { readDetail } from '../client/details.ts';

export const MAX_FRAMES = 48;
const ELF_HEADER_BYTES = 64;

export interface StackFrame {
  readonly file: CodeFile;
  readonly address: number;
  /** The address in the process minus the address in the file. */
  readonly base: number;
  /** The frame's stack pointer. */
  readonly sp: number;
  /** Set if a signal has interrupted this frame. The frames before it belong to the handler. */
  readonly isInterrupted: boolean;
}

export class StackWalker {
  /** By path. The files stay open, because a run may delete them. */
  readonly #files = new Map<string, { readonly fd: number; readonly file: CodeFile | undefined }>();

  /** Returns the frames, innermost first, or undefined if the thread is gone or its stack cannot be read. */
  walk(thread: Thread, isInCall: boolean): readonly StackFrame[] | undefined {
    const bytes = generalRegisters(thread.tid);
    if (bytes === undefined) return undefined;
    const registers = frameRegisters((index) => readLong(bytes, index * 8));
    return readDetail('a stack', () =>
      this.walkFrom(registers, thread, mappingsOf(thread.tid).filter(isCode), isInCall),
    );
  }

  /** Follows any stack in the process of `thread`, such as that of a goroutine. `mappings` are those of its code. */
  walkFrom(
    registers: FrameRegisters,
    thread: Thread,
    mappings: readonly Mapping[],
    isInCall: boolean,
  ): readonly StackFrame[] {
    const { memory } = thread;
    const load = (address: number): number => readLong(memory.readStruct(address, 8));
    const frames: StackFrame[] = [];
    let at: FrameRegisters | undefined = registers;
    for (let isInterrupted = false; at !== undefined && frames.length < MAX_FRAMES;) {
      // A return address follows its call, and may belong to the next line.
      const isAfterCall = frames.length === 0 ? isInCall : !isInterrupted;
      let place = this.#locate(thread, mappings, at.pc - Number(isAfterCall));
      if (place === undefined && !isAfterCall && !isExecutable(thread, at.pc)) {
        at = beforeCall(at, load);
        place = this.#locate(thread, mappings, at.pc);
      }
      // A signal handler may return into the vDSO, which is no file.
      if (place !== undefined) frames.push({ ...place, sp: at.sp, isInterrupted });
      else if (isInterrupted) break;
      const caller: FrameRegisters | undefined = place?.file.callerOf({ ...at, pc: place.address }, load);
      isInterrupted = caller === undefined;
      at =
        caller ?? arch.stacks.interruptedRegisters(at.sp, (address, length) => memory.read(address, length));
    }
    return frames;
  }

  /** The executables and libraries that appear in the stacks walked so far. */
  get files(): readonly CodeFile[] {
    return [...this.#files.values()].flatMap(({ file }) => file ?? []);
  }

  /** Closes the executables and libraries. Look up the names of frames before this call. */
  close(): void {
    for (const { fd } of this.#files.values()) if (fd >= 0) closeSync(fd);
    this.#files.clear();
  }

  #locate(
    { tid }: Thread,
    mappings: readonly Mapping[],
    pc: number,
  ): Omit<StackFrame, 'sp' | 'isInterrupted'> | undefined {
    const mapping = mappings.find(({ start, end }) => start <= pc && pc < end);
    if (mapping === undefined) return undefined;
    const path = mapping.path.replace(/ \(deleted\)$/, '');
    if (!this.#files.has(path)) {
      const fd = openInRoot(tid, path);
      this.#files.set(path, { fd, file: fd < 0 ? undefined : readCodeFile(fd, path) });
    }
    const { file } = this.#files.get(path)!;
    const position = pc - mapping.start + mapping.offset;
    const segment = file?.elf.segments.find(
      ({ offset, size }) => offset <= position && position < offset + size,
    );
    if (file === undefined || segment === undefined) return undefined;
    const address = position - segment.offset + segment.start;
    return { file, address, base: pc - address };
  }
}

const isExecutable = ({ tid }: Thread, address: number): boolean =>
  mappingsOf(tid).some(
    ({ start, end, permissions }) => start <= address && address < end && permissions.includes('x'),
  );

/** A call through a bad pointer has left nothing but its return address. The result points into that call. */
function beforeCall({ sp, fp, link }: FrameRegisters, load: (address: number) => number): FrameRegisters {
  return link === undefined ? { pc: load(sp) - 1, sp: sp + 8, fp } : { pc: link - 1, sp, fp };
}

/** `ElfFile.read` rejects other formats and damaged files, but closes its own descriptor. */
function readCodeFile(fd: number, path: string): CodeFile | undefined {
  const source = `/proc/${process.pid}/fd/${fd}`;
  const header = Buffer.alloc(ELF_HEADER_BYTES);
  return ElfFile.read(source, () => {
    readSync(fd, header, 0, header.length, 0);
    return new CodeFile(new ElfFile(fd, header), path, source);
  });
}
