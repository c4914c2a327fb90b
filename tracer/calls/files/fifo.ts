/**
 * Opening a FIFO, which waits until its other end is open. The tracer holds an end in place of the waiting thread,
 * because a blocked `open` already counts as a reader or writer.
 */
import { constants, fstatSync } from 'node:fs';
import { errno, sys } from '../../kernel/libc.ts';
import type { ArgumentChanges } from '../../kernel/tracee.ts';
import type { Task, Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { interruptedResult } from '../handler.ts';
import { statLocation, type Location } from './paths.ts';

const { O_RDONLY, O_WRONLY, O_RDWR, O_NONBLOCK } = constants;
const ACCESS_MODE = 3;
const SPLICE_F_NONBLOCK = 2;

const PIPE_DEVICE = pipeDevice();

interface FifoOpening {
  readonly location: Location;
  readonly inode: string;
  readonly flags: number;
  /** Returns the arguments with which the call opens another path. */
  readonly redirect: (path: string) => ArgumentChanges;
}

export function* openFifo(
  thread: Thread,
  { threads }: World,
  { location, inode, flags, redirect }: FifoOpening,
): Task {
  const mode = flags & ACCESS_MODE;
  const open = (access: number): number => sys.openat(location.folder, location.path, access | O_NONBLOCK);
  /** Wakes the threads that wait for an end that this call opens. */
  const announce = (): void => {
    for (const waiting of [O_RDONLY, O_WRONLY])
      if (waiting !== mode) threads.notify(`fifo ${inode} ${waiting}`);
  };
  // An anonymous pipe, which can be opened through `/proc`, never waits.
  if (mode === O_RDWR || inode.startsWith(`${PIPE_DEVICE}:`) || (flags & O_NONBLOCK) !== 0) {
    const fd = thread.execute();
    if (fd >= 0) announce();
    return fd;
  }
  let end = open(mode);
  const hasPartner = end >= 0 && (mode === O_WRONLY || hasWriter(end));
  if (end === -errno.ENXIO) {
    const reader = open(O_RDONLY);
    end = open(mode);
    sys.close(reader);
  }
  if (end < 0) return end;
  try {
    announce();
    if (!hasPartner && (yield { channel: `fifo ${inode} ${mode}` }) === 'signal')
      return interruptedResult(thread);
    // The partner may have closed its end again, so the tracer stands in for it. It may also have removed the name.
    const readWriteFd = sys.openat(0, Buffer.from(`/proc/self/fd/${end}\0`), O_RDWR);
    const fd = thread.execute(
      statLocation(location)?.inode === inode ? undefined : redirect(`/proc/${process.pid}/fd/${end}`),
    );
    sys.close(readWriteFd);
    return fd;
  } finally {
    sys.close(end);
  }
}

/** An empty FIFO without a writer is at its end, whereas one with a writer would block. */
function hasWriter(reader: number): boolean {
  const scratch = new Int32Array(2);
  sys.pipe(scratch, 0);
  const result = sys.tee(reader, scratch[1]!, 1, SPLICE_F_NONBLOCK);
  for (const fd of scratch) sys.close(fd);
  return result !== 0;
}

function pipeDevice(): number {
  const ends = new Int32Array(2);
  sys.pipe(ends, 0);
  const { dev } = fstatSync(ends[0]!);
  for (const fd of ends) sys.close(fd);
  return dev;
}
