/**
 * Groups the versions (written values) of each register into chains. Under parallel snapshot isolation and stronger
 * levels, a transaction that reads a version and writes the same key creates the next version, so only the order of
 * whole chains is open (Cobra's "combining writes"). A chain is identified by its first version, the head. Requires a
 * history without lost updates.
 */
import type { Versions } from './versions.ts';

export interface Chains {
  /** By version: its neighbours in the chain, or -1. */
  readonly next: Int32Array;
  readonly previous: Int32Array;
  /** By version: the first version of its chain. */
  readonly head: Int32Array;
  /** By head: the last version of the chain. */
  readonly tail: Int32Array;
  /** By key: the heads, except that of the chain that starts at the initial version. */
  readonly headsByKey: readonly (readonly number[])[];
}

export function buildVersionChains({ allVersions, byKey, read, writtenVersions }: Versions): Chains {
  const next = new Int32Array(allVersions.length).fill(-1);
  const previous = new Int32Array(allVersions.length).fill(-1);
  const own = new Int32Array(byKey.length);
  for (let one = 0; one < read.length; one++) {
    for (const version of writtenVersions[one]!) own[allVersions[version]!.key] = version;
    for (const version of read[one]!) {
      const update = own[allVersions[version]!.key]!;
      if (allVersions[update]!.writer !== one) continue;
      next[version] = update;
      previous[update] = version;
    }
  }
  const head = new Int32Array(allVersions.length);
  const tail = new Int32Array(allVersions.length);
  for (let first = 0; first < allVersions.length; first++) {
    if (previous[first]! >= 0) continue;
    for (let version = first; version >= 0; version = next[version]!) {
      head[version] = first;
      tail[first] = version;
    }
  }
  return {
    next,
    previous,
    head,
    tail,
    headsByKey: byKey.map((list) => list.filter((one) => previous[one]! < 0)),
  };
}
