/**
 * Builds the `Collection` declaration of a container that inserts and removes one element at a time. Elements are
 * identified by their serialized value. A removed null is indistinguishable from "empty", so inserting null has no
 * collection event.
 */
import type { Collection, CollectionEvent } from '../model.ts';
import { removedElement, type Answer } from './observe.ts';
import { describeValue, type Value } from './value.ts';

interface ContainerInput {
  readonly f: string;
  readonly value?: Value;
}

/** `insert` is the name of the inserting function. Any other function is treated as a removal. */
export function createCollectionDescriptor<I extends ContainerInput>(
  kind: 'fifo' | 'lifo' | 'bag',
  insert: I['f'],
): Collection<I, Answer> {
  return {
    kind,
    event({ f, value }, output): CollectionEvent | undefined {
      if (f === insert) {
        if (value === undefined || value === null) return undefined;
        return { kind: 'insert', element: describeValue(value) };
      }
      if (output === undefined) return { kind: 'take' };
      const element = removedElement(output);
      return element === null ? { kind: 'empty' } : { kind: 'remove', element: describeValue(element) };
    },
  };
}
