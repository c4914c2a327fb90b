/** The keys of an etcd store at one revision, linked to those of all earlier revisions. */
import type { EtcdEntry, EtcdRange, EtcdResult } from '../../../history/etcd.ts';

export type StoredEntry = Required<EtcdEntry> & { readonly lease: string | undefined };

export interface Snapshot {
  readonly revision: number;
  /** Sorted by key. */
  readonly entries: readonly StoredEntry[];
  readonly previous: Snapshot | undefined;
  /** Covers the earlier snapshots too. */
  readonly hash: number;
}

export const EMPTY_SNAPSHOT: Snapshot = { revision: 1, entries: [], previous: undefined, hash: 0 };

/** Returns the snapshot of the next revision. */
export function nextSnapshot(previous: Snapshot, entries: readonly StoredEntry[]): Snapshot {
  const revision = previous.revision + 1;
  let hash = previous.hash + 1;
  for (const entry of entries) {
    hash = (Math.imul(hash, 31) + entry.revision) | 0;
    if (entry.revision !== revision) continue;
    for (const char of entry.key + entry.value) hash = (Math.imul(hash, 31) + char.charCodeAt(0)) | 0;
  }
  return { revision, entries, previous, hash };
}

export function snapshotAt(snapshot: Snapshot, revision: number): Snapshot {
  while (snapshot.revision > revision) snapshot = snapshot.previous!;
  return snapshot;
}

export function sameSnapshots(a: Snapshot | undefined, b: Snapshot | undefined): boolean {
  for (; a !== b; a = a.previous, b = b.previous) {
    if (a === undefined || b === undefined || a.hash !== b.hash || a.entries.length !== b.entries.length)
      return false;
    const { entries } = b;
    if (
      !a.entries.every(
        (entry, at) => entry === entries[at] || JSON.stringify(entry) === JSON.stringify(entries[at]),
      )
    )
      return false;
  }
  return true;
}

export function upsertEntry(entries: readonly StoredEntry[], entry: StoredEntry): readonly StoredEntry[] {
  const at = entries.findLastIndex(({ key }) => key < entry.key) + 1;
  return entries.toSpliced(at, entries[at]?.key === entry.key ? 1 : 0, entry);
}

export function readRange(entries: readonly StoredEntry[], range: EtcdRange): EtcdResult {
  const { key: start, end, limit, keysOnly } = range;
  const all = entries.filter(({ key }) =>
    end === undefined ? key === start : key >= start && (end === '\0' || key < end),
  );
  const returned = all.slice(0, limit);
  return {
    entries: keysOnly ? returned.map((entry) => ({ ...entry, value: '' })) : returned,
    count: all.length,
  };
}
