/**
 * As much of `ptrace` as LeakSanitizer needs. It clones an untraceable helper, which attaches to each thread, reads its
 * registers and detaches. A thread has only one tracer, so every other use of `ptrace` is refused.
 */
import { errno, signals } from '../kernel/libc.ts';
import { encodeInts, encodeLongs } from '../kernel/memory.ts';
import { generalRegisters } from '../kernel/registers.ts';
import { PASS_THROUGH, type Thread } from '../world/thread.ts';
import { quietHandler, perOwnerState, stepHandler, type HandlerTable } from './handler.ts';
import { CLONE_UNTRACED } from './lists.ts';

const PTRACE = { getRegisters: 12, attach: 16, detach: 17, getRegisterSet: 0x4204 } as const;
const NT_PRSTATUS = 1;

/** The processes that have cloned a helper. */
const inspectedProcesses = new WeakSet<object>();
/** The threads that each helper has attached to. */
const attachedThreadsOf = perOwnerState(() => new Set<number>());

export const ptraceCalls: HandlerTable = {
  // An untraced process could make no system call, because the seccomp filter needs a tracer.
  clone: quietHandler((thread) => {
    inspectedProcesses.add(thread.process);
    thread.setArgument(0, thread.arg(0) - CLONE_UNTRACED);
    return PASS_THROUGH;
  }),
  ptrace: stepHandler((thread, { threads, refusals }) => {
    const target = threads.find(thread.intArg(1));
    if (target?.process.pid !== thread.process.parentPid || !inspectedProcesses.has(target.process))
      return refusals.refuse(thread, errno.EPERM);
    const attached = attachedThreadsOf(thread.process);
    switch (thread.intArg(0)) {
      case PTRACE.attach:
        attached.add(target.tid);
        break;
      case PTRACE.detach:
        attached.delete(target.tid);
        break;
      case PTRACE.getRegisters:
      case PTRACE.getRegisterSet:
        return copyRegisters(thread, target);
      default:
        return refusals.refuse(thread, errno.EPERM);
    }
    target.process.isStopped = attached.size > 0;
    return 0;
  }),
};

/** Serves `wait4` for a thread that the caller has attached to. Returns undefined for any other. */
export function waitForAttachedThread(thread: Thread): number | undefined {
  if (!attachedThreadsOf(thread.process).has(thread.intArg(0))) return undefined;
  if (thread.arg(1) !== 0) thread.memory.store(thread.arg(1), encodeInts((signals.SIGSTOP << 8) | 0x7f));
  return thread.intArg(0);
}

/** Only the general registers are available. LeakSanitizer then does not look for pointers in the others. */
function copyRegisters(thread: Thread, target: Thread): number {
  const { memory } = thread;
  const registers = generalRegisters(target.tid);
  if (registers === undefined) return -errno.ESRCH;
  if (thread.intArg(0) === PTRACE.getRegisters) memory.store(thread.arg(3), registers);
  else if (thread.intArg(2) !== NT_PRSTATUS) return -errno.EINVAL;
  else
    memory.store(
      thread.arg(3) + 8,
      encodeLongs(memory.scatter(memory.readIoVectors(thread.arg(3), 1), registers)),
    );
  return 0;
}
