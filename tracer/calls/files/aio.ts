/**
 * Kernel AIO. `io_submit` serves each request at once as an ordinary read, write or sync, as Linux does for buffered
 * files, and queues its event. The kernel never learns of the context.
 */
import { syscallNumber } from '../../client/syscall-names.ts';
import { CallError, errno } from '../../kernel/libc.ts';
import { encodeLongs, readLong } from '../../kernel/memory.ts';
import { countEvent } from '../../world/signals.ts';
import type { Task, Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { durabilityCalls } from './durability.ts';
import {
  quietHandler,
  perOwnerState,
  stepHandler,
  serveNestedCall,
  type HandlerTable,
  type Handler,
} from '../handler.ts';
import { indirectMaskAt, signalMaskAt } from '../poll.ts';
import { readCalls } from './read.ts';
import { writeWithFlags } from './write.ts';

const MMAP = syscallNumber('mmap');
const MUNMAP = syscallNumber('munmap');
const PAGE_BYTES = 4096;
/** The default of `fs.aio-max-nr`. */
const MAX_EVENTS = 65_536;
/** Offsets in `iocb`, and its size. */
const IOCB_OFFSETS = {
  flags: 12,
  opcode: 16,
  fd: 20,
  buffer: 24,
  length: 32,
  offset: 40,
  reserved: 48,
  options: 56,
  eventfd: 60,
  size: 64,
} as const;
const IOCB_FLAG_RESFD = 1;
const IOCB_CMD_POLL = 5;
const EVENT_SIZE = 32;

const fsyncHandler = Object.entries(durabilityCalls).find(([names]) => /\bfsync\b/.test(names))![1];
/** By opcode. `isSingle` requests name a buffer instead of an array of buffers. */
const OPERATIONS: Readonly<Record<number, readonly [call: string, handler: Handler, isSingle?: boolean]>> = {
  0: ['preadv2', readCalls['preadv2']!, true],
  1: ['pwritev2', stepHandler(writeWithFlags), true],
  2: ['fsync', fsyncHandler],
  3: ['fdatasync', fsyncHandler],
  7: ['preadv2', readCalls['preadv2']!],
  8: ['pwritev2', stepHandler(writeWithFlags)],
};

/** The completed events of each context, by its id. */
const aioContextsOf = perOwnerState(() => new Map<number, Buffer[]>());

export const aioCalls: HandlerTable = {
  io_setup: quietHandler((thread) => {
    const count = thread.intArg(0) >>> 0;
    const pointer = thread.arg(1);
    if (readLong(thread.memory.load(pointer, 8)) !== 0 || count === 0) return -errno.EINVAL;
    if (count > MAX_EVENTS) return count > MAX_EVENTS * 128 ? -errno.EINVAL : -errno.EAGAIN;
    // An id is the address of the context's ring. Libraries look there first, and make the call if it holds only zeros.
    const id = thread.execute({ 0: 0, 1: PAGE_BYTES, 2: 3, 3: 0x22, 4: -1, 5: 0 }, MMAP);
    if (id < 0) return id;
    aioContextsOf(thread.process).set(id, []);
    thread.memory.store(pointer, encodeLongs(id));
    return 0;
  }),
  io_destroy: stepHandler((thread, { threads }) => {
    threads.notify(completedEventsOf(thread));
    aioContextsOf(thread.process).delete(thread.arg(0));
    return thread.execute({ 1: PAGE_BYTES }, MUNMAP);
  }),
  io_submit: stepHandler(function* (thread, world) {
    const events = completedEventsOf(thread);
    const count = thread.arg(1);
    if (count < 0) return -errno.EINVAL;
    for (let done = 0; done < count; done++) {
      const result = yield* serveNestedCall(thread, thread.syscall, {}, () =>
        submitRequest(thread, world, events, readLong(thread.memory.load(thread.arg(2) + done * 8, 8))),
      );
      if (result < 0) return done > 0 ? done : result;
    }
    return count;
  }),
  // Every request has already completed.
  io_cancel: quietHandler(() => -errno.EINVAL),
  io_getevents: stepHandler((thread, world) => collectEvents(thread, world, 0)),
  io_pgetevents: stepHandler((thread, world) =>
    collectEvents(thread, world, indirectMaskAt(thread, thread.arg(5))),
  ),
};

function completedEventsOf(thread: Thread): Buffer[] {
  const events = aioContextsOf(thread.process).get(thread.arg(0));
  if (events === undefined) throw new CallError(errno.EINVAL);
  return events;
}

function* submitRequest(thread: Thread, world: World, events: Buffer[], address: number): Task {
  const { descriptors } = thread.process;
  const request = thread.memory.load(address, IOCB_OFFSETS.size);
  const opcode = request.readUInt16LE(IOCB_OFFSETS.opcode);
  const fd = request.readInt32LE(IOCB_OFFSETS.fd);
  const file = descriptors.get(fd);
  const notifies = (request.readUInt32LE(IOCB_OFFSETS.options) & IOCB_FLAG_RESFD) !== 0;
  const eventfd = notifies ? descriptors.get(request.readInt32LE(IOCB_OFFSETS.eventfd)) : undefined;
  if (file === undefined || (notifies && eventfd === undefined)) return -errno.EBADF;
  if (opcode === IOCB_CMD_POLL) return world.refusals.refuse(thread, errno.EINVAL);
  const [call, handler, isSingle] = OPERATIONS[opcode] ?? [];
  const offset = readLong(request, IOCB_OFFSETS.offset);
  if (
    call === undefined ||
    handler === undefined ||
    offset < 0 ||
    readLong(request, IOCB_OFFSETS.reserved) !== 0
  )
    return -errno.EINVAL;
  if ((call === 'preadv2' && !file.isReadable) || (call === 'pwritev2' && !file.isWritable))
    return -errno.EBADF;
  const args = {
    0: fd,
    // The address and length in the request have the layout of an `iovec`.
    1: isSingle === true ? address + IOCB_OFFSETS.buffer : readLong(request, IOCB_OFFSETS.buffer),
    2: isSingle === true ? 1 : readLong(request, IOCB_OFFSETS.length),
    3: file.kind === 'file' ? offset : -1,
    4: 0,
    5: request.readInt32LE(IOCB_OFFSETS.flags),
  };
  const result = yield* serveNestedCall(thread, syscallNumber(call), args, () =>
    handler.handle(thread, world),
  );
  events.push(Buffer.concat([request.subarray(0, 8), encodeLongs(address, result, 0)]));
  if (eventfd !== undefined) countEvent(eventfd);
  world.threads.notify(events);
  return 0;
}

function* collectEvents(thread: Thread, { clock }: World, mask: number): Task {
  const { memory } = thread;
  const minEvents = thread.arg(1);
  const maxEvents = thread.arg(2);
  const timeout = thread.arg(4);
  const deadline = timeout === 0 ? Infinity : clock.deadlineAfter(memory.readDuration(timeout));
  if (minEvents < 0 || minEvents > maxEvents) return -errno.EINVAL;
  while (completedEventsOf(thread).length < minEvents && clock.now < deadline) {
    const wakeup = yield {
      channel: completedEventsOf(thread),
      deadline,
      blockedSignals: signalMaskAt(thread, mask),
    };
    if (wakeup !== 'signal') continue;
    if (completedEventsOf(thread).length === 0) return -errno.EINTR;
    break;
  }
  const events = completedEventsOf(thread);
  const bytes = Buffer.concat(events.slice(0, maxEvents));
  memory.store(thread.arg(3), bytes);
  return events.splice(0, bytes.length / EVENT_SIZE).length;
}
