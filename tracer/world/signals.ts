/**
 * Signals for parked threads. A parked thread does not wait in the kernel, so the tracer must notice a pending signal
 * and end the wait. The kernel still queues and delivers the signals.
 */
import { readFileSync } from 'node:fs';
import type { Descriptor, SubstituteDescriptor } from './descriptors.ts';
import { signals, sys } from '../kernel/libc.ts';
import { encodeLongs } from '../kernel/memory.ts';
import type { Process, Thread, Wait } from './thread.ts';

export const signalBit = (signal: number): bigint => 1n << BigInt(signal - 1);

export const signalName = (signal: number): string =>
  Object.entries(signals).find(([, value]) => value === signal)?.[0] ?? `signal ${signal}`;

/** The signals with which a program crashes. */
export const CRASH_SIGNALS: readonly number[] = [
  signals.SIGABRT,
  signals.SIGSEGV,
  signals.SIGBUS,
  signals.SIGILL,
  signals.SIGFPE,
  signals.SIGTRAP,
];

/** The signals of ITIMER_REAL, ITIMER_VIRTUAL and ITIMER_PROF. */
export const ITIMER_SIGNALS: readonly number[] = [signals.SIGALRM, signals.SIGVTALRM, signals.SIGPROF];

const IGNORED_BY_DEFAULT = [signals.SIGCHLD, signals.SIGCONT, signals.SIGURG, signals.SIGWINCH]
  .map(signalBit)
  .reduce((all, bit) => all | bit);
const SIGNAL_MASK_LINES = /SigPnd:\t(\w+)\nShdPnd:\t(\w+)\nSigBlk:\t(\w+)\nSigIgn:\t(\w+)\nSigCgt:\t(\w+)/;

/** Replaces a signalfd, whose readiness the kernel would compute from the signals of the tracer that polls it. */
export class SignalDescriptor implements SubstituteDescriptor {
  users = 0;
  mask: bigint;

  constructor(mask: bigint) {
    this.mask = mask;
  }

  dispose(): void {
    // Holds no resources.
  }
}

/** Call after a signal was sent to `process`, or to one of its threads. */
export function onSignalSent(process: Process, target?: Thread): void {
  for (const thread of target === undefined ? process.threads : [target]) {
    thread.mayHaveSignal = true;
    // The kernel prefers the main thread, and programs such as Python depend on that.
    thread.isUrgent ||= thread.wait !== undefined || thread.tid === process.pid;
  }
  updateSignalDescriptors(process);
}

/** Returns whether a pending signal ends `wait`. */
export function isInterrupted(thread: Thread, wait: Wait): boolean {
  if (!thread.mayHaveSignal || wait.ignoresSignals === true) return false;
  const { pending, blocked, ignored, caught } = readSignalMasks(thread);
  if (pending === 0n) thread.mayHaveSignal = false;
  const effective = caught | ~(ignored | IGNORED_BY_DEFAULT);
  return (pending & ((effective & ~(wait.blockedSignals ?? blocked)) | (wait.awaitedSignals ?? 0n))) !== 0n;
}

/** Returns whether the delivery of `signal` ends the process. Stop signals are never delivered. */
export function isFatal(thread: Thread, signal: number): boolean {
  const { ignored, caught } = readSignalMasks(thread);
  return ((ignored | caught | IGNORED_BY_DEFAULT) & signalBit(signal)) === 0n;
}

/** Makes each signal descriptor of the process readable exactly while one of its signals is pending. */
export function updateSignalDescriptors(process: Process): void {
  for (const descriptor of process.descriptors.copiesByFd.values()) {
    const { substitute } = descriptor;
    if (!(substitute instanceof SignalDescriptor)) continue;
    const isPending = [...process.threads].some(
      (thread) => (readSignalMasks(thread).pending & substitute.mask) !== 0n,
    );
    if (isPending) countEvent(descriptor);
    else clearEvents(descriptor);
  }
}

/** Adds to an eventfd. */
export function countEvent({ fd }: Descriptor, count = 1): void {
  sys.write(fd, encodeLongs(count), 8);
}

export function clearEvents(descriptor: Descriptor): void {
  if (descriptor.isReady()) sys.read(descriptor.fd, Buffer.alloc(8), 8);
}

export function readSignalMasks({
  tid,
  process,
}: Thread): Record<'pending' | 'blocked' | 'ignored' | 'caught', bigint> {
  const found =
    SIGNAL_MASK_LINES.exec(readFileSync(`/proc/${process.pid}/task/${tid}/status`, 'latin1')) ?? [];
  const mask = (index: number): bigint => BigInt(`0x${found[index] ?? 0}`);
  return { pending: mask(1) | mask(2), blocked: mask(3), ignored: mask(4), caught: mask(5) };
}
