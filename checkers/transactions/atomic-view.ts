/**
 * Decides monotonic atomic view (Bailis et al., 2013) for a history that is read committed: once a transaction has read
 * a write of another transaction, its later reads include all writes of that transaction. A transaction also sees its
 * own writes. As in Adya's model, a read of a list reads the version that the last append created.
 */
import { stronglyConnectedComponents, Graph, WRITE_READ, WRITE_WRITE } from './graph.ts';
import type { Proof } from './judge.ts';
import type { ReadAnomaly } from './read-anomaly.ts';
import type { KeyAccess, ProofLabels } from './proofs/labels.ts';
import { OK } from './recording.ts';

/**
 * A read that `reader` made after seeing the element `seen` of the transaction `other`. `other` also wrote `element` to
 * the key that was read.
 */
interface LaterRead extends Omit<ReadAnomaly, 'name'> {
  readonly returned: readonly number[];
}

/**
 * Returns a proof if the level is violated. Reads of a register value that has several possible writers are left out, so
 * a history with such reads is at best undecided. The elements of lists must be unique.
 */
export function atomicViewOf(cast: ProofLabels): Proof | 'holds' | 'undecided' {
  const graph = new Graph(cast.recording.length);
  const { later, unseen, hasAmbiguous } = laterReads(cast, graph);
  if (unseen.length > 0)
    return {
      kind: 'misread',
      misread: unseen[0]!,
      more: new Set(unseen.map(({ reader }) => reader)).size - 1,
    };
  return findViolation(cast, graph, later) ?? (hasAmbiguous ? 'undecided' : 'holds');
}

function findViolation(cast: ProofLabels, graph: Graph, later: readonly LaterRead[]): Proof | undefined {
  const { writers, isOfRegisters } = cast.recording;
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
  const [members] = stronglyConnectedComponents(graph, { kinds: WRITE_READ | WRITE_WRITE }).cyclic;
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

interface ClassifiedReads {
  /** The reads that a transaction made after seeing another writer of the same key, and that lack that writer's element. */
  readonly later: readonly LaterRead[];
  /** The reads that lack a write of their own transaction. */
  readonly unseen: readonly ReadAnomaly[];
  readonly hasAmbiguous: boolean;
}

/** Also adds the write-read edges to `graph`. */
function laterReads(cast: ProofLabels, graph: Graph): ClassifiedReads {
  const { recording } = cast;
  const { writers, outcomes, length, isOfRegisters, repeats, keys } = recording;
  const [found, unseen]: [LaterRead[], ReadAnomaly[]] = [[], []];
  let hasAmbiguous = false;
  for (let reader = 0; reader < length; reader++) {
    if (outcomes.at(reader) !== OK) continue;
    /** By key: the last writes of the transactions that the reader has seen. */
    const expected = new Map<number, Omit<LaterRead, 'returned'>[]>();
    const sources = new Set([reader, -1]);
    /** By key: the elements with which the reader's next read must end. */
    const written = new Map<number, readonly number[]>();
    for (const access of cast.accesses(reader)) {
      const { key } = access;
      const own = written.get(key) ?? [];
      if (!access.isRead) {
        written.set(key, [...(isOfRegisters ? [] : own), recording.canonicalElement(access.element)]);
        continue;
      }
      const returned = access.elements;
      const missing = own.find((element, at) => returned.at(at - own.length) !== element);
      if (missing !== undefined)
        unseen.push({ name: 'internal', reader, key, element: missing, other: -1, isOwnWrite: true });
      if (isOfRegisters && own.length > 0) continue;
      const seen = returned.at(-1 - own.length);
      if (
        seen !== undefined &&
        (repeats.has(seen) || (seen === keys[key]!.initial && writers.at(seen) >= 0))
      ) {
        hasAmbiguous = true;
        continue;
      }
      for (const write of expected.get(key) ?? [])
        if (!returned.includes(write.element)) found.push({ ...write, returned });
      const other = seen === undefined ? -1 : writers.at(seen);
      if (sources.has(other)) continue;
      sources.add(other);
      graph.add(other, reader, WRITE_READ);
      for (const [key, element] of lastWrites(cast.accesses(other)))
        expected.set(key, [...(expected.get(key) ?? []), { reader, key, element, other, seen }]);
    }
  }
  return { later: found, unseen, hasAmbiguous };
}

function lastWrites(accesses: readonly KeyAccess[]): ReadonlyMap<number, number> {
  return new Map(
    accesses.flatMap((access) => (access.isRead ? [] : [[access.key, access.element] as const])),
  );
}
