/**
 * The hints of a container that inserts and removes one element at a time. A removed null is indistinguishable from
 * "empty", so inserting null has no collection event.
 */
import {
  ILLEGAL,
  type Collection,
  type CollectionEvent,
  type Effect,
  type ElementKey,
  type Illegal,
  type Model,
} from '../model.ts';
import { removedElement, type Answer } from './observe.ts';
import { describeValue, type Value } from './value.ts';

interface ContainerInput {
  readonly f: string;
  readonly value?: Value;
}

/** `insert` is the name of the inserting function. Any other function but `peek` is treated as a removal. */
export function containerHints<S, I extends ContainerInput>(
  kind: Exclude<Collection<I, Answer>['kind'], 'set'>,
  insert: I['f'],
  empty: S,
): Required<Pick<Model<S, I, Answer>, 'collection' | 'effect' | 'pure'>> {
  return {
    collection: {
      kind,
      event({ f, value = null }, output): CollectionEvent | undefined {
        if (f === insert) {
          const isOrdered = kind !== 'least' || Number.isFinite(value);
          return value === null || !isOrdered ? undefined : { kind: 'insert', element: elementOf(value) };
        }
        if (output === undefined) return { kind: f === 'peek' ? 'noop' : 'take' };
        const element = removedElement(output);
        if (element === null) return { kind: 'empty' };
        return { kind: f === 'peek' ? 'peek' : 'remove', element: elementOf(element) };
      },
    },
    effect({ f }, output): Effect<S> | undefined {
      if (f === insert) return { kind: 'update' };
      if (output === undefined) return { kind: f === 'peek' ? 'noop' : 'update' };
      return removedElement(output) === null ? { kind: 'read', state: empty } : undefined;
    },
    // In a bag, a peek shows which element a removal of unknown outcome did not take.
    pure: ({ f }) => f === 'peek' && kind !== 'bag',
  };
}

/** Steps a peek, given the state after a removal with the same result. */
export function withoutRemoving<S>(state: S, afterRemoval: S | Illegal): S | Illegal {
  return afterRemoval === ILLEGAL ? ILLEGAL : state;
}

/** Numbers are used as keys directly, which is faster and cannot collide with the string keys of other elements. */
export function elementOf(value: Value): ElementKey {
  return typeof value === 'number' ? value : describeValue(value);
}
