/**
 * The arguments of system calls, one letter each:
 *
 *     i  int        n  size or offset   x  address or flags   o  mode         f  descriptor   p  path
 *     g  signal     t  timespec         w  futex operation    a  address of a socket, followed by its length
 *     b  bytes, followed by their length      v  iovec array, followed by its length      m  msghdr
 *
 * A capital letter is the same, but filled by the call.
 */
import { syscallNumber, splitWords } from '../../client/syscall-names.ts';

const CALLS_BY_SIGNATURE: Readonly<Record<string, string>> = {
  '': `getpid gettid getppid getuid geteuid getgid getegid getpgrp setsid sched_yield pause fork vfork sync rt_sigreturn
    munlockall inotify_init restart_syscall`,
  fBn: 'read',
  fbn: 'write',
  fBnn: 'pread64',
  fbnn: 'pwrite64',
  fVi: 'readv',
  fvi: 'writev',
  fVin: 'preadv preadv2',
  fvin: 'pwritev pwritev2',
  fbnxai: 'sendto',
  fBnxxx: 'recvfrom',
  fmx: 'sendmsg',
  fMx: 'recvmsg',
  fai: 'connect bind',
  fxx: 'accept getsockname getpeername ioctl',
  fxxx: 'accept4 timerfd_settime',
  f: 'close fsync fdatasync dup fchdir syncfs',
  fi: 'listen shutdown flock inotify_rm_watch',
  ff: 'dup2',
  ffx: 'dup3',
  fix: 'fcntl',
  fx: 'fstat fstatfs timerfd_gettime',
  fn: 'ftruncate',
  fo: 'fchmod',
  fii: 'fchown',
  fni: 'lseek',
  fxn: 'getdents getdents64',
  finn: 'fallocate',
  fnnx: 'sync_file_range fadvise64',
  ffxn: 'sendfile',
  fxfxnx: 'splice copy_file_range',
  fiixi: 'setsockopt',
  fiixx: 'getsockopt',
  fifx: 'epoll_ctl',
  fxii: 'epoll_wait epoll_pwait',
  fxit: 'epoll_pwait2',
  fxix: 'sendmmsg recvmmsg',
  p: 'unlink rmdir chdir chroot',
  px: 'stat lstat statfs access umount2 memfd_create',
  pxo: 'open',
  pxx: 'execve',
  po: 'mkdir chmod creat',
  pn: 'truncate',
  pp: 'rename link symlink',
  pii: 'chown lchown',
  pBn: 'readlink',
  pppxx: 'mount',
  fpxo: 'openat',
  fpx: 'unlinkat faccessat inotify_add_watch',
  fpxx: 'newfstatat faccessat2 utimensat',
  fpxxx: 'statx',
  fpo: 'mkdirat fchmodat',
  fpfp: 'renameat',
  fpfpx: 'renameat2 linkat',
  fpBn: 'readlinkat',
  pfp: 'symlinkat',
  i: 'exit exit_group alarm getpgid getsid setuid setgid epoll_create',
  o: 'umask',
  x: 'brk pipe uname sysinfo times time set_tid_address epoll_create1 inotify_init1 unshare',
  xx: 'pipe2 arch_prctl sigaltstack gettimeofday capget capset',
  ii: 'setpgid getpriority',
  ix: 'eventfd2 getrusage getrlimit setrlimit clock_gettime clock_getres timerfd_create pidfd_open setns',
  ig: 'kill tkill',
  iig: 'tgkill',
  ixi: 'socket',
  ixix: 'socketpair',
  ixx: 'setitimer shmat prctl',
  ixxx: 'wait4',
  iixx: 'prlimit64 waitid',
  inx: 'sched_getaffinity sched_setaffinity',
  ixxn: 'rt_sigprocmask',
  gxxn: 'rt_sigaction',
  ixxxx: 'select',
  ixxxtx: 'pselect6',
  xn: 'munmap clone3 set_robust_list getcwd mlock munlock',
  xnx: 'mprotect madvise msync getrandom',
  xnnx: 'mremap',
  xnxxfn: 'mmap',
  xnxx: 'rseq',
  xii: 'poll',
  xitx: 'ppoll',
  xxxxx: 'clone',
  xwix: 'futex',
  t: 'nanosleep',
  ixt: 'clock_nanosleep',
};

const SIGNATURES = new Map(
  Object.entries(CALLS_BY_SIGNATURE).flatMap(([signature, names]) =>
    splitWords(names).map((name) => [syscallNumber(name), signature] as const),
  ),
);

/** A call that is not listed shows all six registers. */
export const signatureOf = (syscall: number): string => SIGNATURES.get(syscall) ?? 'xxxxxx';
