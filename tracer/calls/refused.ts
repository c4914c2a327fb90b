/** Calls that fail as on an older or more restrictive kernel. Most programs have a fallback for that. */
import { errno } from '../kernel/libc.ts';
import { encodeLongs } from '../kernel/memory.ts';
import { REALTIME } from '../world/clock.ts';
import type { Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { quietHandler, type HandlerTable } from './handler.ts';

const MISSING_CALLS = `
io_uring_setup io_uring_enter io_uring_register openat2 futex_waitv futex_wake futex_wait futex_requeue perf_event_open
bpf userfaultfd get_mempolicy set_mempolicy set_mempolicy_home_node mbind move_pages migrate_pages name_to_handle_at
open_by_handle_at cachestat statmount listmount landlock_create_ruleset memfd_secret keyctl add_key request_key
landlock_add_rule landlock_restrict_self fanotify_init fanotify_mark process_mrelease
lsm_get_self_attr lsm_set_self_attr lsm_list_modules`;
/** Calls that Linux has removed or never had. */
const OBSOLETE_CALLS = `
_sysctl uselib create_module get_kernel_syms query_module nfsservctl getpmsg putpmsg afs_syscall tuxcall security
vserver lookup_dcookie epoll_ctl_old epoll_wait_old set_thread_area get_thread_area`;
/** Calls that would change the machine. An ordinary user may not make them anyway. */
const PRIVILEGED_CALLS = `
clock_settime settimeofday syslog reboot swapon swapoff acct iopl ioperm init_module finit_module delete_module
kexec_load kexec_file_load vhangup`;
/** Offsets in `timex`, and its size. */
const TIMEX = { time: 72, tick: 88, size: 208 } as const;

/** Also handles the numbers that are newer than the table of names. */
export const missingCall = quietHandler((thread, { refusals }) => refusals.refuse(thread, errno.ENOSYS));

export const refusedCalls: HandlerTable = {
  [MISSING_CALLS]: missingCall,
  [OBSOLETE_CALLS]: quietHandler(() => -errno.ENOSYS),
  [PRIVILEGED_CALLS]: quietHandler(refusePrivilegedCall),
  adjtimex: quietHandler((thread, world) => adjustClock(thread, world, thread.arg(0))),
  clock_adjtime: quietHandler((thread, world) =>
    thread.intArg(0) === REALTIME ? adjustClock(thread, world, thread.arg(1)) : -errno.EOPNOTSUPP,
  ),
};

function refusePrivilegedCall(thread: Thread, { refusals }: World): number {
  return process.getuid!() === 0 ? refusals.refuse(thread, errno.EPERM) : -errno.EPERM;
}

/** Reports a synchronized clock without error, and refuses to change it. */
function adjustClock(thread: Thread, world: World, address: number): number {
  if (thread.memory.load(address, 4).readInt32LE() !== 0) return refusePrivilegedCall(thread, world);
  const [seconds, ns] = world.clock.read(REALTIME, thread.process.group);
  const state = Buffer.alloc(TIMEX.size);
  encodeLongs(seconds, Math.floor(ns / 1000), 10_000).copy(state, TIMEX.time);
  thread.memory.store(address, state);
  return 0;
}
