/** Which system calls stop a thread. A call that stops it and has no handler ends the run. */

/** Calls that run unchanged: they cannot wait for another thread, and their results do not depend on time or chance. */
export const PASS_THROUGH_CALLS = `
munmap mprotect mremap madvise brk mincore mlock mlock2 munlock mlockall munlockall membarrier pkey_alloc pkey_free
pkey_mprotect memfd_create map_shadow_stack mseal remap_file_pages process_madvise

rt_sigprocmask rt_sigreturn sigaltstack restart_syscall

clone3 fork vfork set_robust_list arch_prctl personality modify_ldt seccomp pidfd_getfd getrlimit setrlimit umask uname
sched_get_priority_max sched_get_priority_min clock_getres

getuid geteuid getgid getegid getresuid getresgid getgroups setgroups setfsuid setfsgid

pread64 preadv lseek pipe pipe2 getdents fchdir fadvise64 readahead fgetxattr flistxattr
inotify_init inotify_init1 inotify_rm_watch

socket socketpair getsockname getpeername epoll_create epoll_create1 epoll_ctl eventfd eventfd2

shmget shmdt semget msgget mq_open mq_unlink mq_getsetattr

chroot pivot_root mount umount2 unshare setns sethostname setdomainname open_tree move_mount fsopen fsconfig fsmount
fspick mount_setattr`;

/**
 * Calls that stop a thread only because they name a process or a file (`translation/`). They stop on every machine, even
 * where there is nothing to translate, so that a run is the same on all.
 */
export const NAMING_CALLS = `
getpid gettid getpgid getpgrp getsid setpgid setsid set_tid_address get_robust_list pidfd_open kcmp prlimit64 capget
capset process_vm_readv process_vm_writev

execve execveat readlink readlinkat getdents64 getcwd chdir getxattr lgetxattr listxattr llistxattr inotify_add_watch`;

/** Calls that also run unchanged, but stop the thread, because loops wait for other threads by repeating them. */
export const POLLING_CALLS = 'access faccessat faccessat2 getppid rt_sigpending';

/** `clone` stops only with this flag. */
export const CLONE_UNTRACED = 0x800000;
export const FCNTL = {
  duplicate: 0,
  duplicateCloseOnExec: 1030,
  testLock: 5,
  testFileLock: 36,
  tryLock: 6,
  tryFileLock: 37,
  waitForLock: 7,
  waitForFileLock: 38,
  setOwner: 8,
  setOwnerExtended: 15,
  getOwner: 9,
  getOwnerExtended: 16,
  setLease: 1024,
  notify: 1026,
} as const;
const IPC_STAT = 2;
export const PRCTL = { getDumpable: 3, setDumpable: 4 } as const;
export const TCP_OPTION = { noDelay: 1, cork: 3 } as const;
/** FIOSETOWN and SIOCSPGRP. */
export const SET_OWNER_IOCTLS = [0x8901, 0x8902];
/** FIOGETOWN and SIOCGPGRP. */
export const GET_OWNER_IOCTLS = [0x8903, 0x8904];
export const TERMINAL_GROUP_IOCTLS = { get: 0x540f, set: 0x5410, getSession: 0x5429 } as const;
/** The ns per unit of the fraction in the timestamps of SIOCGSTAMP and SIOCGSTAMPNS. */
export const TIMESTAMP_UNITS_BY_IOCTL: Readonly<Record<number, number>> = { 0x8906: 1000, 0x8907: 1 };
export const FIONREAD = 0x541b;

/** Calls that stop a thread only if one argument has one of a few values. */
export const CONDITIONAL_STOPS: readonly (readonly [
  name: string,
  argument: number,
  values: readonly number[],
])[] = [
  ['fcntl', 1, Object.values(FCNTL)],
  [
    'ioctl',
    1,
    [
      ...SET_OWNER_IOCTLS,
      ...GET_OWNER_IOCTLS,
      ...Object.values(TERMINAL_GROUP_IOCTLS),
      FIONREAD,
      ...Object.keys(TIMESTAMP_UNITS_BY_IOCTL).map(Number),
    ],
  ],
  ['semctl', 2, [IPC_STAT]],
  ['shmctl', 1, [IPC_STAT]],
  ['msgctl', 1, [IPC_STAT]],
  ['prctl', 0, Object.values(PRCTL)],
  ['setsockopt', 2, Object.values(TCP_OPTION)],
];
