/** Takes the stacks of stopped threads, and names their frames after the run. */
import { closeSync, readSync } from 'node:fs';
import type { FrameRegisters } from '../../binaries/callers.ts';
import { CodeFile } from '../../binaries/code-file.ts';
import { variableAt } from '../../binaries/data-symbols.ts';
import { ElfFile } from '../../binaries/elf.ts';
import type { CodePlace } from '../../client/order/protocol.ts';
import { isCode, mappingsOf, openInRoot, type Mapping } from '../../kernel/maps.ts';
import { readLong } from '../../kernel/memory.ts';
import { generalRegisters } from '../../kernel/registers.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { Thread } from '../../world/thread.ts';
import { isRuntimeLibrary } from '../holds/scope.ts';
import type { World } from '../../world/world.ts';
import { javaPlace } from './java-points.ts';

const MAX_FRAMES = 48;
const ELF_HEADER_BYTES = 64;

interface FileAddress {
  readonly file: CodeFile;
  readonly address: number;
  /** The address in the process minus the address in the file. */
  readonly base: number;
}

export class Places {
  /** By path. The files stay open, because a run may delete them. */
  readonly #files = new Map<string, { readonly fd: number; readonly file: CodeFile | undefined }>();
  readonly #taken = new Map<object, Omit<CodePlace, 'stack'> & { readonly frames: readonly FileAddress[] }>();
  readonly #javaPlaces = new Map<object, CodePlace>();
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  /** Takes the stack for `owner`. `data` is the address that the thread is about to use. */
  take(owner: object, thread: Thread, isInCall: boolean, data?: number): void {
    const java = javaPlace(this.#world, thread, isInCall);
    if (java !== undefined) return void this.#javaPlaces.set(owner, java);
    const bytes = generalRegisters(thread.tid);
    if (bytes === undefined) return;
    const mappings = mappingsOf(thread.tid).filter(isCode);
    const load = (address: number): number => readLong(thread.memory.readStruct(address, 8));
    const register = (index: number): number => readLong(bytes, index * 8);
    const frames: FileAddress[] = [];
    let at: FrameRegisters | undefined = {
      pc: register(REGISTER.pc),
      sp: register(REGISTER.sp),
      fp: register(REGISTER.fp),
    };
    while (at !== undefined && frames.length < MAX_FRAMES) {
      // A return address follows its call, and may belong to the next line.
      const frame = this.#locate(thread, mappings, at.pc - Number(isInCall || frames.length > 0));
      if (frame === undefined) break;
      frames.push(frame);
      at = frame.file.callerOf({ ...at, pc: frame.address }, load);
    }
    const top = isInCall ? undefined : frames[0];
    const variable = data === undefined ? undefined : top && variableAt(top.file.elf, data - top.base);
    this.#taken.set(owner, { frames, variable, callee: top?.file.calleeAt(top.address) });
  }

  /** Call once, at the end of the run, because it may start a process. Returns the place of each owner. */
  close(): ReadonlyMap<object, CodePlace> {
    const all = [...this.#taken.values()].flatMap(({ frames }) => frames);
    const named = new Map(
      [...this.#files].map(([path, { file }]) => {
        const addresses = new Set(all.filter((frame) => frame.file === file).map(({ address }) => address));
        return [file, file?.framesAt([...addresses], isRuntimeLibrary(path))];
      }),
    );
    for (const { fd } of this.#files.values()) if (fd >= 0) closeSync(fd);
    const native = new Map(
      [...this.#taken].map(([owner, { frames, ...names }]) => [
        owner,
        { ...names, stack: frames.flatMap(({ file, address }) => named.get(file)!.get(address)!) },
      ]),
    );
    return new Map<object, CodePlace>([...native, ...this.#javaPlaces]);
  }

  #locate({ tid }: Thread, mappings: readonly Mapping[], pc: number): FileAddress | undefined {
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

/** `ElfFile.read` rejects other formats and damaged files, but closes its own descriptor. */
function readCodeFile(fd: number, path: string): CodeFile | undefined {
  const [source, header] = [`/proc/${process.pid}/fd/${fd}`, Buffer.alloc(ELF_HEADER_BYTES)];
  return ElfFile.read(source, () => {
    readSync(fd, header, 0, header.length, 0);
    return new CodeFile(new ElfFile(fd, header), path, source);
  });
}
