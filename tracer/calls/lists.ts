/** Which system calls stop a thread. A call that stops it and has no handler ends the run. */

/** Calls that run unchanged: they cannot wait for another thread, and their results do not depend on time or chance. */
export const PASS_THROUGH_CALLS = `
munmap madvise brk mincore mlock mlock2 munlock mlockall munlockall membarrier pkey_alloc pkey_free
pkey_mprotect memfd_create map_shadow_stack mseal remap_file_pages process_madvise

rt_sigprocmask rt_sigreturn sigaltstack restart_syscall

clone3 fork vfork set_robust_list arch_prctl personality modify_ldt seccomp pidfd_getfd getrlimit umask
sched_get_priority_max sched_get_priority_min clock_getres

getgroups setgroups setfsuid setfsgid

pread64 preadv lseek pipe pipe2 fchdir fadvise64 readahead fgetxattr flistxattr
inotify_init inotify_init1 inotify_rm_watch

socketpair epoll_create epoll_create1 epoll_ctl eventfd eventfd2

shmdt mq_getsetattr

unshare setns setdomainname fsconfig fsmount`;

/** After these calls, a path may no longer mean the same to the tracer and to the program. */
export const MOUNT_CALLS = 'chroot pivot_root mount umount2 open_tree move_mount fsopen fspick mount_setattr';

/**
 * Calls that stop a thread only because they name a process, a file or a socket (`translation/`). They stop on every machine, even
 * where there is nothing to translate, so that a run is the same on all.
 */
export const NAMING_CALLS = `
getpid gettid getpgid getpgrp getsid setpgid setsid set_tid_address get_robust_list pidfd_open kcmp setrlimit prlimit64 capget
capset process_vm_readv process_vm_writev

execve execveat readlink readlinkat getdents64 getcwd chdir getxattr lgetxattr listxattr llistxattr inotify_add_watch

getsockname getpeername shmget semget msgget mq_open mq_unlink getdents ${MOUNT_CALLS}`;

/** Calls that also run unchanged, but stop the thread, because loops wait for other threads by repeating them. */
export const POLLING_CALLS = 'access faccessat faccessat2 getppid rt_sigpending';

/** Calls that do not end the step if they cannot wait (`in-process/`). */
export const IN_PROCESS_CALLS = {
  wake: 'futex',
  poll: 'epoll_pwait epoll_wait',
  read: 'read recvfrom',
  write: 'write sendto',
  threadId: 'gettid',
  processId: 'getpid',
} as const;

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
export const IPC_STAT = 2;
export const PRCTL = { getDumpable: 3, setDumpable: 4 } as const;
export const TCP_OPTION = { noDelay: 1, cork: 3 } as const;
/** The options that join a multicast group, each with the one that leaves it. */
export const MULTICAST_OPTION: Readonly<
  Record<'ipv4' | 'ipv4Source' | 'ipv6' | 'group' | 'groupSource', readonly number[]>
> = {
  ipv4: [35, 36],
  ipv4Source: [39, 40],
  ipv6: [20, 21],
  group: [42, 45],
  groupSource: [46, 47],
};
export const DEVICE_OPTION = { byName: 25, byIndex: 62, multicast: 32, multicastIpv6: 17 } as const;
/** The SIOCGIF requests. */
export const INTERFACE_IOCTLS = {
  name: 0x8910,
  list: 0x8912,
  flags: 0x8913,
  address: 0x8915,
  broadcast: 0x8919,
  mask: 0x891b,
  mtu: 0x8921,
  hardwareAddress: 0x8927,
  index: 0x8933,
  queueLength: 0x8942,
} as const;
/** FIOSETOWN and SIOCSPGRP. */
export const SET_OWNER_IOCTLS = [0x8901, 0x8902];
/** FIOGETOWN and SIOCGPGRP. */
export const GET_OWNER_IOCTLS = [0x8903, 0x8904];
export const TERMINAL_GROUP_IOCTLS = { get: 0x540f, set: 0x5410, getSession: 0x5429 } as const;
/** The ns per unit of the fraction in the timestamps of SIOCGSTAMP and SIOCGSTAMPNS. */
export const TIMESTAMP_UNITS_BY_IOCTL: Readonly<Record<number, number>> = { 0x8906: 1000, 0x8907: 1 };
/** FS_IOC_SETFLAGS, FS_IOC_FSSETXATTR, FS_IOC_SETVERSION and FS_IOC_ENABLE_VERITY, which need no write access. */
export const SET_ATTRIBUTE_IOCTLS = [0x40086602, 0x401c5820, 0x40087602, 0x40806685];
/** FICLONE and FICLONERANGE, which change a file without a write. */
export const CLONE_IOCTLS = [0x40049409, 0x4020940d];
export const FIONREAD = 0x541b;
export const FIONBIO = 0x5421;
/** Stops a thread only if it makes the descriptor blocking. */
export const F_SETFL = 4;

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
      ...SET_ATTRIBUTE_IOCTLS,
      ...CLONE_IOCTLS,
      ...Object.values(TERMINAL_GROUP_IOCTLS),
      ...Object.values(INTERFACE_IOCTLS),
      FIONREAD,
      FIONBIO,
      ...Object.keys(TIMESTAMP_UNITS_BY_IOCTL).map(Number),
    ],
  ],
  ['prctl', 0, Object.values(PRCTL)],
  [
    'setsockopt',
    2,
    [TCP_OPTION, MULTICAST_OPTION, DEVICE_OPTION].flatMap((options) => Object.values(options).flat()),
  ],
];
