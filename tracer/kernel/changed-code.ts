/** What the tracer has done to the code of one address space to make a run faster. Undoing it never changes the run. */
import type { SharedCode } from './shared-code.ts';

/** See `calls/in-process/detours.ts`. */
export interface Detour {
  readonly address: number;
  readonly original: Buffer;
  readonly jump: Buffer;
  readonly copy: { readonly start: number; readonly end: number };
}

interface CodeAccess {
  read(address: number, length: number): Buffer;
  write(address: number, bytes: Uint8Array): void;
}

export class ChangedCode {
  /** Defined while the tracer can change the executable's code by a store. */
  shared: SharedCode | undefined;
  /** Stays true, because the program may have saved a jump. */
  hasHadDetours = false;
  #detours: readonly Detour[] = [];
  readonly #stopsBySite = new Map<number, number>();

  /** Returns the state of a forked child. A store would reach both processes, so neither gets any more. */
  fork(): ChangedCode {
    this.stopSharing();
    const child = new ChangedCode();
    child.#detours = this.#detours;
    child.hasHadDetours = this.hasHadDetours;
    return child;
  }

  /** The process keeps the pages as they are. Further writes give it private copies, as with any file. */
  stopSharing(): void {
    this.shared?.close();
    this.shared = undefined;
  }

  /** Returns how often in-process calls have stopped a thread at `site`. */
  countStop(site: number): number {
    const count = (this.#stopsBySite.get(site) ?? 0) + 1;
    this.#stopsBySite.set(site, count);
    return count;
  }

  addDetour(memory: CodeAccess, detour: Detour): void {
    memory.write(detour.address, detour.jump);
    this.#detours = [...this.#detours, detour];
    this.hasHadDetours = true;
  }

  isCopy(address: number): boolean {
    return this.#detours.some(({ copy }) => copy.start <= address && address < copy.end);
  }

  /** Removes the detours whose moved instructions are affected. Their sites get no new ones. */
  removeDetours(memory: CodeAccess, isAffected: (start: number, end: number) => boolean): void {
    for (const { address, original, jump } of this.#detours)
      // The library may have been unloaded, or the detour removed before.
      if (isAffected(address, address + original.length) && memory.read(address, jump.length).equals(jump))
        memory.write(address, original.subarray(0, jump.length));
  }

  /** Call before the program changes the protection of a range, as it must to patch its own code. */
  beforeProtect(memory: CodeAccess, start: number, end: number): void {
    if (this.shared?.overlaps(start, end) === true) this.stopSharing();
    this.removeDetours(memory, (from, to) => start < to && from < end);
  }
}
