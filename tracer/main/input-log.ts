/** Notes the executables, libraries and other files that programs read, for `INPUTS_FILE`. */
import { readlinkSync, statSync, writeFileSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import { hashOfFile, INPUTS_FILE, type Input } from '../client/inputs.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import type { Observer } from '../schedule/observer.ts';
import { fromBytePath, toBytePath } from '../client/files/protocol.ts';
import type { FileView } from '../view/file-view.ts';
import type { Process, Thread } from '../world/thread.ts';

const [OPEN, OPENAT, MMAP, EXECVE, EXECVEAT] = ['open', 'openat', 'mmap', 'execve', 'execveat'].map(
  syscallNumber,
);
const PROT_EXEC = 4;
const AT_FDCWD = -100;
const WRITE_ACCESS = 3;
const MACHINE_PATH = /^\/(proc|sys|dev|etc|run|var|lib\w*|usr(?!\/src))\//;
const LIBRARY_PATH = /\.so[.\d]*$/;
/** Python reads this cache instead of the source, and another checkout has other bytes in it. */
const BYTECODE_PATH = /__pycache__\/([^/]+?)\.[^/]+\.pyc$/;
const MAX_FILES = 2000;
const MAX_FILE_SIZE = 64 * 1024 * 1024;

export class InputLog implements Observer {
  readonly #startedAt: number;
  readonly #view: FileView | undefined;
  readonly #project: string | undefined;
  readonly #inputs = new Map<string, Input>();
  /** The processes whose current executable is noted. */
  readonly #recordedProcesses = new WeakSet<Process>();
  readonly #openedPaths = new Set<string>();

  /** Files that changed after `startedAt`, in ms since 1970, are the run's own output. */
  constructor(startedAt: number, view: FileView | undefined, project: string | undefined) {
    this.#project = project;
    this.#view = view;
    this.#startedAt = startedAt;
  }

  onCall(thread: Thread): void {
    if (thread.isDriver) return;
    try {
      this.#recordInputs(thread);
    } catch {
      // The file does not exist, an argument is invalid, or the process hides its files in `/proc`.
    }
  }

  close(folder: string): void {
    writeFileSync(join(folder, INPUTS_FILE), `${JSON.stringify([...this.#inputs.values()], null, 1)}\n`);
  }

  #recordInputs(thread: Thread): void {
    const { process, syscall, tid } = thread;
    if (!this.#recordedProcesses.has(process)) {
      this.#recordedProcesses.add(process);
      this.#addLinkTarget('executable', `/proc/${tid}/exe`);
    }
    if (syscall === EXECVE || syscall === EXECVEAT) this.#recordedProcesses.delete(process);
    else if (syscall === OPEN) this.#addOpenedFile(thread, AT_FDCWD, 0);
    else if (syscall === OPENAT) this.#addOpenedFile(thread, thread.intArg(0), 1);
    else if (syscall === MMAP && (thread.intArg(2) & PROT_EXEC) !== 0 && thread.intArg(4) >= 0)
      this.#addLinkTarget('library', `/proc/${tid}/fd/${thread.intArg(4)}`);
  }

  #addLinkTarget(kind: Input['kind'], link: string): void {
    const path = readlinkSync(link);
    const view = this.#view;
    // What the command has built is no input.
    if (view !== undefined && toBytePath(path).startsWith(`${view.store}/`)) return;
    const shown = view?.shownTargetOf(link);
    this.#add(kind, shown === undefined ? path : fromBytePath(shown), link, statSync(link));
  }

  /** `at` is the position of the path among the arguments. The flags follow it. */
  #addOpenedFile(thread: Thread, folder: number, at: number): void {
    if ((thread.intArg(at + 1) & WRITE_ACCESS) !== 0 || this.#inputs.size >= MAX_FILES) return;
    const rawPath = thread.memory.readString(thread.arg(at)).replace(BYTECODE_PATH, '$1.py');
    const key = `${thread.process.pid} ${folder} ${rawPath}`;
    if (this.#isIgnored(rawPath) || this.#openedPaths.has(key)) return;
    this.#openedPaths.add(key);
    const isAbsolute = rawPath.startsWith('/');
    const start = `/proc/${thread.tid}/${isAbsolute ? 'root' : folder === AT_FDCWD ? 'cwd' : `fd/${folder}`}`;
    const entry = this.#view?.resolve(thread, folder, toBytePath(rawPath), true);
    if (entry !== undefined && (entry.isPrivate || entry.status === undefined)) return;
    const source = entry === undefined ? `${start}/${rawPath}` : fromBytePath(entry.source);
    const stats = statSync(source, { throwIfNoEntry: false });
    if (stats?.isFile() !== true || stats.size > MAX_FILE_SIZE) return;
    const shown = isAbsolute ? '/' : this.#view?.shownTargetOf(start);
    const path = join(shown === undefined ? readlinkSync(start) : fromBytePath(shown), rawPath);
    if (!this.#isIgnored(path) && (entry !== undefined || stats.ctimeMs < this.#startedAt))
      this.#add('file', path, source, stats);
  }

  /** A library counts only if it is loaded. A project may lie among the files of the machine, as in `/var/www`. */
  #isIgnored(path: string): boolean {
    const isInProject = this.#project !== undefined && path.startsWith(`${this.#project}/`);
    return LIBRARY_PATH.test(path) || (MACHINE_PATH.test(path) && !isInProject);
  }

  #add(kind: Input['kind'], path: string, source: string, { dev, ino, nlink }: Stats): void {
    const sha256 = nlink === 0 || this.#inputs.has(path) ? undefined : hashOfFile(source);
    if (sha256 === undefined) return;
    const outside = statSync(path, { throwIfNoEntry: false });
    const isContained = this.#view === undefined && (outside?.dev !== dev || outside.ino !== ino);
    this.#inputs.set(path, { path, kind, sha256, ...(isContained && { isContained }) });
  }
}
