/** Builds the seccomp filter that stops a thread before every system call that the tracer must see. */
import { arch } from '../arch/index.ts';
import { syscallNumber, splitWords } from '../client/syscall-names.ts';
import {
  CLONE_UNTRACED,
  F_SETFL,
  IN_PROCESS_CALLS,
  PASS_THROUGH_CALLS,
  CONDITIONAL_STOPS,
} from '../calls/lists.ts';
import { CALL_CODE_ADDRESS } from './clock-page.ts';
import { errno, signals } from './libc.ts';

const LOAD = 0x20;
const JUMP_IF_EQUAL = 0x15;
const JUMP_IF_SET = 0x45;
const RETURN = 0x06;
const ALLOW = 0x7fff0000;
const TRACE = 0x7ff00000;
const FAIL = 0x00050000;
/** Offsets in `seccomp_data`. */
const NUMBER = 0;
const ARCHITECTURE = 4;
const INSTRUCTION = 8;
const ARGUMENTS = 16;
const O_NONBLOCK = 0x800;
const MAP_SHARED = 1;
const MAP_FIXED = 0x10;
const MAP_ANONYMOUS = 0x20;
const PROT_EXEC = 4;

type BpfInstruction = readonly [code: number, ifTrue: number, ifFalse: number, value: number];

const loadWord = (offset: number): BpfInstruction => [LOAD, 0, 0, offset];
const returnAction = (action: number): BpfInstruction => [RETURN, 0, 0, action];
/** Returns instructions that run `body` for the system call `name`. `body` must end with a return instruction. */
const branchOnSyscall = (name: string, ...body: BpfInstruction[]): BpfInstruction[] => [
  [JUMP_IF_EQUAL, 0, body.length, syscallNumber(name)],
  ...body,
];

/** Stops a call only if an argument has one of `values`. */
const traceIfArgumentMatches = (argument: number, values: readonly number[]): BpfInstruction[] => [
  loadWord(ARGUMENTS + argument * 8),
  ...values.flatMap((value): BpfInstruction[] => [[JUMP_IF_EQUAL, 0, 1, value], returnAction(TRACE)]),
  returnAction(ALLOW),
];

/** Stops a call only if an argument has a bit of `mask`. */
const ifAnyBitSet = (argument: number, mask: number): BpfInstruction[] => [
  loadWord(ARGUMENTS + argument * 8),
  [JUMP_IF_SET, 0, 1, mask],
  returnAction(TRACE),
  returnAction(ALLOW),
];

/** Allows a call that returns to the 32-bit `address`, and otherwise goes on to the next instruction. */
const allowFrom = (address: number): BpfInstruction[] => [
  loadWord(INSTRUCTION),
  [JUMP_IF_EQUAL, 0, 3, address],
  loadWord(INSTRUCTION + 4),
  [JUMP_IF_EQUAL, 0, 1, 0],
  returnAction(ALLOW),
];

/** Stops a call unless the machine code of in-process calls makes it. */
const UNLESS_IN_PROCESS: readonly BpfInstruction[] = [
  ...(arch.inProcess === undefined ? [] : allowFrom(CALL_CODE_ADDRESS + arch.inProcess.callEnd)),
  returnAction(TRACE),
];

/** Stops an `fcntl` that makes a descriptor blocking, and otherwise goes on to the next instruction. */
const IF_MADE_BLOCKING: readonly BpfInstruction[] = [
  loadWord(ARGUMENTS + 8),
  [JUMP_IF_EQUAL, 0, 3, F_SETFL],
  loadWord(ARGUMENTS + 2 * 8),
  [JUMP_IF_SET, 1, 0, O_NONBLOCK],
  returnAction(TRACE),
];

/** Marks a stop that is needed only to choose the address of a mapping (`layout/placement.ts`). */
export const PLACEMENT_STOP = 1;

/** Stops `mmap` for shared memory, and for the code of a library. Other calls get the action `otherwise`. */
const mmapFilter = (otherwise: number): BpfInstruction[] => [
  loadWord(ARGUMENTS + 3 * 8),
  [JUMP_IF_SET, 3, 0, MAP_SHARED],
  [JUMP_IF_SET, 3, 0, MAP_ANONYMOUS],
  loadWord(ARGUMENTS + 2 * 8),
  [JUMP_IF_SET, 0, 1, PROT_EXEC],
  returnAction(TRACE),
  loadWord(ARGUMENTS + 3 * 8),
  [JUMP_IF_SET, 0, 1, MAP_FIXED],
  returnAction(ALLOW),
  returnAction(otherwise),
];

/** Returns the filter as an array of `sock_filter`. */
export function seccompFilter(placesMappings: boolean): Buffer {
  const placement = placesMappings ? TRACE | PLACEMENT_STOP : ALLOW;
  return encode([
    loadWord(ARCHITECTURE),
    [JUMP_IF_EQUAL, 1, 0, arch.seccompId],
    returnAction(FAIL | errno.ENOSYS),
    loadWord(NUMBER),
    ...Object.values(IN_PROCESS_CALLS)
      .flatMap(splitWords)
      .flatMap((name) => branchOnSyscall(name, ...UNLESS_IN_PROCESS)),
    ...branchOnSyscall('nanosleep', returnAction(TRACE)),
    ...branchOnSyscall('mprotect', ...ifAnyBitSet(2, PROT_EXEC)),
    ...branchOnSyscall('mmap', ...mmapFilter(placement)),
    ...branchOnSyscall('mremap', returnAction(placement)),
    ...branchOnSyscall('clone', ...ifAnyBitSet(0, CLONE_UNTRACED)),
    ...branchOnSyscall(
      'rt_sigaction',
      loadWord(ARGUMENTS),
      [JUMP_IF_EQUAL, 1, 0, signals.SIGCHLD],
      returnAction(ALLOW),
      ...ifAnyBitSet(1, 0xffffffff),
    ),
    ...CONDITIONAL_STOPS.flatMap(([name, argument, values]) =>
      branchOnSyscall(
        name,
        ...(name === 'fcntl' ? IF_MADE_BLOCKING : []),
        ...traceIfArgumentMatches(argument, values),
      ),
    ),
    ...splitWords(PASS_THROUGH_CALLS).flatMap((name) => branchOnSyscall(name, returnAction(ALLOW))),
    // The C library tries this call in every thread, and never depends on it.
    ...branchOnSyscall('rseq', returnAction(FAIL | errno.ENOSYS)),
    returnAction(TRACE),
  ]);
}

/** Returns a filter that also stops `pread` on descriptor `fd`. Of all filters, the strictest one applies. */
export function readFilter(fd: number): Buffer {
  const calls = splitWords('pread64 preadv').flatMap((name) =>
    branchOnSyscall(name, ...traceIfArgumentMatches(0, [fd])),
  );
  return encode([loadWord(NUMBER), ...calls, returnAction(ALLOW)]);
}

function encode(program: readonly BpfInstruction[]): Buffer {
  const bytes = Buffer.alloc(program.length * 8);
  program.forEach(([code, ifTrue, ifFalse, value], index) => {
    bytes.writeUInt16LE(code, index * 8);
    bytes.set([ifTrue, ifFalse], index * 8 + 2);
    bytes.writeUInt32LE(value, index * 8 + 4);
  });
  return bytes;
}
