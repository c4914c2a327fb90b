/**
 * Decides whether a program has failed because the tracer refused one of its calls. Such a failure says nothing about
 * the program, so the run ends as unsupported. Many programs try a call and carry on without it, so the refusal counts
 * as the cause only if the process did nothing but report an error and end, or if it named the error shortly before.
 */
import { REFUSED_CALL_MESSAGE } from '../client/protocol.ts';
import { syscallName, syscallNumber, splitWords } from '../client/syscall-names.ts';
import { errno, signals } from '../kernel/libc.ts';
import { describeThread, type Process, type Thread } from './thread.ts';

const syscallSet = (names: string): ReadonlySet<number> => new Set(splitWords(names).map(syscallNumber));
const WRITE_CALLS = syscallSet('write writev');
/** The calls of a program that is ending. */
const EXIT_CALLS = syscallSet('exit exit_group futex kill tkill tgkill wait4 waitid');
/** The calls of a parent that collects the output of a failed child. */
const OUTPUT_READING_CALLS = syscallSet(
  'read poll ppoll select pselect6 epoll_wait epoll_pwait rt_sigsuspend',
);
/** For how many of a process's steps a refusal counts as the cause, if the process has not named the error, and if it has. */
const BLAME_WINDOW_STEPS = { silent: 100, named: 2000 } as const;
/** Longer writes are data, not messages. */
const MAX_MESSAGE_BYTES = 16_384;
const CRASH_SIGNALS: readonly number[] = [
  signals.SIGABRT,
  signals.SIGSEGV,
  signals.SIGBUS,
  signals.SIGILL,
  signals.SIGTRAP,
];

/** How programs print the errors of refused calls. */
const ERROR_TEXTS: Readonly<Record<number, string>> = {
  [errno.ENOSYS]: String.raw`not implemented|ENOSYS|err(no|or)\W{1,3}38\b`,
  [errno.EPERM]: 'not permitted|EPERM',
  [errno.EINVAL]: 'invalid argument|EINVAL',
  [errno.EOPNOTSUPP]: 'not supported|NOTSUP',
};

interface Refusal {
  /** The thread and its call, for a message. */
  readonly description: string;
  /** Matches the ways in which a program names the error. */
  readonly pattern: RegExp;
  wasErrorPrinted: boolean;
  /** Whether the refusal has ended a child of this process. */
  isInherited: boolean;
  stepsLeft: number;
}

export class Refusals {
  /** Why the run cannot continue, once a refusal has ended the command or a process that the driver started. */
  fatalReason: string | undefined;
  readonly #latestByProcess = new Map<Process, Refusal>();

  /** Returns the result of the thread's current call, which fails with `error`. */
  refuse(thread: Thread, error: number): number {
    if (thread.isDriver) return -error;
    const call = syscallName(thread.syscall);
    this.#latestByProcess.set(thread.process, {
      description: `${describeThread(thread)} ${REFUSED_CALL_MESSAGE} ${call}`,
      pattern: new RegExp(`${ERROR_TEXTS[error]}|${call.replace(/_setup$/, '')}`, 'i'),
      wasErrorPrinted: false,
      isInherited: false,
      stepsLeft: BLAME_WINDOW_STEPS.silent,
    });
    return -error;
  }

  beforeStep(thread: Thread): void {
    const refusal = this.#latestByProcess.get(thread.process);
    if (refusal === undefined || refusal.stepsLeft === 0) return;
    const { syscall } = thread;
    const isEnding =
      EXIT_CALLS.has(syscall) ||
      (WRITE_CALLS.has(syscall) && [1, 2].includes(thread.intArg(0))) ||
      (refusal.isInherited &&
        OUTPUT_READING_CALLS.has(syscall) &&
        (thread.task === undefined || thread.wakeup !== 'timeout'));
    refusal.stepsLeft = refusal.wasErrorPrinted || isEnding ? refusal.stepsLeft - 1 : 0;
  }

  /** Call with the bytes that a process writes to a file, a pipe or a local socket. */
  onWrite(process: Process, bytes: Buffer): void {
    const refusal = this.#latestByProcess.get(process);
    if (
      refusal === undefined ||
      bytes.length > MAX_MESSAGE_BYTES ||
      !refusal.pattern.test(bytes.toString('latin1'))
    )
      return;
    refusal.wasErrorPrinted = true;
    refusal.stepsLeft = BLAME_WINDOW_STEPS.named;
  }

  /** `parent` is undefined for an orphan. */
  processEnded(process: Process, status: number, parent: Process | 'root' | undefined): void {
    const refusal = this.#latestByProcess.get(process);
    this.#latestByProcess.delete(process);
    const hasFailed = (status & 0x7f) === 0 ? status !== 0 : CRASH_SIGNALS.includes(status & 0x7f);
    if (refusal === undefined || refusal.stepsLeft === 0 || !hasFailed || parent === undefined) return;
    if (parent === 'root' || parent.group.isDriver) this.fatalReason ??= refusal.description;
    else
      this.#latestByProcess.set(parent, {
        ...refusal,
        isInherited: true,
        stepsLeft: refusal.wasErrorPrinted ? BLAME_WINDOW_STEPS.named : BLAME_WINDOW_STEPS.silent,
      });
  }
}
