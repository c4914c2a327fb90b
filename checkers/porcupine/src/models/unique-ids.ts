/**
 * An id generator that never returns the same id twice. An operation with an unknown result is always legal, because an
 * unused id always exists. Each id is an independent object that is either issued or not.
 */
import { ILLEGAL, type Effect, type Model, type Operation, type Partition } from '../model.ts';
import { partitionByKey, describeStep, keyOf, type Answer } from './observe.ts';
import { entries, get, hashOf, put, sameMap, type TextMap } from './text-map.ts';
import { describeValue } from './value.ts';
import { proven } from './proven.ts';

export interface UniqueIdsInput {
  readonly f: 'generate';
  readonly key?: string;
}

/** The issued ids, keyed by serialized value. */
export type UniqueIdsState = TextMap<true>;

/** Creates the model of a generator that never returns an ID twice. */
export function uniqueIds(): Model<UniqueIdsState, UniqueIdsInput, Answer> {
  return proven({
    name: 'unique-ids',
    init: () => null,
    step(state, input, output) {
      if (input.f !== 'generate')
        throw new TypeError(`an ID generator has no operation ${JSON.stringify(input)}`);
      const id = idOf(output);
      if (id === undefined) return state;
      return get(state, id) === undefined ? put(state, id, true) : ILLEGAL;
    },
    equal: sameMap,
    hash: hashOf,
    partition: (history) => partitionByKey(history).flatMap(partitionById),
    keyOf,
    effect: (_, output): Effect<UniqueIdsState> | undefined =>
      idOf(output) === undefined ? { kind: 'noop' } : undefined,
    describeOperation: (input, output) => describeStep(input, output, 'refused'),
    describeState: (state) => `{${[...entries(state)].map(([id]) => id).join(',')}}`,
  });
}

function idOf(answer: Answer | undefined): string | undefined {
  const id = answer?.value ?? undefined;
  return id === undefined ? undefined : describeValue(id);
}

function partitionById(
  wholePartition: Partition<UniqueIdsInput, Answer>,
): readonly Partition<UniqueIdsInput, Answer>[] {
  const ids = new Map<string, Operation<UniqueIdsInput, Answer>[]>();
  for (const operation of wholePartition.operations) {
    const id = idOf(operation.output) ?? '?';
    const others = ids.get(id);
    if (others) others.push(operation);
    else ids.set(id, [operation]);
  }
  return [...ids].map(([id, operations]) => {
    return { label: wholePartition.label === '' ? id : `${wholePartition.label} ${id}`, operations };
  });
}
