/** The tracer's own system calls. Each returns the kernel's result: a negative error number on failure. */
import { constants } from 'node:os';
import koffi from 'koffi';
import { syscallNumber } from '../../syscall-names.ts';

export const errno = constants.errno;
export const signals = constants.signals;

type Pointer = NodeJS.TypedArray | null;
/** `n` is a number, `p` a buffer and `s` a string. */
type ArgumentTypes<Shape extends string> = Shape extends `${infer First}${infer Rest}`
  ? [First extends 'n' ? number : First extends 's' ? string | null : Pointer, ...ArgumentTypes<Rest>]
  : [];

const C_TYPE_BY_LETTER: Readonly<Record<string, string>> = { n: 'long', p: 'void *', s: 'const char *' };
// The symbols of the running process, so that both glibc and musl work.
const libc = koffi.load(null);

function bind<Shape extends string>(name: string, shape: Shape): (...args: ArgumentTypes<Shape>) => number {
  const number = syscallNumber(name);
  const call = libc.func('syscall', 'long', [
    'long',
    ...[...shape].map((letter) => C_TYPE_BY_LETTER[letter]!),
  ]);
  return (...args) => {
    const result = call(number, ...(args as unknown[])) as number;
    return result === -1 ? -koffi.errno() : result;
  };
}

export const sys = {
  archPrctl: bind('arch_prctl', 'nn'),
  bind: bind('bind', 'npn'),
  chroot: bind('chroot', 's'),
  close: bind('close', 'n'),
  connect: bind('connect', 'npn'),
  dup2: bind('dup2', 'nn'),
  epollCtl: bind('epoll_ctl', 'nnnp'),
  fcntl: bind('fcntl', 'nnn'),
  flock: bind('flock', 'nn'),
  fstatat: bind('newfstatat', 'nppn'),
  ftruncate: bind('ftruncate', 'nn'),
  getpeername: bind('getpeername', 'npp'),
  getpgid: bind('getpgid', 'n'),
  getsid: bind('getsid', 'n'),
  getsockname: bind('getsockname', 'npp'),
  getsockopt: bind('getsockopt', 'nnnpp'),
  ioctl: bind('ioctl', 'nnp'),
  kill: bind('kill', 'nn'),
  lseek: bind('lseek', 'nnn'),
  mmap: bind('mmap', 'nnnnnn'),
  mount: bind('mount', 'sssns'),
  openat: bind('openat', 'npn'),
  munmap: bind('munmap', 'nn'),
  personality: bind('personality', 'n'),
  pidfdGetfd: bind('pidfd_getfd', 'nnn'),
  pidfdOpen: bind('pidfd_open', 'nn'),
  pipe: bind('pipe2', 'pn'),
  poll: bind('poll', 'pnn'),
  prctl: bind('prctl', 'nn'),
  pread: bind('pread64', 'npnn'),
  prlimit: bind('prlimit64', 'nnpp'),
  ptrace: bind('ptrace', 'nnnn'),
  ptraceData: bind('ptrace', 'nnnp'),
  pwrite: bind('pwrite64', 'npnn'),
  queueToProcess: bind('rt_sigqueueinfo', 'nnp'),
  queueToThread: bind('rt_tgsigqueueinfo', 'nnnp'),
  read: bind('read', 'npn'),
  readMemory: bind('process_vm_readv', 'npnpnn'),
  recvfrom: bind('recvfrom', 'npnnpp'),
  sendto: bind('sendto', 'npnnpn'),
  setaffinity: bind('sched_setaffinity', 'nnp'),
  sethostname: bind('sethostname', 'sn'),
  setitimer: bind('setitimer', 'npp'),
  setsockopt: bind('setsockopt', 'nnnpn'),
  shutdown: bind('shutdown', 'nn'),
  tee: bind('tee', 'nnnn'),
  tgkill: bind('tgkill', 'nnn'),
  umount: bind('umount2', 'sn'),
  unshare: bind('unshare', 'n'),
  wait4: bind('wait4', 'npnp'),
  write: bind('write', 'npn'),
  writeMemory: bind('process_vm_writev', 'npnpnn'),
  yield: bind('sched_yield', ''),
};

/** Makes `signal` interrupt the tracer's blocking calls. Node.js installs its handlers with SA_RESTART. */
export function interruptCallsWith(signal: number): void {
  libc.func('int siginterrupt(int, int)')(signal, 1);
}

/** Returns a function of the C library that has an integer result, given its prototype. */
export function libcFunction(prototype: string): (...args: unknown[]) => number {
  return libc.func(prototype) as (...args: unknown[]) => number;
}

/** Returns a view of the tracer's own memory. */
export function memoryView(address: number, length: number): ArrayBuffer {
  return koffi.view(BigInt(address), length);
}

/** Returns a function that runs machine code in the tracer. The code takes two integers and a pointer. */
export function machineFunction(code: Buffer): (first: number, second: number, third: Pointer) => void {
  const address = throwIfError('mmap', sys.mmap(0, code.length, 7, 0x22, -1, 0));
  code.copy(Buffer.from(memoryView(address, code.length)));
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
