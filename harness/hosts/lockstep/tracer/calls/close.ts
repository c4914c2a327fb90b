/** Closing descriptors. The tracer first drops its own copy. */
import { readdirSync } from 'node:fs';
import type { Descriptor } from '../world/descriptors.ts';
import { sys } from '../kernel/libc.ts';
import { PASS, type Outcome, type Process } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { quiet, type Family } from './handler.ts';

const CLOSE_RANGE_CLOEXEC = 4;
const EPOLL_CTL_DEL = 2;
const F_DUPFD = 0;

export const closeCalls: Family = {
  close: quiet((thread, world) => close(thread.process, world, thread.int(0))),
  'dup2 dup3': quiet((thread, world) =>
    thread.int(0) === thread.int(1) ? PASS : close(thread.process, world, thread.int(1)),
  ),
  close_range: quiet((thread, world) => {
    if ((thread.int(2) & CLOSE_RANGE_CLOEXEC) !== 0) return PASS;
    for (const fd of [...thread.process.descriptors.known.keys()])
      if (fd >= thread.int(0) >>> 0 && fd <= thread.int(1) >>> 0) close(thread.process, world, fd);
    return PASS;
  }),
};

function close(process: Process, { network }: World, fd: number): Outcome {
  const { descriptors } = process;
  const descriptor = network.mayHold ? descriptors.get(fd) : undefined;
  if (descriptor !== undefined && network.beforeClose(descriptor)) leaveEpollSets(process, descriptor, fd);
  descriptors.forget(fd);
  return PASS;
}

/**
 * Removes a socket that the tracer keeps open from the process's epoll sets, as closing it would have. An entry is
 * identified by the file and its descriptor number, so the tracer briefly gives its copy the same number.
 */
function leaveEpollSets({ pid, descriptors }: Process, socket: Descriptor, number: number): void {
  for (const name of readdirSync(`/proc/${pid}/fd`)) {
    const epoll = descriptors.get(Number(name));
    if (epoll?.isEpoll !== true) continue;
    const saved = sys.fcntl(number, F_DUPFD, number + 1);
    const set = epoll.fd === number ? saved : epoll.fd;
    sys.dup2(socket.fd, number);
    sys.epollCtl(set, EPOLL_CTL_DEL, number, null);
    if (saved >= 0) sys.dup2(saved, number);
    sys.close(saved >= 0 ? saved : number);
  }
}
