/** Collects the holds of a run for its `HoldRecord`. */
import { closeSync, openSync } from 'node:fs';
import { locate, type Location } from '../../binaries/locate.ts';
import type { HeldThread } from '../../holds/hold.ts';
import { MILLISECOND } from '../world/clock.ts';
import type { Held } from './held-threads.ts';

export class HoldLog {
  readonly #held: Held[] = [];
  /** By binary id. The files stay open, because a run may delete them. Undefined if holds are not to be located. */
  readonly #files: Map<string, number> | undefined;

  constructor(locates: boolean) {
    this.#files = locates ? new Map() : undefined;
  }

  add(held: Held): void {
    this.#held.push(held);
    const { binary, source } = held.file;
    try {
      if (this.#files?.has(binary.id) === false) this.#files.set(binary.id, openSync(source, 'r'));
    } catch {
      // The hold is then named by its file and address.
    }
  }

  /** Call once, after all programs have ended, because it may start a process. */
  close(now: number): HeldThread[] {
    const locations = new Map<Held, Location | undefined>();
    for (const [id, fd] of this.#files ?? []) {
      const inFile = this.#held.filter(({ hold }) => hold.binary === id && typeof hold.at === 'number');
      const addresses = inFile.map(({ hold }) => Number(hold.at));
      const found = locate(`/proc/${process.pid}/fd/${fd}`, id, addresses);
      inFile.forEach((held, index) => locations.set(held, found[index]));
      closeSync(fd);
    }
    return this.#held.map((held) => {
      const { file, start, end, ...rest } = held;
      const [time, lasted] = [start / MILLISECOND, (Math.min(end, now) - start) / MILLISECOND];
      return { ...rest, path: file.path, location: locations.get(held), time, lasted };
    });
  }
}
