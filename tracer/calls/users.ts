/**
 * The user and group of a process. Root without CAP_SYS_PTRACE, as in Docker, cannot inspect a process of another user.
 * There, a program that changes its user really changes only the ids with which it accesses files.
 */
import { readFileSync } from 'node:fs';
import { syscallName, syscallNumber } from '../client/syscall-names.ts';
import { errno } from '../kernel/libc.ts';
import { encodeInts } from '../kernel/memory.ts';
import { PASS_THROUGH, type IdTriple, type Outcome, type Thread } from '../world/thread.ts';
import { quietHandler, type Handler, type HandlerTable } from './handler.ts';
import { PRCTL } from './lists.ts';
import type { TranslatorTable } from './translation/translation.ts';

const CAP_SYS_PTRACE = 1n << 19n;
const UNCHANGED = -1;
const ROOT = { uid: [0, 0, 0], gid: [0, 0, 0] } as const;
const [REAL, EFFECTIVE, SAVED] = [0, 1, 2] as const;

const isRoot = process.getuid!() === 0;
const capabilities = BigInt(
  `0x${/^CapEff:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'latin1'))?.[1] ?? 0}`,
);
const emulatesUsers = isRoot && (capabilities & CAP_SYS_PTRACE) === 0n;

type Call = (name: string, ...args: number[]) => number;

export const userCalls: HandlerTable = {
  'setuid setgid setreuid setregid setresuid setresgid': quietHandler((thread) => {
    if (isRoot) return emulatesUsers ? changeIds(thread) : PASS_THROUGH;
    // An ordinary user's sandbox knows no other user, so the kernel calls their ids invalid instead of forbidden.
    const result = thread.execute();
    return result === -errno.EINVAL ? -errno.EPERM : result;
  }),
  getuid: idReader('uid', REAL),
  geteuid: idReader('uid', EFFECTIVE),
  getgid: idReader('gid', REAL),
  getegid: idReader('gid', EFFECTIVE),
  'getresuid getresgid': quietHandler((thread) => {
    const ids = thread.process.emulatedUser?.[kindOf(thread)];
    ids?.forEach((id, index) => thread.memory.store(thread.arg(index), encodeInts(id)));
    return ids === undefined ? PASS_THROUGH : 0;
  }),
};

export const userTranslators: TranslatorTable = {
  // `exec` resets the ids for files, and such a change would hide the new program from the tracer.
  'execve execveat': (thread) => {
    if (thread.process.emulatedUser !== undefined)
      thread.withSideCalls((call) => setFileIds((name, ...args) => call(syscallNumber(name), ...args), ROOT));
    return undefined;
  },
};

/** Call after `exec` too. */
export function setFileIds(call: Call, { uid, gid }: Readonly<Record<'uid' | 'gid', IdTriple>>): void {
  call('setfsgid', gid[EFFECTIVE]);
  call('setfsuid', uid[EFFECTIVE]);
  call('prctl', PRCTL.setDumpable, 1);
}

const kindOf = ({ syscall }: Thread): 'uid' | 'gid' => (syscallName(syscall).endsWith('uid') ? 'uid' : 'gid');

function idReader(kind: 'uid' | 'gid', index: 0 | 1): Handler {
  return quietHandler(({ process }) => process.emulatedUser?.[kind][index] ?? PASS_THROUGH);
}

function changeIds(thread: Thread): Outcome {
  const name = syscallName(thread.syscall);
  const kind = kindOf(thread);
  const user = thread.process.emulatedUser ?? ROOT;
  const old = user[kind];
  const first = thread.intArg(0);
  const second = thread.intArg(1);
  // Programs such as `setpriv` keep their capabilities, and change their group after their user.
  const isPrivileged = user.uid[EFFECTIVE] === 0 || kind === 'gid';
  const savesEffective = first !== UNCHANGED || (second !== UNCHANGED && second !== old[REAL]);
  let given = isPrivileged ? [first, first, first] : [UNCHANGED, first, UNCHANGED];
  if (name.startsWith('setres')) given = [first, second, thread.intArg(2)];
  else if (name.startsWith('setre'))
    given = [first, second, savesEffective ? (second === UNCHANGED ? old[EFFECTIVE] : second) : UNCHANGED];
  const pick = (index: 0 | 1 | 2): number => (given[index] === UNCHANGED ? old[index] : given[index]! >>> 0);
  const ids = [pick(REAL), pick(EFFECTIVE), pick(SAVED)] as const;
  if (!isPrivileged && !ids.every((id) => old.includes(id))) return -errno.EPERM;
  const changed = { ...user, [kind]: ids };
  thread.process.emulatedUser = changed;
  setFileIds(
    (call, ...args) => thread.execute(Object.fromEntries(args.entries()), syscallNumber(call)),
    changed,
  );
  return 0;
}
