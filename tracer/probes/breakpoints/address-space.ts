/** The executable and the libraries that a process has mapped, from its `exec` on. */
import { readFileSync, readlinkSync } from 'node:fs';
import type { BinaryCache } from '../../binaries/binary.ts';
import { realName, shownName, withShownNames } from '../../kernel/file-names.ts';
import { PAGE_BYTES } from '../../kernel/pages.ts';
import type { Process } from '../../world/thread.ts';
import { LoadedFile } from './loaded-file.ts';

/** Starts with fixed text, which is found much faster than the start of a line. */
const CODE_MAPPING = / r-xp(?<=^([\da-f]+)-([\da-f]+) r-xp) ([\da-f]+) \S+ (\d+) +(\/.*)$/gm;
/** Shared mappings, except for the virtual clock and the C library's tables of locales. */
const SHARED_MAPPING = /^\S+ r.-s \S+ \S+ \d+ +(?! |\/usr\/)/m;
const DELETED_SUFFIX = ' (deleted)';
/** How many sites are compared to confirm that a file is the one in memory. */
const SITE_SAMPLE_SIZE = 8;

interface Mapping {
  readonly start: number;
  readonly end: number;
  /** Undefined if the file cannot be read, or has not been asked for. */
  file: LoadedFile | undefined;
}

export class AddressSpace {
  /** The path of the executable, as the process sees it. */
  readonly executable: string;
  /** Identifies one `exec`. Forked children have their parent's value. */
  readonly program: object;
  /** Increases whenever the process maps code or shared memory. */
  version = 0;
  /** The jars and folders from which a JVM has loaded classes. They are never unloaded. */
  readonly javaLibraries: LoadedFile[] = [];
  readonly #memoryId: object;
  /** Several after `clone` with CLONE_VM. Some may have ended or called `exec` since. */
  #processes: readonly Process[];
  readonly #binaries: BinaryCache;
  /** By the inode and the address at which the file starts. */
  #mappings = new Map<string, Mapping>();
  #executableFile: LoadedFile | undefined;
  #sharesMemory: boolean | undefined = false;

  constructor(process: Process, binaries: BinaryCache, parent?: AddressSpace) {
    this.#processes = [process];
    this.#memoryId = process.memoryId;
    this.#binaries = binaries;
    this.executable =
      parent?.executable ?? shownName(readOrEmpty(() => readlinkSync(`/proc/${process.pid}/exe`)));
    this.program = parent?.program ?? {};
    if (parent === undefined) return;
    this.#sharesMemory = parent.#sharesMemory;
    for (const [key, { file, start, end }] of parent.#mappings) {
      const copy = file?.copy(file.source.replace(/^\/proc\/\d+/, `/proc/${process.pid}`));
      this.#mappings.set(key, { start, end, file: copy });
      if (copy?.path === this.executable) this.#executableFile ??= copy;
    }
  }

  /** Whether the process has memory that another process may have mapped too. */
  get sharesMemory(): boolean {
    return (this.#sharesMemory ??= SHARED_MAPPING.test(this.#readMaps()));
  }

  /** Call when another process has started to run in the same memory. */
  addProcess(process: Process): void {
    this.#processes = [...this.#processes.filter((candidate) => this.#isUsedBy(candidate)), process];
    this.#sharesMemory = true;
    this.version++;
  }

  addLibrary(library: LoadedFile): void {
    this.javaLibraries.push(library);
    this.version++;
  }

  /** Call after the process has mapped shared memory. */
  onSharedMemoryMapped(): void {
    if (this.#sharesMemory === true) return;
    this.#sharesMemory = undefined;
    this.version++;
  }

  /** Call after the process has mapped code, which may replace a library that was unloaded. */
  onCodeMapped(start: number, end: number): void {
    for (const [key, mapping] of this.#mappings)
      if (mapping.start < end && start < mapping.end) this.#mappings.delete(key);
    this.version++;
  }

  /**
   * Returns the mapped files whose paths are wanted, by address. Unloading a library makes no traced call, so call this
   * before each change of breakpoints.
   */
  scan(isWanted: (path: string) => boolean): LoadedFile[] {
    const mappings = new Map<string, Mapping>();
    const files: LoadedFile[] = [];
    for (const [, from, to, position, inode, path] of withShownNames(this.#readMaps()).matchAll(
      CODE_MAPPING,
    )) {
      const start = parseInt(from!, 16);
      const end = parseInt(to!, 16);
      const offset = parseInt(position!, 16);
      const key = `${inode} ${start - offset}`;
      // A change of protection splits a mapping.
      const first = mappings.get(key);
      let file = (first ?? this.#mappings.get(key))?.file;
      if (first === undefined && isWanted(path!) && (file ??= this.#load(path!, start, offset)) !== undefined)
        files.push(file);
      mappings.set(key, { start: first?.start ?? start, end, file });
    }
    // Code that is writable for the moment keeps its breakpoints, so they must stay known.
    for (const [key, mapping] of this.#mappings) if (!mappings.has(key)) mappings.set(key, mapping);
    this.#mappings = mappings;
    return [...files, ...this.javaLibraries.filter(({ path }) => isWanted(path))];
  }

  /** The executable is never unloaded, so this scans only once. */
  get executableFile(): LoadedFile | undefined {
    return (this.#executableFile ??= this.scan((path) => path === this.executable)[0]);
  }

  /** Returns the site at an address of the process. */
  siteAt(address: number): { readonly file: LoadedFile; readonly site: number } | undefined {
    const library = this.javaLibraries.findLast(({ base }) => base <= address);
    const javaSite = library?.binary.siteAt(address - library.base);
    if (javaSite !== undefined) return { file: library!, site: javaSite };
    for (const { file } of this.#mappings.values()) {
      const site = file?.binary.siteAt(address - file.base);
      if (site !== undefined) return { file: file!, site };
    }
    return undefined;
  }

  /** A process through which the tracer can read the memory and its mappings. */
  get #process(): Process {
    return this.#processes.find((candidate) => this.#isUsedBy(candidate)) ?? this.#processes[0]!;
  }

  #isUsedBy({ memoryId, threads }: Process): boolean {
    return memoryId === this.#memoryId && threads.size > 0;
  }

  #load(path: string, start: number, offset: number): LoadedFile | undefined {
    const procFolder = `/proc/${this.#process.pid}`;
    const isExecutable = path === this.executable || path === this.executable + DELETED_SUFFIX;
    for (const source of isExecutable
      ? [`${procFolder}/exe`]
      : [`${procFolder}/root${realName(path)}`, path]) {
      const binary = this.#binaries.load(source);
      const segment = binary?.segments.find(
        (candidate) =>
          candidate.isExecutable &&
          candidate.offset - (candidate.offset % PAGE_BYTES) <= offset &&
          offset < candidate.offset + candidate.size,
      );
      if (binary === undefined || segment === undefined) continue;
      const base = start - offset + segment.offset - segment.start;
      const { memory } = this.#process;
      // A detour would lead threads past a breakpoint.
      memory.code.removeDetours(
        memory,
        (from, to) => binary.firstSiteFrom(from - base) < binary.firstSiteFrom(to - base),
      );
      const file = new LoadedFile({ binary, path: isExecutable ? this.executable : path, source, base });
      if (this.#isInMemory(file)) return file;
    }
    return undefined;
  }

  #isInMemory(file: LoadedFile): boolean {
    const { length } = file.binary.sites.addresses;
    const sample = Array.from({ length: SITE_SAMPLE_SIZE }, (_, index) =>
      Math.floor((index * length) / SITE_SAMPLE_SIZE),
    );
    const isUnchanged = (site: number): boolean => {
      const original = file.originalBytes(site);
      return this.#process.memory.read(file.addressOf(site), original.length).equals(original);
    };
    return length === 0 || sample.every(isUnchanged);
  }

  #readMaps(): string {
    return readOrEmpty(() => readFileSync(`/proc/${this.#process.pid}/maps`, 'utf8'));
  }
}

/** A process that has made itself not dumpable hides its files in `/proc`. It then gets no breakpoints. */
function readOrEmpty(read: () => string): string {
  try {
    return read();
  } catch {
    return '';
  }
}
