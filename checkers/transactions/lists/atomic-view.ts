/**
 * Decides monotonic atomic view (Bailis et al., 2013) for a history that is read committed: once a transaction has read
 * a write of another transaction, its later reads include all writes of that transaction. A transaction also sees its
 * own writes. As in Adya's model, a read of a list reads the version that the last append created.
 */
import { stronglyConnectedComponents, Graph, WRITE_READ, WRITE_WRITE } from '../graph.ts';
import type { Proof } from '../judge.ts';
import type { ReadAnomaly } from '../read-anomaly.ts';
import type { KeyAccess, ProofLabels } from '../proofs/labels.ts';
import { OK } from '../recording.ts';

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
export function checkAtomicView(labels: ProofLabels): Proof | 'holds' | 'undecided' {
  const graph = new Graph(labels.recording.length);
  const { laterReads: later, readsMissingOwnWrites, hasAmbiguous } = classifyReads(labels, graph);
  if (readsMissingOwnWrites.length > 0)
    return {
      kind: 'misread',
      misread: readsMissingOwnWrites[0]!,
      more: new Set(readsMissingOwnWrites.map(({ reader }) => reader)).size - 1,
    };
  return findViolation(labels, graph, later) ?? (hasAmbiguous ? 'undecided' : 'holds');
}

function findViolation(labels: ProofLabels, graph: Graph, later: readonly LaterRead[]): Proof | undefined {
  const { writers, isRegisterHistory } = labels.recording;
  const isOlder = ({ returned, key, element, other }: LaterRead): boolean => {
    if (!isRegisterHistory) return !returned.includes(element);
    const [value = -1] = returned;
    if (value < 0 || writers.at(value) < 0) return true;
    return (
      writers.at(value) !== other && labels.reads(other, key).some(({ elements }) => elements[0] === value)
    );
  };
  const stale = later.filter(isOlder);
  if (stale.length > 0) {
    const similarCount = new Set(stale.map(({ reader }) => reader)).size - 1;
    return { kind: 'misread', misread: { ...stale[0]!, name: 'non-monotonic view' }, more: similarCount };
  }
  if (!isRegisterHistory) return undefined;
  // If a reader has seen a transaction, any other value that the reader then gets for one of that transaction's keys
  // must be newer than that transaction's write.
  const sourceOf = ({ returned }: LaterRead): number => writers.at(returned[0]!);
  for (const read of later) graph.add(read.other, sourceOf(read), WRITE_WRITE);
  const [members] = stronglyConnectedComponents(graph, { kinds: WRITE_READ | WRITE_WRITE }).cyclicComponents;
  if (members === undefined) return undefined;
  const memberSet = new Set(members);
  const causes = later.filter(
    (read) => read.other !== sourceOf(read) && memberSet.has(read.other) && memberSet.has(sourceOf(read)),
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
  readonly laterReads: readonly LaterRead[];
  /** The reads that lack a write of their own transaction. */
  readonly readsMissingOwnWrites: readonly ReadAnomaly[];
  readonly hasAmbiguous: boolean;
}

/** Also adds the write-read edges to `graph`. */
function classifyReads(labels: ProofLabels, graph: Graph): ClassifiedReads {
  const { recording } = labels;
  const { writers, outcomes, length, isRegisterHistory, repeatedWrites, keys } = recording;
  const found: LaterRead[] = [];
  const readsMissingOwnWrites: ReadAnomaly[] = [];
  let hasAmbiguous = false;
  for (let reader = 0; reader < length; reader++) {
    if (outcomes.at(reader) !== OK) continue;
    /** By key: the last writes of the transactions that the reader has seen. */
    const expected = new Map<number, Omit<LaterRead, 'returned'>[]>();
    const sources = new Set([reader, -1]);
    /** By key: the elements with which the reader's next read must end. */
    const written = new Map<number, readonly number[]>();
    for (const access of labels.accesses(reader)) {
      const { key } = access;
      const ownElements = written.get(key) ?? [];
      if (!access.isRead) {
        written.set(key, [
          ...(isRegisterHistory ? [] : ownElements),
          recording.canonicalElement(access.element),
        ]);
        continue;
      }
      const returned = access.elements;
      const missing = ownElements.find((element, at) => returned.at(at - ownElements.length) !== element);
      if (missing !== undefined)
        readsMissingOwnWrites.push({
          name: 'internal',
          reader,
          key,
          element: missing,
          other: -1,
          isOwnWrite: true,
        });
      if (isRegisterHistory && ownElements.length > 0) continue;
      const seen = returned.at(-1 - ownElements.length);
      if (
        seen !== undefined &&
        (repeatedWrites.has(seen) || (seen === keys[key]!.initial && writers.at(seen) >= 0))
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
      for (const [key, element] of lastWrites(labels.accesses(other)))
        expected.getOrInsert(key, []).push({ reader, key, element, other, seen });
    }
  }
  return { laterReads: found, readsMissingOwnWrites, hasAmbiguous };
}

function lastWrites(accesses: readonly KeyAccess[]): ReadonlyMap<number, number> {
  return new Map(
    accesses.flatMap((access) => (access.isRead ? [] : [[access.key, access.element] as const])),
  );
}
