/**
 * Slows a run on the real files to real time once it asks for a lock on a file that another program has locked. Otherwise a
 * command that waits five seconds for a busy database would give up before the other program had run at all.
 */
import { readFileSync, statSync } from 'node:fs';
import { FCNTL } from '../calls/lists.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import type { Observer } from '../schedule/observer.ts';
import { MILLISECOND, type Clock } from '../world/clock.ts';
import type { Thread } from '../world/thread.ts';

const FLOCK_CALL = syscallNumber('flock');
const FCNTL_CALL = syscallNumber('fcntl');
const LOCK_COMMANDS: readonly number[] = [
  FCNTL.tryLock,
  FCNTL.tryFileLock,
  FCNTL.waitForLock,
  FCNTL.waitForFileLock,
];
/** The holder and the inode in a line of `/proc/locks`. */
const LOCK_LINE = / (-?\d+) \w+:\w+:(\d+) /g;
/** The holder of a lock that belongs to an open file. */
const NO_PROCESS = -1;
/** A longer idle time is no interval between two tries, so most of it is still skipped. */
const MAX_SLEEP_MS = 1000;
const NEVER_NOTIFIED = new Int32Array(new SharedArrayBuffer(4));

export class OutsideLocks implements Observer {
  readonly #clock: Clock;
  /** The holders that belong to this run, by inode. */
  readonly #ownHolders = new Map<string, Set<number>>();
  /** The virtual time up to which real time has passed too. */
  #pacedUntil: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  onCall(thread: Thread): void {
    const { syscall, process, tid } = thread;
    const isLocking =
      syscall === FLOCK_CALL || (syscall === FCNTL_CALL && LOCK_COMMANDS.includes(thread.intArg(1)));
    if (!isLocking || this.#pacedUntil !== undefined) return;
    try {
      const inode = String(statSync(`/proc/${tid}/fd/${thread.intArg(0)}`, { bigint: true }).ino);
      const own = this.#ownHolders.get(inode) ?? new Set();
      const locks = [...readFileSync('/proc/locks', 'latin1').matchAll(LOCK_LINE)];
      if (locks.some(([, holder, locked]) => locked === inode && !own.has(Number(holder))))
        this.#pacedUntil = this.#clock.now;
      this.#ownHolders.set(inode, own.add(process.pid).add(NO_PROCESS));
    } catch {
      // The descriptor is invalid, or `/proc` hides it. The lock itself still works.
    }
  }

  onStep(): void {
    const ms = (this.#clock.now - (this.#pacedUntil ?? Infinity)) / MILLISECOND;
    if (ms < 1) return;
    Atomics.wait(NEVER_NOTIFIED, 0, 0, Math.min(ms, MAX_SLEEP_MS));
    this.#pacedUntil = this.#clock.now;
  }
}
