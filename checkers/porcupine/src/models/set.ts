/**
 * A set with `add`, `remove`, `contains` and `read`, which returns all elements in any order.
 *
 * Adding a present element or removing an absent element changes nothing, and only such an update may return false. A read that returns a duplicate
 * is illegal. If the history has no `read`, elements are independent.
 */
import {
  ILLEGAL,
  type CollectionEvent,
  type Effect,
  type ElementKey,
  type Model,
  type Operation,
  type Partition,
} from '../model.ts';
import { withReasoning } from './reasoning.ts';
import { elementOf } from './container.ts';
import { partitionByKey, describeStep, keyOf, type Answer } from './observe.ts';
import { suspectedElements, type SetInput } from './set-elements.ts';
import {
  entries,
  get,
  hashOf,
  hasOnlyKeys,
  put,
  sameMap,
  sizeOf,
  removeKey,
  type TextMap,
} from './text-map.ts';
import { describeValue, isList, type Value } from './value.ts';

export type { SetInput };

/** The elements, keyed by serialized value. */
export type SetState = TextMap<true>;

interface SetOptions {
  /** The functions that return true only if they changed the set. For the others, true may just mean "done". */
  readonly reportsChange?: readonly ('add' | 'remove')[];
}

/** Creates the model of a set with `add`, `remove`, `contains` and `read`. */
export function set({ reportsChange = [] }: SetOptions = {}): Model<SetState, SetInput, Answer> {
  /** Returns whether an update changed the set, or undefined if its result does not say. */
  const changeOf = (input: SetInput, output: Answer | undefined): boolean | undefined => {
    const result = output?.value;
    if (typeof result !== 'boolean' || (input.f !== 'add' && input.f !== 'remove')) return undefined;
    // A result that equals the element may only repeat it.
    return reportsChange.includes(input.f) || (!result && input.value !== false) ? result : undefined;
  };

  const elementsOf = ({ value }: Answer): ReadonlySet<string> | undefined =>
    serializeDistinctElements(value ?? []);
  const suspectedParts = suspectedElements({ changeOf, membershipResult, elementsOf });

  return withReasoning<SetState, SetInput, Answer>(
    { mayObserve, suspectedParts },
    {
      name: 'set',
      init: () => null,
      step(state, input, output) {
        switch (input.f) {
          case 'add':
          case 'remove': {
            const text = describeValue(input.value);
            const isChange = (get(state, text) === true) === (input.f === 'remove');
            if ((changeOf(input, output) ?? isChange) !== isChange) return ILLEGAL;
            if (!isChange) return state;
            return input.f === 'add' ? put(state, text, true) : removeKey(state, text);
          }
          case 'contains': {
            const found = get(state, describeValue(input.value)) === true;
            return output === undefined || found === membershipResult(output) ? state : ILLEGAL;
          }
          case 'read': {
            if (output === undefined) return state;
            return equalsElements(state, output.value ?? []) ? state : ILLEGAL;
          }
          default:
            throw new TypeError(`a set has no operation ${JSON.stringify(input)}`);
        }
      },
      equal: sameMap,
      hash: hashOf,
      partition: (history) => partitionByKey(history).flatMap(partitionByElement),
      keyOf,
      collection: {
        kind: 'set',
        event(input, output) {
          const isChange = changeOf(input, output);
          if (isChange === undefined || input.f === 'read') return getCollectionEvent(input, output);
          return isChange
            ? undefined
            : { kind: input.f === 'add' ? 'present' : 'absent', element: elementOf(input.value) };
        },
      },
      pure: (input, output) =>
        input.f === 'read' || input.f === 'contains' || changeOf(input, output) === false,
      effect: (input, output) =>
        changeOf(input, output) === undefined ? getOperationEffect(input, output) : undefined,
      describeOperation: (input, output) => describeStep(input, output, 'no'),
      describeState: (state) => `{${[...entries(state)].map(([text]) => text).join(',')}}`,
    },
  );
}

type SetOperation = Operation<SetInput, Answer>;

/** Each element must be as in `state` or as an update left it, unless an opposite update certainly came later. */
function mayObserve(state: SetState, updates: readonly SetOperation[], observer: SetOperation): boolean {
  const updatesOf = new Map<string, SetOperation[]>();
  for (const update of updates) {
    if (update.input.f !== 'add' && update.input.f !== 'remove') continue;
    const text = describeValue(update.input.value);
    if (!updatesOf.get(text)?.push(update)) updatesOf.set(text, [update]);
  }

  const mayBe = (text: string, isPresent: boolean): boolean => {
    let lastOppositeCall = -Infinity;
    let lastSupportingReturn = -Infinity;
    for (const { input, call, return: end } of updatesOf.get(text) ?? []) {
      if ((input.f === 'add') === isPresent) lastSupportingReturn = Math.max(lastSupportingReturn, end);
      else if (end < observer.call) lastOppositeCall = Math.max(lastOppositeCall, call);
    }
    if (lastSupportingReturn > -Infinity) return lastSupportingReturn >= lastOppositeCall;
    return lastOppositeCall === -Infinity && (get(state, text) === true) === isPresent;
  };

  const { input, output } = observer;
  if (output === undefined) return true;
  if (input.f === 'contains') return mayBe(describeValue(input.value), membershipResult(output));

  const seen = input.f === 'read' ? serializeDistinctElements(output.value ?? []) : undefined;
  if (seen === undefined) return true;
  const candidates = [...seen, ...updatesOf.keys(), ...Array.from(entries(state), ([text]) => text)];
  return candidates.every((text) => mayBe(text, seen.has(text)));
}

function getOperationEffect(input: SetInput, output: Answer | undefined): Effect<SetState> | undefined {
  if (input.f === 'add' || input.f === 'remove') return { kind: 'update' };
  if (output === undefined) return { kind: 'noop' };
  if (input.f === 'contains') return undefined;
  const seen = output.value ?? [];
  if (!isList(seen) || distinctKeysOf(seen) === undefined) return undefined;
  // Most callers need only the kind, and building the state takes longer than the check of a set that only grows.
  let state: SetState | undefined;
  return {
    kind: 'read',
    get state() {
      return (state ??= seen.reduce<SetState>(
        (all, element) => put(all, describeValue(element), true),
        null,
      ));
    },
  };
}

/**
 * Returns the collection event. `remove` has none, because it is legal for absent elements too, so the search handles
 * it.
 */
function getCollectionEvent(input: SetInput, output: Answer | undefined): CollectionEvent | undefined {
  if (input.f === 'add') return { kind: 'insert', element: elementOf(input.value) };
  if (input.f === 'remove') return undefined;
  if (output === undefined) return { kind: 'noop' };
  if (input.f === 'contains') {
    return { kind: membershipResult(output) ? 'present' : 'absent', element: elementOf(input.value) };
  }
  const seen = output.value ?? [];
  const elements = isList(seen) ? distinctKeysOf(seen) : undefined;
  return elements && { kind: 'whole', elements };
}

/** The keys of a read with this many elements are cached, because each pass over the history needs them again. */
const LONG_READ = 1000;
const keysOfLongReads = new WeakMap<readonly Value[], readonly ElementKey[] | undefined>();

/** Returns undefined if the list has duplicates. */
function distinctKeysOf(seen: readonly Value[]): readonly ElementKey[] | undefined {
  const compute = (): readonly ElementKey[] | undefined => {
    const keys = seen.map(elementOf);
    if (new Set(keys).size < keys.length) return undefined;
    return keys.every((key, at) => key === seen[at]) ? (seen as readonly ElementKey[]) : keys;
  };
  return seen.length < LONG_READ ? compute() : keysOfLongReads.getOrInsertComputed(seen, compute);
}

function membershipResult({ value, ok }: Answer): boolean {
  const answer = value ?? ok;
  if (typeof answer !== 'boolean')
    throw new TypeError(`contains must return true or false, not ${JSON.stringify(answer)}`);
  return answer;
}

/** Returns whether the set equals `seen`, without building a state from that possibly long list. */
function equalsElements(state: SetState, seen: Value): boolean {
  if (!isList(seen) || seen.length !== sizeOf(state)) return false;
  const texts = serializeDistinctElements(seen);
  return texts !== undefined && hasOnlyKeys(state, texts);
}

/** Returns the serialized elements, or undefined if `seen` is not a list or has duplicates. */
function serializeDistinctElements(seen: Value): ReadonlySet<string> | undefined {
  if (!isList(seen)) return undefined;
  const texts = new Set(seen.map(describeValue));
  return texts.size === seen.length ? texts : undefined;
}

function partitionByElement(
  wholePartition: Partition<SetInput, Answer>,
): readonly Partition<SetInput, Answer>[] {
  const elements = new Map<string, Operation<SetInput, Answer>[]>();
  for (const operation of wholePartition.operations) {
    if (operation.input.f === 'read') return [wholePartition];
    const text = describeValue(operation.input.value);
    const others = elements.get(text);
    if (others) others.push(operation);
    else elements.set(text, [operation]);
  }
  return [...elements].map(([text, operations]) => {
    return { label: wholePartition.label === '' ? text : `${wholePartition.label} ${text}`, operations };
  });
}
