/**
 * Splits a key into independent elements where its model allows that. The elements of a set do not affect each
 * other unless an operation reads the whole set, and a search per element avoids the product of their states.
 * Results are merged back, so callers still see one result per key.
 */
import { Recording, type CheckedHistory, type CheckedPartition, type Partition } from 'porcupine-ts';

/** Models whose `partition` is finer than their keys. */
const PER_ELEMENT_MODEL_NAMES = ['set', 'unique-ids'];

const VERDICT_RANK = { invalid: 0, unknown: 1, valid: 2 } as const;

/** Runs `check` on the elements of each key, or on the recording itself if its model has no elements. */
export async function checkByElement<S, I, O>(
  recording: Recording<S, I, O>,
  check: (recording: Recording<S, I, O>) => Promise<CheckedHistory>,
): Promise<CheckedHistory> {
  const { model } = recording;
  if (!PER_ELEMENT_MODEL_NAMES.includes(model.name) || model.partition === undefined) return check(recording);
  const elements = new Recording(model, { replay: true });
  let labels = 0;
  const keys = recording.partitions.map((key) => {
    const first = labels;
    for (const { operations } of model.partition!(key.operations)) {
      // Use numbers as labels, because a label made of a key and an element could equal another key.
      const label = String(labels++);
      for (const operation of operations) elements.add(operation, label);
    }
    return { key, first, end: labels };
  });
  if (labels === keys.length) return check(recording);
  const checked = await check(elements);
  return {
    ...checked,
    partitions: keys.map(({ key, first, end }) =>
      mergeElementResults(key, checked.partitions.slice(first, end)),
    ),
  };
}

/** The result of a key is that of its worst element; among invalid elements, the one that failed first. */
function mergeElementResults(
  { label, operations }: Partition,
  elements: readonly CheckedPartition[],
): CheckedPartition {
  const byId = new Map(operations.map((operation) => [operation.id, operation]));
  const isAnyExplained = elements.some(({ counterexample }) => counterexample);
  const failedAt = ({ blocked, counterexample }: CheckedPartition): number =>
    blocked === undefined || (isAnyExplained && !counterexample) ? Infinity : byId.get(blocked)!.return;
  const worst = elements.reduce((a, b) =>
    (VERDICT_RANK[b.verdict] - VERDICT_RANK[a.verdict] || failedAt(b) - failedAt(a)) < 0 ? b : a,
  );
  const witnesses = elements.map(({ witness }) => witness ?? []);
  return {
    ...worst,
    label,
    operations: operations.length,
    elapsed: elements.reduce((sum, { elapsed }) => sum + elapsed, 0),
    ...(worst.witness && { witness: mergeWitnesses(witnesses, (id) => byId.get(id)!.call) }),
  };
}

/** Merges linearizations of independent objects: each operation takes effect at the earliest possible moment. */
function mergeWitnesses(witnesses: readonly (readonly number[])[], callOf: (id: number) => number): number[] {
  return witnesses
    .flatMap((witness) => {
      let moment = -Infinity;
      return witness.map((id) => ({ id, moment: (moment = Math.max(moment, callOf(id))) }));
    })
    .sort((a, b) => a.moment - b.moment)
    .map(({ id }) => id);
}
