/**
 * The tracer's copies of a process's file descriptors. A copy refers to the same open file, so the tracer can poll it
 * and write to it. A copy must be closed whenever the original is, or the file would stay open.
 */
import { constants, existsSync, fstatSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { errno, POLLIN, sys } from '../kernel/libc.ts';

const F_GETFL = 3;
const F_SETFL = 4;
const ACCESS_MODE = 3;
const PIDFD_THREAD = constants.O_EXCL;
const F_DUPFD_CLOEXEC = 1030;
/** Device numbers of `/dev/random` and `/dev/urandom`. */
const RANDOM_DEVICES = [0x108, 0x109];
/** The major device numbers of `/dev/tty` and `/dev/ptmx`, and of the files in `/dev/pts`. */
const TERMINAL_MAJORS = [5, 136];
const KINDS: Readonly<Record<number, Kind>> = {
  [constants.S_IFREG]: 'file',
  [constants.S_IFDIR]: 'folder',
  [constants.S_IFIFO]: 'pipe',
  [constants.S_IFSOCK]: 'socket',
};

type Kind = 'file' | 'folder' | 'pipe' | 'socket' | 'random' | 'terminal' | 'other';

/** A timer or signal descriptor. The process holds an eventfd in its place, which the tracer makes readable. */
export interface SubstituteDescriptor {
  /** The number of descriptors that refer to the substitute, in all processes. */
  users: number;
  dispose(): void;
}

const PROC_DEVICE = statSync('/proc').dev;
const pollSet = new Int32Array(2);

export class Descriptor {
  /** The tracer's descriptor, or -1 once closed. */
  fd: number;
  readonly kind: Kind;
  /** Identifies the file, pipe or socket. */
  readonly inode: string;
  readonly isInProc: boolean;
  substitute: SubstituteDescriptor | undefined;
  /** Releases what other parts of the tracer keep for this descriptor. */
  onClose: (() => void) | undefined;
  /** Whether the process has closed the original. A call that waits for the file keeps it open, as on Linux. */
  isDetached = false;
  #referenceCount = 1;
  #path: string | undefined;

  constructor(fd: number) {
    this.fd = fd;
    const { mode, rdev, dev, ino } = fstatSync(fd);
    const type = mode & constants.S_IFMT;
    this.kind = type === constants.S_IFCHR ? kindOfDevice(rdev) : (KINDS[type] ?? 'other');
    this.inode = `${dev}:${ino}`;
    this.isInProc = dev === PROC_DEVICE;
  }

  /** The flags given to `open`, as they are now. */
  get flags(): number {
    return sys.fcntl(this.fd, F_GETFL, 0);
  }

  get isBlocking(): boolean {
    return (this.flags & constants.O_NONBLOCK) === 0;
  }

  get isReadable(): boolean {
    return (this.flags & ACCESS_MODE) !== constants.O_WRONLY;
  }

  get isWritable(): boolean {
    return (this.flags & ACCESS_MODE) !== constants.O_RDONLY;
  }

  get isEpoll(): boolean {
    return this.kind === 'other' && (this.#path ??= this.path) === 'anon_inode:[eventpoll]';
  }

  get isEventfd(): boolean {
    return this.kind === 'other' && (this.#path ??= this.path) === 'anon_inode:[eventfd]';
  }

  get isFifo(): boolean {
    return this.kind === 'pipe' && !(this.#path ??= this.path).startsWith('pipe:');
  }

  /** A path that is longer than PATH_MAX is returned as the descriptor's link in `/proc`. */
  get path(): string {
    return readLinkTarget(`/proc/self/fd/${this.fd}`);
  }

  /** Returns a field of the descriptor's file in `/proc/self/fdinfo`. */
  info(field: string): string | undefined {
    const text = readFileSync(`/proc/self/fdinfo/${this.fd}`, 'latin1');
    return new RegExp(String.raw`^${field}:\s*(\S+)`, 'm').exec(text)?.[1];
  }

  setFlags(flags: number): void {
    sys.fcntl(this.fd, F_SETFL, flags);
  }

  /** Runs `work` while the file is non-blocking. No other thread runs meanwhile, so none can notice. */
  withoutBlocking<Result>(work: () => Result): Result {
    const { flags } = this;
    if ((flags & constants.O_NONBLOCK) !== 0) return work();
    this.setFlags(flags | constants.O_NONBLOCK);
    try {
      return work();
    } finally {
      this.setFlags(flags);
    }
  }

  /** Returns whether one of `events`, an error or a hang-up is pending. `timeout` is in real ms. */
  isReady(events = POLLIN, timeout = 0): boolean {
    pollSet[0] = this.fd;
    pollSet[1] = events;
    return sys.poll(pollSet, 1, timeout) > 0;
  }

  duplicate(): Descriptor {
    return new Descriptor(sys.fcntl(this.fd, F_DUPFD_CLOEXEC, 0));
  }

  /** Keeps the copy open until `close` has been called once more. */
  retain(): void {
    this.#referenceCount++;
  }

  close(): void {
    if (--this.#referenceCount > 0) return;
    sys.close(this.fd);
    this.fd = -1;
    this.onClose?.();
    if (this.substitute !== undefined && --this.substitute.users === 0) this.substitute.dispose();
  }
}

export function kindOfDevice(device: number): Kind {
  if (RANDOM_DEVICES.includes(device)) return 'random';
  return TERMINAL_MAJORS.includes((device >> 8) & 0xfff) ? 'terminal' : 'other';
}

/** Returns the target of a link in `/proc`, or the link itself if the target is too long. */
export function readLinkTarget(link: string): string {
  try {
    return readlinkSync(link);
  } catch {
    return link;
  }
}

export const MAX_BUDGETED_DESCRIPTORS = 512;

export class Descriptors {
  /** Caches the budgets of in-process calls: for each copied descriptor, that of a read and that of a write, or 0. */
  readonly budgets = new Uint8Array(MAX_BUDGETED_DESCRIPTORS * 2);
  readonly #pid: number;
  #pidfd: number;
  readonly #receive: (number: number) => number;
  readonly #copiesByFd = new Map<number, Descriptor>();

  /** `receive` copies a descriptor where `pidfd_getfd` cannot. */
  constructor(pid: number, receive: (number: number) => number, parent?: Descriptors) {
    this.#pid = pid;
    this.#pidfd = sys.pidfdOpen(pid, 0);
    this.#receive = receive;
    for (const [number, descriptor] of parent?.copiesByFd ?? []) this.#keepSubstitute(number, descriptor);
  }

  /** The descriptors that the tracer has copied, by their number in the process. */
  get copiesByFd(): ReadonlyMap<number, Descriptor> {
    return this.#copiesByFd;
  }

  /** Returns undefined if the process has no such descriptor. */
  get(number: number): Descriptor | undefined {
    const cached = this.#copiesByFd.get(number);
    if (cached !== undefined) return cached;
    let fd = this.#pidfd < 0 ? -errno.ENOSYS : sys.pidfdGetfd(this.#pidfd, number, 0);
    if (number >= 0 && (fd === -errno.EPERM || fd === -errno.ENOSYS || fd === -errno.ESRCH))
      fd = this.#receive(number);
    if (fd < 0) return undefined;
    const descriptor = new Descriptor(fd);
    this.#copiesByFd.set(number, descriptor);
    return descriptor;
  }

  attach(number: number, substitute: SubstituteDescriptor | undefined): void {
    const descriptor = substitute && this.get(number);
    if (descriptor === undefined || substitute === undefined) return;
    descriptor.substitute = substitute;
    substitute.users++;
  }

  /** Call when calls on some descriptors may have to wait, or to be seen by the tracer, from now on. */
  clearBudgets(isAffected: (descriptor: Descriptor) => boolean): void {
    for (const [number, descriptor] of this.#copiesByFd)
      if (isAffected(descriptor)) this.budgets.fill(0, number * 2, number * 2 + 2);
  }

  forget(number: number): void {
    const descriptor = this.#copiesByFd.get(number);
    if (descriptor === undefined) return;
    this.budgets.fill(0, number * 2, number * 2 + 2);
    descriptor.isDetached = true;
    descriptor.close();
    this.#copiesByFd.delete(number);
  }

  /** Copies descriptors from thread `tid` from now on. Has no effect before Linux 6.9. */
  useThread(tid: number): void {
    const pidfd = sys.pidfdOpen(tid, PIDFD_THREAD);
    if (pidfd < 0) return;
    sys.close(this.#pidfd);
    this.#pidfd = pidfd;
  }

  /** Drops the copies after `exec`, which may have closed the originals. Substitutes that stayed open are kept. */
  afterExec(): void {
    this.budgets.fill(0);
    for (const [number, descriptor] of [...this.#copiesByFd]) {
      this.#copiesByFd.delete(number);
      this.#keepSubstitute(number, descriptor);
      descriptor.close();
    }
  }

  close(): void {
    for (const number of [...this.#copiesByFd.keys()]) this.forget(number);
    sys.close(this.#pidfd);
  }

  /** Call when the process has just been forked or has called `exec`, so that `number` is still that file, or closed. */
  #keepSubstitute(number: number, descriptor: Descriptor): void {
    if (descriptor.substitute === undefined || !existsSync(`/proc/${this.#pid}/fd/${number}`)) return;
    this.#copiesByFd.set(number, descriptor.duplicate());
    this.attach(number, descriptor.substitute);
  }
}
