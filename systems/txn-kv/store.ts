/**
 * Multi-version key-value store. Keeps recent versions of each key so that a transaction can read from its snapshot. A
 * version is identified by the log position of the transaction that wrote it.
 */
import type { Json } from '../contract.ts';

export interface Version {
  /** 0 if the key was never written. */
  readonly position: number;
  readonly value: Json;
}

/** Snapshot format: the newest version of a key. */
export type Row = readonly [key: string, position: number, value: Json];

/** Number of log positions for which old versions stay readable. */
const RETAINED_POSITIONS = 1000;
const ABSENT_VERSION: Version = { position: 0, value: null };

export class Store {
  /** Versions by key, oldest first. */
  readonly #versions = new Map<string, Version[]>();
  #restoredIndex = 0;
  #newestPosition = 0;

  /** The oldest log position at which the state can be read. */
  get oldestReadablePosition(): number {
    return Math.max(this.#restoredIndex, this.#newestPosition - RETAINED_POSITIONS);
  }

  newestVersion(key: string): Version {
    return this.#versions.get(key)?.at(-1) ?? ABSENT_VERSION;
  }

  versionAt(key: string, position: number): Version {
    return this.#versions.get(key)?.findLast((version) => version.position <= position) ?? ABSENT_VERSION;
  }

  write(key: string, position: number, value: Json): void {
    this.#newestPosition = position;
    const versions = this.#versions.get(key) ?? [];
    // A transaction that writes a key twice leaves one version.
    if (versions.at(-1)?.position === position) versions.pop();
    versions.push({ position, value });
    while (versions.length > 1 && versions[1]!.position <= this.oldestReadablePosition) versions.shift();
    this.#versions.set(key, versions);
  }

  rows(): readonly Row[] {
    return Array.from(this.#versions, ([key, versions]) => {
      const { position, value } = versions.at(-1)!;
      return [key, position, value] as const;
    });
  }

  /** Replaces the contents with a snapshot taken at `position`. */
  restore(rows: readonly Row[], position: number): void {
    this.#versions.clear();
    for (const [key, at, value] of rows) this.#versions.set(key, [{ position: at, value }]);
    this.#restoredIndex = position;
    this.#newestPosition = position;
  }
}
