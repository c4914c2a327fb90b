/** Builds the seccomp filter that stops a thread before every system call that the tracer must see. */
import { syscallNumber, words } from '../../syscall-names.ts';
import { PASSED, REFUSED } from '../calls/lists.ts';
import { errno } from './libc.ts';

const [LOAD, JUMP_IF_EQUAL, JUMP_IF_SET, RETURN] = [0x20, 0x15, 0x45, 0x06];
const [ALLOW, TRACE, FAIL] = [0x7fff0000, 0x7ff00000, 0x00050000];
/** Offsets in `seccomp_data`. */
const [NUMBER, ARCHITECTURE, ARGUMENTS] = [0, 4, 16];
const X86_64 = 0xc000003e;
const MAP_SHARED = 1;
export const WAITING_LOCKS: ReadonlyMap<number, number> = new Map([
  [7, 6], // F_SETLKW and F_SETLK
  [38, 37], // F_OFD_SETLKW and F_OFD_SETLK
]);

type Instruction = readonly [code: number, ifTrue: number, ifFalse: number, value: number];

const load = (offset: number): Instruction => [LOAD, 0, 0, offset];
const result = (action: number): Instruction => [RETURN, 0, 0, action];
/** Returns instructions that run `body` for the system call `name`. `body` must end with a return instruction. */
const ifCall = (name: string, ...body: Instruction[]): Instruction[] => [
  [JUMP_IF_EQUAL, 0, body.length, syscallNumber(name)],
  ...body,
];

/** Returns the filter as an array of `sock_filter`. */
export function seccompFilter(): Buffer {
  const waitingLocks = [...WAITING_LOCKS.keys()].flatMap((command): Instruction[] => [
    [JUMP_IF_EQUAL, 0, 1, command],
    result(TRACE),
  ]);
  const program: Instruction[] = [
    load(ARCHITECTURE),
    [JUMP_IF_EQUAL, 1, 0, X86_64],
    result(FAIL | errno.ENOSYS),
    load(NUMBER),
    ...words('futex read write nanosleep epoll_pwait').flatMap((name) => ifCall(name, result(TRACE))),
    ...ifCall('mmap', load(ARGUMENTS + 3 * 8), [JUMP_IF_SET, 0, 1, MAP_SHARED], result(TRACE), result(ALLOW)),
    ...ifCall('fcntl', load(ARGUMENTS + 8), ...waitingLocks, result(ALLOW)),
    ...words(PASSED).flatMap((name) => ifCall(name, result(ALLOW))),
    ...REFUSED.flatMap(([error, names]) =>
      words(names).flatMap((name) => ifCall(name, result(FAIL | error))),
    ),
    result(TRACE),
  ];
  const bytes = Buffer.alloc(program.length * 8);
  program.forEach(([code, ifTrue, ifFalse, value], index) => {
    bytes.writeUInt16LE(code, index * 8);
    bytes.set([ifTrue, ifFalse], index * 8 + 2);
    bytes.writeUInt32LE(value, index * 8 + 4);
  });
  return bytes;
}
