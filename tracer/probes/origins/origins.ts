/** Collects the notes of preloaded scripts, and matches their requests to late events. See README.md. */
import type { Origin } from '../../client/holds/hold.ts';
import type { Clock } from '../../world/clock.ts';
import type { Thread } from '../../world/thread.ts';
import { pathOfFileCall } from '../holds/late-events.ts';
import { NOTE_PREFIX, type Note } from './note.ts';

interface Request {
  readonly origin?: Origin | undefined;
  readonly target?: string | undefined;
  /** When the program learned the result, in ns. */
  end: number;
}

interface Sender {
  readonly openRequests: Map<number, Request>;
  buffer?: number;
}

/** Takes the time at which the event took place. Call after the run. */
export type OriginLookup = (end: number) => Origin | undefined;

export class Origins {
  readonly #clock: Clock;
  readonly #senders = new WeakMap<Thread, Sender>();
  /** The last path that each thread has used. A job for a whole file goes on with a descriptor that the script never sees. */
  readonly #lastPaths = new WeakMap<Thread, string>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call when a thread has reached a system call. */
  onCall(thread: Thread): void {
    const path = pathOfFileCall(thread) ?? '';
    const note =
      path.startsWith(NOTE_PREFIX) && (parseObject(path.slice(NOTE_PREFIX.length)) as Note | undefined);
    if (!note) return void (path !== '' && this.#lastPaths.set(thread, path));
    const sender: Sender = this.#senders.get(thread) ?? { openRequests: new Map() };
    this.#senders.set(thread, sender);
    if ('buffer' in note) sender.buffer = note.buffer;
    else if ('begins' in note) sender.openRequests.set(note.begins, { ...note, end: Infinity });
    else {
      const request = sender.openRequests.get(note.ends);
      if (request !== undefined) request.end = this.#clock.now;
      sender.openRequests.delete(note.ends);
    }
  }

  /** Call while the thread stands before the call that is late. */
  lookupFor(thread: Thread): OriginLookup {
    const sender = this.#senders.get(thread);
    if (sender !== undefined) {
      const origin =
        sender.buffer === undefined
          ? [...sender.openRequests.values()].findLast(({ target }) => target === undefined)?.origin
          : (parseObject(thread.memory.readString(sender.buffer)) as Origin | undefined);
      return () => origin;
    }
    const target = pathOfFileCall(thread) ?? String(thread.intArg(0));
    const open = [...thread.process.threads].flatMap((other) => [
      ...(this.#senders.get(other)?.openRequests.values() ?? []),
    ]);
    const wanted = open.some((request) => request.target === target)
      ? target
      : (this.#lastPaths.get(thread) ?? target);
    const candidates = open.filter((request) => request.target === wanted);
    return (end) => {
      // A request that was completed meanwhile is not the late one.
      const [first, ...others] = candidates
        .filter((request) => request.end >= end)
        .map(({ origin }) => origin);
      return others.every((other) => other?.file === first?.file && other?.line === first?.line)
        ? first
        : undefined;
    };
  }
}

/** Returns undefined for text that was cut off at the longest path. */
function parseObject(text: string): object | undefined {
  try {
    return text.startsWith('{') ? (JSON.parse(text) as object) : undefined;
  } catch {
    return undefined;
  }
}
