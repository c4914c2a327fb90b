/**
 * Tests that a model's `collection` declaration agrees with its `step` function: both must allow the same operations.
 */
import { ILLEGAL, type CollectionEvent, type ElementKey, type Model } from '../model.ts';
import { createCollectionModel, type CollectionInput, type CollectionOutput } from './collection.ts';

/**
 * Applies the operations in order to the model and to the reference collection. Returns the index of the first
 * operation that only one of the two allows, or -1. Skips illegal operations, repeated insertions of an element, and
 * operations without a collection event.
 */
export function firstDisagreement<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly (readonly [input: I, output: O | undefined])[],
): number {
  const { kind, event } = model.collection!;
  const definition = createCollectionModel(kind);
  const numbers = new Map<ElementKey, number>();
  const numberOf = (element: ElementKey): number => {
    const number = kind === 'least' ? Number(element) : (numbers.get(element) ?? numbers.size);
    numbers.set(element, number);
    return number;
  };
  let state = model.init();
  let defined = definition.init();
  for (const [i, [input, output]] of operations.entries()) {
    const operationEvent = event(input, output);
    if (!operationEvent || (operationEvent.kind === 'insert' && numbers.has(operationEvent.element)))
      continue;
    const [stepInput, answered] = toCollectionStep(operationEvent, numberOf);
    const next = model.step(state, input, output);
    const nextDefined = definition.step(defined, stepInput, answered);
    if ((next === ILLEGAL) !== (nextDefined === ILLEGAL)) return i;
    if (next === ILLEGAL || nextDefined === ILLEGAL) continue;
    state = next;
    defined = nextDefined;
  }
  return -1;
}

function toCollectionStep(
  event: CollectionEvent,
  numberOf: (element: ElementKey) => number,
): readonly [CollectionInput, CollectionOutput | undefined] {
  switch (event.kind) {
    case 'insert':
      return [{ f: 'insert', value: numberOf(event.element) }, {}];
    case 'remove':
    case 'peek':
      return [{ f: event.kind }, { value: numberOf(event.element) }];
    case 'empty':
      return [{ f: 'remove' }, { value: null }];
    case 'take':
      return [{ f: 'remove' }, undefined];
    case 'whole':
      return [{ f: 'whole' }, { values: event.elements.map(numberOf) }];
    case 'present':
    case 'absent':
      return [{ f: 'contains', value: numberOf(event.element) }, { found: event.kind === 'present' }];
    case 'noop':
      return [{ f: 'whole' }, undefined];
  }
}
