/** Names and numbers of Linux system calls. */
import { arch } from '../arch/index.ts';

/** Numbered from `FIRST_HIGH_CALL_NUMBER`. */
const HIGH_CALL_NAMES = `
pidfd_send_signal io_uring_setup io_uring_enter io_uring_register open_tree move_mount fsopen fsconfig fsmount
fspick pidfd_open clone3 close_range openat2 pidfd_getfd faccessat2 process_madvise epoll_pwait2 mount_setattr
quotactl_fd landlock_create_ruleset landlock_add_rule landlock_restrict_self memfd_secret process_mrelease
futex_waitv set_mempolicy_home_node cachestat fchmodat2 map_shadow_stack futex_wake futex_wait futex_requeue
statmount listmount lsm_get_self_attr lsm_set_self_attr lsm_list_modules mseal`;
const FIRST_HIGH_CALL_NUMBER = 424;
/** Calls that this processor lacks get numbers that no program uses, so their handlers never run. */
const FIRST_ABSENT_CALL_NUMBER = 0x7000;

const assignCallNumbers = (list: string, start: number): [string, number][] =>
  splitWords(list).flatMap((name, index) => (name === '-' ? [] : [[name, start + index]]));

const CALL_NUMBERS = new Map([
  ...assignCallNumbers(arch.syscallNames, 0),
  ...assignCallNumbers(HIGH_CALL_NAMES, FIRST_HIGH_CALL_NUMBER),
  ...arch.absentSyscalls.map((name, index) => [name, FIRST_ABSENT_CALL_NUMBER + index] as const),
]);
const NAMES_BY_NUMBER = new Map([...CALL_NUMBERS].map(([name, number]) => [number, name]));

/** Splits a list at white space. */
export function splitWords(list: string): string[] {
  return list.trim().split(/\s+/);
}

export function syscallNumber(name: string): number {
  const number = CALL_NUMBERS.get(name);
  if (number === undefined) throw new Error(`no system call is named ${name}`);
  return number;
}

export function isKnownSyscall(number: number): boolean {
  return NAMES_BY_NUMBER.has(number);
}

export function syscallName(number: number): string {
  return NAMES_BY_NUMBER.get(number) ?? `number ${number}`;
}
