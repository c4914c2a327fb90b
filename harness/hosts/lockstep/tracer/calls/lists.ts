/** The system calls that need no handler. A call that is in no list and has no handler ends the run. */
import { errno } from '../kernel/libc.ts';

/** Calls that run unchanged: they cannot wait for another thread, and their results do not depend on time or chance. */
export const PASSED = `
munmap mprotect mremap madvise brk mincore mlock mlock2 munlock mlockall munlockall membarrier pkey_alloc pkey_free
pkey_mprotect memfd_create map_shadow_stack mseal

rt_sigaction rt_sigprocmask rt_sigreturn rt_sigpending sigaltstack

clone clone3 fork vfork execve execveat set_tid_address set_robust_list get_robust_list arch_prctl prctl personality
seccomp getpid gettid getppid getpgid getpgrp getsid setpgid setsid pidfd_open getrlimit setrlimit prlimit64 umask uname
sched_getparam sched_getscheduler sched_getattr sched_get_priority_max sched_get_priority_min ioprio_get clock_getres

getuid geteuid getgid getegid getresuid getresgid getgroups setuid setgid setreuid setregid setresuid setresgid
setgroups setfsuid setfsgid capget capset

pread64 preadv lseek dup pipe pipe2 ioctl access faccessat faccessat2 readlink readlinkat getdents getdents64 getcwd chdir fchdir chmod
fchmod fchmodat fchmodat2 chown fchown lchown fchownat utime utimes utimensat futimesat fadvise64 readahead getxattr
lgetxattr fgetxattr listxattr llistxattr flistxattr setxattr lsetxattr fsetxattr removexattr lremovexattr fremovexattr
inotify_init inotify_init1 inotify_add_watch inotify_rm_watch

socket socketpair getsockname getpeername setsockopt epoll_create epoll_create1 epoll_ctl eventfd eventfd2

shmget shmat shmdt shmctl semget semctl

chroot mount umount2 unshare setns sethostname open_tree move_mount fsopen fsconfig fsmount fspick mount_setattr`;

/** Calls that are made to fail as on an older or more restrictive kernel. Programs have a fallback for that. */
export const REFUSED: readonly (readonly [error: number, names: string])[] = [
  [
    errno.ENOSYS,
    `io_uring_setup io_setup rseq statx openat2 copy_file_range futex_waitv futex_wake futex_wait futex_requeue
    perf_event_open bpf userfaultfd get_mempolicy set_mempolicy mbind move_pages migrate_pages name_to_handle_at
    cachestat statmount listmount landlock_create_ruleset memfd_secret keyctl add_key request_key kcmp`,
  ],
  [errno.EINVAL, 'splice tee vmsplice'],
  [errno.EPERM, 'ptrace clock_settime settimeofday adjtimex clock_adjtime syslog'],
];
