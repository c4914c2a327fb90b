/**
 * Decides monotonic atomic view (Bailis et al., 2013) for a history that is read committed: once a transaction has read
 * a write of another transaction, its later reads include all writes of that transaction.
 */
import { components, Graph, WRITE_READ, WRITE_WRITE } from './graph.ts';
import type { Proof } from './judge.ts';
import type { Misread } from './misread.ts';
import type { Access, Cast } from './proofs/cast.ts';
import { OK } from './recording.ts';

/**
 * A read that `reader` made after seeing the element `seen` of the transaction `other`. `other` also wrote `element` to
 * the key that was read.
 */
interface LaterRead extends Omit<Misread, 'name'> {
  readonly returned: readonly number[];
}

/** Returns a proof if the level is violated. Each value must have been written only once. */
export function atomicViewViolation(cast: Cast): Proof | undefined {
  const { recording } = cast;
  const { writers, isOfRegisters } = recording;
  const graph = new Graph(recording.length);
  const later = laterReads(cast, graph);
  const isOlder = ({ returned, key, element, other }: LaterRead): boolean => {
    if (!isOfRegisters) return !returned.includes(element);
    const [value = -1] = returned;
    if (value < 0 || writers.at(value) < 0) return true;
    return (
      writers.at(value) !== other && cast.reads(other, key).some(({ elements }) => elements[0] === value)
    );
  };
  const stale = later.filter(isOlder);
  if (stale.length > 0) {
    const more = new Set(stale.map(({ reader }) => reader)).size - 1;
    return { kind: 'misread', misread: { ...stale[0]!, name: 'non-monotonic view' }, more };
  }
  if (!isOfRegisters) return undefined;
  // If a reader has seen a transaction, any other value that the reader then gets for one of that transaction's keys
  // must be newer than that transaction's write.
  const sourceOf = ({ returned }: LaterRead): number => writers.at(returned[0]!);
  for (const read of later) graph.add(read.other, sourceOf(read), WRITE_WRITE);
  const [members] = components(graph, { kinds: WRITE_READ | WRITE_WRITE }).cyclic;
  if (members === undefined) return undefined;
  const inside = new Set(members);
  const causes = later.filter(
    (read) => read.other !== sourceOf(read) && inside.has(read.other) && inside.has(sourceOf(read)),
  );
  return {
    kind: 'exhausted',
    keys: [...new Set(causes.map(({ key }) => key))],
    transactions: [...new Set([...members, ...causes.map(({ reader }) => reader)])],
    isAboutRepeats: false,
  };
}

/**
 * Returns the reads that a transaction made after seeing another writer of the same key. For lists, returns only the
 * reads that lack that writer's element. Also adds the write-read edges to `graph`.
 */
function laterReads(cast: Cast, graph: Graph): readonly LaterRead[] {
  const { writers, outcomes, length, isOfRegisters } = cast.recording;
  const found: LaterRead[] = [];
  for (let reader = 0; reader < length; reader++) {
    if (outcomes.at(reader) !== OK) continue;
    /** By key: the last writes of the transactions that the reader has seen. */
    const expected = new Map<number, Omit<LaterRead, 'returned'>[]>();
    const sources = new Set([reader, -1]);
    for (const access of cast.accesses(reader)) {
      if (!access.isRead) continue;
      const { key, elements: returned } = access;
      const seen = returned.findLast((element) => writers.at(element) !== reader);
      if (isOfRegisters && seen === undefined && returned.length > 0) continue;
      for (const write of expected.get(key) ?? [])
        if (!returned.includes(write.element)) found.push({ ...write, returned });
      const other = seen === undefined ? -1 : writers.at(seen);
      if (sources.has(other)) continue;
      sources.add(other);
      graph.add(other, reader, WRITE_READ);
      for (const [written, element] of lastWrites(cast.accesses(other)))
        expected.set(written, [
          ...(expected.get(written) ?? []),
          { reader, key: written, element, other, seen },
        ]);
    }
  }
  return found;
}

function lastWrites(accesses: readonly Access[]): ReadonlyMap<number, number> {
  return new Map(
    accesses.flatMap((access) => (access.isRead ? [] : [[access.key, access.element] as const])),
  );
}
