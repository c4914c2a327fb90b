/** System V and POSIX message queues. The kernel keeps the messages, and the tracer does the waiting. */
import { errno, POLLIN, POLLOUT } from '../kernel/libc.ts';
import { MILLISECOND, REALTIME } from '../world/clock.ts';
import { PASS_THROUGH, type Task } from '../world/thread.ts';
import {
  interruptedResult,
  quietHandler,
  stepHandler,
  waitUntilReady,
  type HandlerTable,
  type Handler,
} from './handler.ts';
import { IPC_STAT } from './lists.ts';
import { IPC_NOWAIT, executeWithVirtualTimes } from './files/locks.ts';

const QUEUE_CHANGED = 'message queue changed';
/** `msgctl` can also end a wait, without the tracer noticing. */
const RETRY_INTERVAL_NS = 10 * MILLISECOND;
/** The offsets of the times in `msqid_ds`. */
const MSQID_TIME_FIELD_OFFSETS = [48, 56, 64];

/** `flagsAt` is the position of the call's flags, and `wouldBlock` its error with IPC_NOWAIT. */
const systemVQueueHandler = (flagsAt: 3 | 4, wouldBlock: number): Handler =>
  stepHandler(function* (thread, { clock, threads }): Task {
    const flags = thread.intArg(flagsAt);
    for (let hasWaited = false; ; hasWaited = true) {
      const result = thread.execute({ [flagsAt]: flags | IPC_NOWAIT });
      if (result >= 0) threads.notify(QUEUE_CHANGED);
      if (result === -errno.EINVAL && hasWaited) return -errno.EIDRM;
      if (result !== -wouldBlock || (flags & IPC_NOWAIT) !== 0) return result;
      if ((yield { channel: QUEUE_CHANGED, deadline: clock.deadlineAfter(RETRY_INTERVAL_NS) }) === 'signal')
        return -errno.EINTR;
    }
  });

/** `events` tell that the call would not block. */
const posixQueueHandler = (events: number): Handler =>
  stepHandler(function* (thread, { clock }): Task {
    const queue = thread.descriptor(0);
    const timeout = thread.arg(4);
    const { group } = thread.process;
    const deadline = timeout === 0 ? Infinity : clock.deadlineAt(REALTIME, group, thread.memory, timeout);
    for (;;) {
      const result = thread.execute({ 4: clock.zeroTimeoutAddress });
      if (result !== -errno.ETIMEDOUT || queue === undefined || clock.now >= deadline) return result;
      // The deadline is absolute, so the call can be restarted.
      if ((yield* waitUntilReady({ descriptors: [[queue, events]], deadline })) === 'signal')
        return interruptedResult(thread);
    }
  });

export const queueCalls: HandlerTable = {
  msgsnd: systemVQueueHandler(3, errno.EAGAIN),
  msgrcv: systemVQueueHandler(4, errno.ENOMSG),
  msgctl: quietHandler((thread, world) =>
    thread.intArg(1) === IPC_STAT
      ? executeWithVirtualTimes(thread, world, thread.arg(2), MSQID_TIME_FIELD_OFFSETS)
      : PASS_THROUGH,
  ),
  mq_timedsend: posixQueueHandler(POLLOUT),
  mq_timedreceive: posixQueueHandler(POLLIN),
  mq_notify: quietHandler(({ process }, { kernelSignals }) => {
    kernelSignals.ioSignalOwners.add(process);
    return PASS_THROUGH;
  }),
};
