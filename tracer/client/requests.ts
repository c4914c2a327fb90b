/** The driver's end of `TracerControl`. */
import { readSync, writeSync } from 'node:fs';
import { isThreadMoment, type FileOperation, type Moment } from '../../nemesis/moments/moment.ts';
import { CONTROL_FD, MOMENT_SIGNAL, QUIET_CONTROL_FD, type TracerControl } from './protocol.ts';

/** Sends a request to the tracer. Throws in a process that is not the driver. */
export function request<Name extends keyof TracerControl>(
  name: Name,
  ...args: Parameters<TracerControl[Name]>
): ReturnType<TracerControl[Name]> {
  return send(CONTROL_FD, name, args);
}

/** Like `request`, but takes no time, and lets no other thread run. */
export const quietRequest: typeof request = (name, ...args) => send(QUIET_CONTROL_FD, name, args);

function send<Name extends keyof TracerControl>(
  fd: number,
  name: Name,
  args: readonly unknown[],
): ReturnType<TracerControl[Name]> {
  writeSync(fd, JSON.stringify([name, ...args]));
  const length = Buffer.alloc(4);
  readSync(CONTROL_FD, length);
  const answer = Buffer.alloc(length.readUInt32LE());
  readSync(CONTROL_FD, answer);
  const { result, error } = JSON.parse(answer.toString()) as {
    result: ReturnType<TracerControl[Name]>;
    error?: string;
  };
  if (error !== undefined) throw new Error(error);
  return result;
}

/** Watches for moments on all nodes of a run. */
export class MomentWatches {
  readonly #pendingCallbacks = new Map<number, (operation: FileOperation | null) => void>();
  #nextId = 0;

  constructor() {
    // An earlier run of this process has left its listener, because without one a late signal would end the process.
    const earlier = process.listeners(MOMENT_SIGNAL);
    process.on(MOMENT_SIGNAL, () => {
      for (const [id, operation] of request('takeMoments')) {
        this.#pendingCallbacks.get(id)?.(operation);
        this.#pendingCallbacks.delete(id);
      }
    });
    for (const listener of earlier) process.off(MOMENT_SIGNAL, listener);
  }

  watch(
    node: string,
    moment: Moment,
    isUrgent = false,
  ): { whenReached: Promise<FileOperation | null>; release: () => Promise<void> } {
    const id = this.#nextId++;
    const whenReached = new Promise<FileOperation | null>((resolve) =>
      this.#pendingCallbacks.set(id, resolve),
    );
    const isThread = isThreadMoment(moment);
    request(isThread ? 'watchThreads' : 'watch', node, id, moment, isUrgent);
    return {
      whenReached,
      release: async () => (isThread ? request('releaseThread', id) : request('release', node, id)),
    };
  }
}
