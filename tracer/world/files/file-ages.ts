/**
 * Translates between the real times of files and the virtual calendar, so that a file is as old to a program as it really
 * is. Without this, a clock that is years ahead would make a program that removes old files remove them all.
 */
import type { Timespec } from '../../client/files/protocol.ts';
import { SECOND } from '../../kernel/memory.ts';

const YEAR_SECONDS = 365 * 86_400;
/** One real second after the reference becomes this many ns, which keeps the order of files for three years. */
const NS_PER_LATER_SECOND = 10;

export class FileAges {
  readonly #reference: number;
  readonly #startedAt: number;
  readonly #clockStart: number;
  /** The virtual time of the reference. The second after it holds the files that have changed since. */
  readonly #shownReference: number;
  /** The results of `toShown`, in seconds. */
  readonly #shownSeconds = new Set<number>();

  /** Ages are measured at `reference`. All times are in seconds since 1970, and only `clockStart` is virtual. */
  constructor(reference: number, startedAt: number, clockStart: number) {
    this.#clockStart = clockStart;
    this.#shownReference = clockStart - 1;
    this.#reference = reference;
    this.#startedAt = startedAt;
  }

  /** Returns the virtual time of a file that has not changed in this run. */
  toShown([seconds, ns]: Timespec): Timespec {
    const later = seconds - this.#reference;
    if (later >= 0 && seconds <= this.#startedAt)
      return [
        this.#shownReference,
        Math.min(Math.floor((later + ns / SECOND) * NS_PER_LATER_SECOND), SECOND - 1),
      ];
    this.#shownSeconds.add(this.#shownReference + later);
    return [this.#shownReference + later, ns];
  }

  /**
   * Returns the real time for one that a program gives to a file when the virtual clock is at `now` ns. A time that was
   * taken from another file or from the clock keeps its age. Any other, such as a date in an archive, stays as it is.
   */
  toReal(time: Timespec, now: number): Timespec {
    const [seconds, ns] = time;
    const earliest = this.#clockStart >= this.#reference ? this.#reference : this.#clockStart - YEAR_SECONDS;
    const isNearClock = seconds > earliest && seconds < this.#clockStart + YEAR_SECONDS;
    if (!isNearClock && !this.#shownSeconds.has(seconds)) return time;
    if (seconds < this.#shownReference) return [seconds - this.#shownReference + this.#reference, ns];
    const ms = Date.now() + Math.max(0, Math.floor(seconds - this.#clockStart - now / SECOND)) * 1000;
    return [Math.floor(ms / 1000), (ms % 1000) * 1e6];
  }
}
