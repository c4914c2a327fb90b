/** The tracer's own system calls. Each returns the kernel's result: a negative error number on failure. */
import { constants } from 'node:os';
import { loadFfi, isFfiInstalled, MISSING_FFI } from '../../platform/node/ffi.ts';
import { syscallNumber } from '../client/syscall-names.ts';

export const errno = constants.errno;
export const signals = constants.signals;

type Pointer = NodeJS.TypedArray | null;
/** `n` is a number, `p` a buffer and `s` a string. */
type ArgumentTypes<Shape extends string> = Shape extends `${infer First}${infer Rest}`
  ? [First extends 'n' ? number : First extends 's' ? string | null : Pointer, ...ArgumentTypes<Rest>]
  : [];

const C_TYPE_BY_LETTER: Readonly<Record<string, string>> = { n: 'long', p: 'void *', s: 'const char *' };
// Without the optional package, as on macOS, this module still loads, and only its calls fail.
const koffi = isFfiInstalled() ? loadFfi() : MISSING_FFI;
// The symbols of the running process, so that both glibc and musl work.
const libc = koffi.load(null);

function createSyscallBinding<Shape extends string>(
  name: string,
  shape: Shape,
): (...args: ArgumentTypes<Shape>) => number {
  const number = syscallNumber(name);
  const call = libc.func('syscall', 'long', [
    'long',
    ...[...shape].map((letter) => C_TYPE_BY_LETTER[letter]!),
  ]);
  return (...args) => {
    const result = call(number, ...(args as unknown[]));
    return result === -1 ? -koffi.errno() : result;
  };
}

/** For a call that some processors lack, and that the C library then replaces by a newer one. */
function createLibraryBinding<Shape extends string>(
  name: string,
  shape: Shape,
): (...args: ArgumentTypes<Shape>) => number {
  const call = libc.func(
    name,
    'int',
    [...shape].map((letter) => C_TYPE_BY_LETTER[letter]!),
  );
  return (...args) => {
    const result = call(...(args as unknown[]));
    return result === -1 ? -koffi.errno() : result;
  };
}

export const sys = {
  faccessat: createSyscallBinding('faccessat', 'npn'),
  bind: createSyscallBinding('bind', 'npn'),
  chroot: createSyscallBinding('chroot', 's'),
  close: createSyscallBinding('close', 'n'),
  connect: createSyscallBinding('connect', 'npn'),
  dup2: createLibraryBinding('dup2', 'nn'),
  epollCtl: createSyscallBinding('epoll_ctl', 'nnnp'),
  fallocate: createSyscallBinding('fallocate', 'nnnn'),
  fcntl: createSyscallBinding('fcntl', 'nnn'),
  flock: createSyscallBinding('flock', 'nn'),
  fstatat: createSyscallBinding('newfstatat', 'nppn'),
  ftruncate: createSyscallBinding('ftruncate', 'nn'),
  getdents: createSyscallBinding('getdents64', 'npn'),
  getpeername: createSyscallBinding('getpeername', 'npp'),
  getpgid: createSyscallBinding('getpgid', 'n'),
  getRobustList: createSyscallBinding('get_robust_list', 'npp'),
  getsid: createSyscallBinding('getsid', 'n'),
  getsockname: createSyscallBinding('getsockname', 'npp'),
  getsockopt: createSyscallBinding('getsockopt', 'nnnpp'),
  ioctl: createSyscallBinding('ioctl', 'nnp'),
  kill: createSyscallBinding('kill', 'nn'),
  listen: createSyscallBinding('listen', 'nn'),
  lgetxattr: createSyscallBinding('lgetxattr', 'pppn'),
  llistxattr: createSyscallBinding('llistxattr', 'ppn'),
  lsetxattr: createSyscallBinding('lsetxattr', 'pppnn'),
  mknodat: createSyscallBinding('mknodat', 'npnn'),
  lseek: createSyscallBinding('lseek', 'nnn'),
  mqUnlink: createSyscallBinding('mq_unlink', 's'),
  msgctl: createSyscallBinding('msgctl', 'nnn'),
  mmap: createSyscallBinding('mmap', 'nnnnnn'),
  mount: createSyscallBinding('mount', 'sssns'),
  openat: createSyscallBinding('openat', 'npn'),
  munmap: createSyscallBinding('munmap', 'nn'),
  personality: createSyscallBinding('personality', 'n'),
  pidfdGetfd: createSyscallBinding('pidfd_getfd', 'nnn'),
  pidfdOpen: createSyscallBinding('pidfd_open', 'nn'),
  pipe: createSyscallBinding('pipe2', 'pn'),
  poll: createLibraryBinding('poll', 'pnn'),
  prctl: createSyscallBinding('prctl', 'nn'),
  pread: createSyscallBinding('pread64', 'npnn'),
  prlimit: createSyscallBinding('prlimit64', 'nnpp'),
  ptrace: createSyscallBinding('ptrace', 'nnnn'),
  ptraceData: createSyscallBinding('ptrace', 'nnnp'),
  pwrite: createSyscallBinding('pwrite64', 'npnn'),
  queueToProcess: createSyscallBinding('rt_sigqueueinfo', 'nnp'),
  queueToThread: createSyscallBinding('rt_tgsigqueueinfo', 'nnnp'),
  read: createSyscallBinding('read', 'npn'),
  readMemory: createSyscallBinding('process_vm_readv', 'nnnnnn'),
  recvfrom: createSyscallBinding('recvfrom', 'npnnpp'),
  recvmsg: createSyscallBinding('recvmsg', 'npn'),
  semctl: createSyscallBinding('semctl', 'nnnn'),
  sendfile: createSyscallBinding('sendfile', 'nnpn'),
  sendto: createSyscallBinding('sendto', 'npnnpn'),
  setaffinity: createSyscallBinding('sched_setaffinity', 'nnp'),
  setitimer: createSyscallBinding('setitimer', 'npp'),
  setsockopt: createSyscallBinding('setsockopt', 'nnnpn'),
  shmctl: createSyscallBinding('shmctl', 'nnn'),
  shutdown: createSyscallBinding('shutdown', 'nn'),
  socket: createSyscallBinding('socket', 'nnn'),
  socketpair: createSyscallBinding('socketpair', 'nnnp'),
  tee: createSyscallBinding('tee', 'nnnn'),
  tgkill: createSyscallBinding('tgkill', 'nnn'),
  umount: createSyscallBinding('umount2', 'sn'),
  unshare: createSyscallBinding('unshare', 'n'),
  utimensat: createSyscallBinding('utimensat', 'nppn'),
  wait4: createSyscallBinding('wait4', 'npnp'),
  write: createSyscallBinding('write', 'npn'),
  writeMemory: createSyscallBinding('process_vm_writev', 'nnnnnn'),
  yield: createSyscallBinding('sched_yield', ''),
};

/** Makes `signal` interrupt the tracer's blocking calls. Node.js installs its handlers with SA_RESTART. */
export function interruptCallsWith(signal: number): void {
  libc.func('int siginterrupt(int, int)')(signal, 1);
}

/** Returns a function of the C library that has an integer result, given its prototype. */
export function libcFunction(prototype: string): (...args: unknown[]) => number {
  return libc.func(prototype);
}

/** Returns a view of the tracer's own memory. */
export function memoryView(address: number, length: number): ArrayBuffer {
  return koffi.view(BigInt(address), length);
}

/** Maps memory whose address is known. Modules call this as they load, so it also succeeds without the foreign functions. */
export function mapOwnMemory(length: number, kind: 'data' | 'code'): { address: number; bytes: ArrayBuffer } {
  if (koffi === MISSING_FFI) return { address: 0, bytes: new ArrayBuffer(length) };
  const address = throwIfError('mmap', sys.mmap(0, length, kind === 'code' ? 7 : 3, 0x22, -1, 0));
  return { address, bytes: memoryView(address, length) };
}

/** Returns a function that runs machine code in the tracer. The code takes two integers and a pointer. */
export function loadMachineCodeFunction(
  code: Buffer,
): (first: number, second: number, third: Pointer) => void {
  const { address, bytes } = mapOwnMemory(code.length, 'code');
  code.copy(Buffer.from(bytes));
  const type = koffi.proto('void', ['uint32_t', 'uint32_t', 'void *']);
  return (...args) => void koffi.call(BigInt(address), type, ...args);
}

/** Thrown by a handler, or by what it calls, to make the program's system call fail with an error number. */
export class CallError extends Error {
  readonly result: number;

  constructor(error: number) {
    super(`the system call fails with error ${error}`);
    this.result = -error;
  }
}

/** Returns `result`, or throws if it is an error. */
export function throwIfError(description: string, result: number): number {
  if (result >= 0) return result;
  const name = Object.entries(errno).find(([, number]) => number === -result)?.[0];
  throw new Error(`${description} failed: ${name ?? result}`);
}

export const POLLIN = 1;
export const POLLPRI = 2;
export const POLLOUT = 4;
