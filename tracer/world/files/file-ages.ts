/**
 * Translates between the real times of files and the virtual calendar, so that a file is as old to a program as it really
 * is. Without this, every file would be years old, and a program that removes old files would remove them all.
 */
import type { Timespec } from '../../client/files/protocol.ts';
import { EPOCH } from '../../client/protocol.ts';
import { SECOND } from '../../kernel/memory.ts';

const YEAR_SECONDS = 365 * 86_400;
/** The virtual time of the reference. The second after it holds the files that have changed since. */
const SHOWN_REFERENCE = EPOCH - 1;
/** One real second after the reference becomes this many ns, which keeps the order of files for three years. */
const NS_PER_LATER_SECOND = 10;

export class FileAges {
  readonly #reference: number;
  readonly #startedAt: number;
  /** The results of `toShown`, in seconds. */
  readonly #shownSeconds = new Set<number>();

  /** Ages are measured at `reference`. Both times are real, and in seconds since 1970. */
  constructor(reference: number, startedAt: number) {
    this.#reference = reference;
    this.#startedAt = startedAt;
  }

  /** Returns the virtual time of a file that has not changed in this run. */
  toShown([seconds, ns]: Timespec): Timespec {
    const later = seconds - this.#reference;
    if (later >= 0 && seconds <= this.#startedAt)
      return [SHOWN_REFERENCE, Math.min(Math.floor((later + ns / SECOND) * NS_PER_LATER_SECOND), SECOND - 1)];
    this.#shownSeconds.add(SHOWN_REFERENCE + later);
    return [SHOWN_REFERENCE + later, ns];
  }

  /**
   * Returns the real time for one that a program gives to a file when the virtual clock is at `now` ns. A time that was
   * taken from another file or from the clock keeps its age. Any other, such as a date in an archive, stays as it is.
   */
  toReal(time: Timespec, now: number): Timespec {
    const [seconds, ns] = time;
    const isNearClock =
      seconds > Math.min(this.#reference, EPOCH - YEAR_SECONDS) && seconds < EPOCH + YEAR_SECONDS;
    if (!isNearClock && !this.#shownSeconds.has(seconds)) return time;
    if (seconds < SHOWN_REFERENCE) return [seconds - SHOWN_REFERENCE + this.#reference, ns];
    const ms = Date.now() + Math.max(0, Math.floor(seconds - EPOCH - now / SECOND)) * 1000;
    return [Math.floor(ms / 1000), (ms % 1000) * 1e6];
  }
}
