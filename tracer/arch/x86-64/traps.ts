/**
 * Makes `rdtsc` and `cpuid` fault in the tracer as they do in traced threads. Otherwise the kernel reprograms the
 * processor at each switch between the two, which in a virtual machine costs several times as much as the switch.
 *
 * The tracer does run these instructions, for example to read a clock. The fault's handler then turns the traps off, so
 * that the instruction succeeds, and `renewTraps` turns them on again. A child process would inherit the trap but not
 * the handler, so the tracer must call `suspendTraps` before it starts one.
 */
import { libcFunction, signals, sys, mapOwnMemory } from '../../kernel/libc.ts';
import { encodeLongs } from '../../kernel/memory.ts';

export const PR_SET_TSC = 26;
export const PR_TSC_SIGSEGV = 2;
const PR_TSC_ENABLE = 1;
export const ARCH_SET_CPUID = 0x1012;
/** The handler runs once, so a fault with another cause still ends the process. */
const SA_RESETHAND = 0x80000000;
/** The offset of the flags in the C library's `sigaction`, and a size that is large enough for it. */
const SIGACTION_LAYOUT = { flags: 136, size: 256 } as const;

const HANDLER_CODE = Buffer.from(
  [
    'b89d000000', // mov eax, 157; prctl
    'bf1a000000', // mov edi, PR_SET_TSC
    'be01000000', // mov esi, PR_TSC_ENABLE
    '0f05', // syscall
    'b89e000000', // mov eax, 158; arch_prctl
    'bf12100000', // mov edi, ARCH_SET_CPUID
    '0f05', // syscall; esi is still 1
    'c6050100000001', // mov byte ptr [fired], 1
    'c3', // ret
    '00', // fired
  ].join(''),
  'hex',
);

const ARCH_PRCTL = 158;
const syscall = libcFunction('long syscall(long, long, long)');
const sigaction = libcFunction('int sigaction(int, void *, void *)');
const { address: handlerAddress, bytes: handlerBytes } = mapOwnMemory(HANDLER_CODE.length, 'code');
const handlerMemory = new Uint8Array(handlerBytes);
handlerMemory.set(HANDLER_CODE);
const firedFlag = handlerMemory.subarray(-1);
const signalAction = Buffer.concat([encodeLongs(handlerAddress)], SIGACTION_LAYOUT.size);
signalAction.writeUInt32LE(SA_RESETHAND, SIGACTION_LAYOUT.flags);
let isActive = false;

export function withTraps<Result>(work: () => Result): Result {
  const saved = Buffer.alloc(SIGACTION_LAYOUT.size);
  sigaction(signals.SIGSEGV, null, saved);
  isActive = true;
  setTraps();
  try {
    return work();
  } finally {
    suspendTraps();
    isActive = false;
    sigaction(signals.SIGSEGV, saved, null);
  }
}

/** Turns the traps off until the next thread is resumed. */
export function suspendTraps(): void {
  sys.prctl(PR_SET_TSC, PR_TSC_ENABLE);
  syscall(ARCH_PRCTL, ARCH_SET_CPUID, 1);
  firedFlag[0] = 1;
}

/** Call before a thread is resumed. */
export function renewTraps(): void {
  if (firedFlag[0] === 1 && isActive) setTraps();
}

function setTraps(): void {
  // A garbage collection between these calls reads the clock, which undoes those before it.
  do {
    firedFlag[0] = 0;
    sigaction(signals.SIGSEGV, signalAction, null);
    sys.prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
    syscall(ARCH_PRCTL, ARCH_SET_CPUID, 0);
  } while (firedFlag[0] !== 0);
}
