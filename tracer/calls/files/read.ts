/** Reading. A blocking call reaches the kernel only when its descriptor is ready. */
import { fstatSync } from 'node:fs';
import { CONTROL_FD } from '../../client/protocol.ts';
import { errno, POLLIN, sys } from '../../kernel/libc.ts';
import { totalLength, type Vectors } from '../../kernel/memory.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Descriptor } from '../../world/descriptors.ts';
import { SignalDescriptor } from '../../world/signals.ts';
import { PASS_THROUGH, type Outcome, type Task, type Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { readBytecodeHeader } from './bytecode.ts';
import { isDirect, isMisaligned, fileOffsetOf } from './direct.ts';
import {
  keepOpenDuring,
  interruptedResult,
  quietHandler,
  waitUntilReady,
  type HandlerTable,
  type Handler,
} from '../handler.ts';
import { MAX_READ_BYTES, readOnBehalfOf, vectoredBuffers, singleBuffer } from '../network/messages.ts';
import { receive } from '../network/receive.ts';
import { readSignals } from '../signals.ts';

const RWF_NOWAIT = 8;
const GRND = { all: 7, random: 2, insecure: 4 } as const;
const TCGETS = 0x5401;
const TIOCGPTN = 0x80045430;
/** Offsets in `termios`. */
const TERMIOS_OFFSETS = { localFlags: 12, time: 22, minimum: 23, size: 36 } as const;
const ICANON = 2;

type BufferGetter = (thread: Thread) => Vectors;

const readHandler = (
  buffers: BufferGetter,
  offsetOf: (thread: Thread) => number | undefined = () => undefined,
): Handler => ({
  handle: (thread, world) => read(thread, world, buffers, offsetOf(thread)),
  isQuiet: (thread) => ['file', 'random'].includes(thread.descriptor(0)?.kind ?? 'file'),
});

const plainRead = readHandler(singleBuffer);
const readWithFlags = readHandler(vectoredBuffers, (thread) =>
  thread.arg(3) === -1 ? undefined : thread.arg(3),
);

export const readCalls: HandlerTable = {
  read: {
    ...plainRead,
    handle(thread, world) {
      if (thread.intArg(0) !== CONTROL_FD || world.control === undefined || !thread.isDriver)
        return readBytecodeHeader(thread, world) ?? plainRead.handle(thread, world);
      const answer = world.control.answer();
      thread.memory.write(thread.arg(1), answer);
      return answer.length;
    },
  },
  readv: readHandler(vectoredBuffers),
  // These two stop only for some descriptors (`traceReads`).
  pread64: readHandler(singleBuffer, (thread) => thread.arg(3)),
  preadv: readHandler(vectoredBuffers, (thread) => thread.arg(3)),
  preadv2: {
    ...readWithFlags,
    handle: (thread, world) =>
      (thread.intArg(5) & RWF_NOWAIT) !== 0 && !readWithFlags.isQuiet(thread)
        ? PASS_THROUGH
        : readWithFlags.handle(thread, world),
  },
  getrandom: quietHandler((thread) => {
    const flags = thread.intArg(2);
    const isContradictory = (flags & GRND.random) !== 0 && (flags & GRND.insecure) !== 0;
    if ((flags & ~GRND.all) !== 0 || isContradictory) return -errno.EINVAL;
    return fillWithRandomBytes(thread, [[thread.arg(0), thread.arg(1) < 0 ? MAX_READ_BYTES : thread.arg(1)]]);
  }),
};

function read(
  thread: Thread,
  world: World,
  buffers: BufferGetter,
  offset: number | undefined,
): Outcome | Task {
  const descriptor = thread.descriptor(0);
  if (descriptor === undefined || descriptor.kind === 'folder' || (offset ?? 0) < 0) return PASS_THROUGH;
  if (descriptor.kind === 'file') {
    if (!thread.isDriver) world.fileStatus.onRead(descriptor.inode);
    return isDirect(descriptor) ? readDirectly(descriptor, buffers(thread), offset) : PASS_THROUGH;
  }
  if (descriptor.kind === 'random')
    return descriptor.isReadable ? fillWithRandomBytes(thread, buffers(thread)) : PASS_THROUGH;
  if (offset !== undefined) return PASS_THROUGH;
  if (descriptor.substitute instanceof SignalDescriptor)
    return readSignals(thread, world, descriptor, buffers(thread));
  if (!descriptor.isBlocking || descriptor.isReady() || !descriptor.isReadable) return PASS_THROUGH;
  const vectors = buffers(thread);
  if (descriptor.kind === 'socket')
    return totalLength(vectors) === 0
      ? PASS_THROUGH
      : keepOpenDuring(descriptor, receive(thread, world, descriptor, { vectors }, 0));
  return keepOpenDuring(descriptor, readWhenReady(thread, world, descriptor, vectors));
}

function readDirectly(file: Descriptor, vectors: Vectors, offset = fileOffsetOf(file)): Outcome {
  return isMisaligned(vectors, offset) && offset < fstatSync(file.fd).size ? -errno.EINVAL : PASS_THROUGH;
}

function* readWhenReady(thread: Thread, { clock }: World, descriptor: Descriptor, vectors: Vectors): Task {
  // Whether `poll` reports other files as readable does not tell whether a read would block.
  if (descriptor.kind !== 'pipe' || descriptor.isFifo || totalLength(vectors) === 0) {
    const result = descriptor.withoutBlocking(() => thread.execute());
    if (result !== -errno.EAGAIN) return result;
  }
  const deadline =
    descriptor.kind === 'terminal' ? clock.deadlineAfter(terminalTimeout(descriptor)) : Infinity;
  const wakeup = yield* waitUntilReady({ descriptors: [[descriptor, POLLIN]], deadline });
  if (wakeup !== 'ready') return wakeup === 'signal' ? interruptedResult(thread) : 0;
  return descriptor.isDetached ? readOnBehalfOf(thread, descriptor, vectors) : PASS_THROUGH;
}

/** Returns the time after which a read returns no bytes, in ns. */
function terminalTimeout({ fd }: Descriptor): number {
  const settings = Buffer.alloc(TERMIOS_OFFSETS.size);
  const isSlave = sys.ioctl(fd, TIOCGPTN, new Int32Array(1)) < 0;
  if (!isSlave || sys.ioctl(fd, TCGETS, settings) < 0) return Infinity;
  const isTimed =
    (settings.readUInt32LE(TERMIOS_OFFSETS.localFlags) & ICANON) === 0 &&
    settings[TERMIOS_OFFSETS.minimum] === 0;
  return isTimed ? settings[TERMIOS_OFFSETS.time]! * 100 * MILLISECOND : Infinity;
}

function fillWithRandomBytes({ memory, process }: Thread, vectors: Vectors): number {
  return memory.scatter(vectors, process.randomBytes(Math.min(totalLength(vectors), MAX_READ_BYTES)));
}
