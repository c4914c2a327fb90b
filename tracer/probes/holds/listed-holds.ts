/** Repeats a list of holds. With all holds of a run, the run repeats exactly. */
import type { Binary } from '../../binaries/binary.ts';
import type { Hold } from '../../client/holds/hold.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Group } from '../../world/thread.ts';
import type { ArmedSites, HoldRequest, HoldSource } from './hold-source.ts';

const nanoseconds = (ms: number): number => Math.round(ms * MILLISECOND);

export class ListedHolds implements HoldSource {
  readonly description = 'listed';
  readonly isFixed = true;
  readonly pause = undefined;
  readonly includesFile: (path: string) => boolean;
  readonly #holds: readonly Hold[];

  constructor(holds: readonly Hold[], wants: (path: string) => boolean) {
    this.#holds = holds;
    this.includesFile = wants;
  }

  sitesOf(file: LoadedFile, group: Group): ArmedSites {
    return new ListedSites(file.binary, this.#holdsFor(file, group));
  }

  delay(at: 'start' | 'exit', executable: LoadedFile, group: Group, pass: number): number | undefined {
    const hold = this.#holdsFor(executable, group).find(
      (candidate) => candidate.at === at && candidate.pass === pass,
    );
    return hold && nanoseconds(hold.for);
  }

  #holdsFor({ binary }: LoadedFile, { name }: Group): Hold[] {
    return this.#holds.flatMap((hold) => {
      const shift = (hold.node ?? name) === name ? binary.shiftFrom(hold) : undefined;
      if (shift === undefined) return [];
      return typeof hold.at === 'number' ? { ...hold, at: hold.at + shift } : hold;
    });
  }
}

interface PendingHold extends HoldRequest {
  readonly site: number;
  passCount: number;
}

class ListedSites implements ArmedSites {
  readonly sites = new Map<number, readonly PendingHold[]>();
  version = 0;
  /** Latest first. */
  readonly #futureHolds: PendingHold[];

  constructor(binary: Binary, holds: readonly Hold[]) {
    this.#futureHolds = holds
      .flatMap(({ at, from, pass, for: duration }) => {
        const site = typeof at === 'number' ? binary.siteAt(at) : undefined;
        const request = { from: nanoseconds(from), pass, duration: nanoseconds(duration) };
        return site === undefined ? [] : [{ ...request, site, passCount: 0 }];
      })
      .sort((one, other) => other.from - one.from);
  }

  get nextChange(): number {
    return this.#futureHolds.at(-1)?.from ?? Infinity;
  }

  advance(now: number): void {
    while (this.nextChange <= now) {
      const hold = this.#futureHolds.pop()!;
      this.version++;
      this.sites.set(hold.site, [...(this.sites.get(hold.site) ?? []), hold]);
    }
  }

  onPass(site: number, hold: (request: HoldRequest) => boolean): void {
    const pending = this.sites.get(site) ?? [];
    for (const pendingHold of pending) pendingHold.passCount++;
    const due = pending.find(({ passCount, pass }) => passCount === pass);
    const left = pending.filter(({ passCount, pass }) => passCount < pass);
    if (left.length === 0) this.sites.delete(site);
    else this.sites.set(site, left);
    if (due !== undefined) hold(due);
  }
}
