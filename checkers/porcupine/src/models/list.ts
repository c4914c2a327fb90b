/**
 * Immutable linked lists with shared tails and a hash that is extended in constant time. Used for the states of stacks
 * and logs, and for the two halves of a queue.
 */
import { hashOfText, scatterHash } from './hash.ts';
import { describeValue, sameValue, type Value } from './value.ts';

export interface List {
  readonly head: Value;
  /** Undefined only for the empty list. */
  readonly tail: List | undefined;
  readonly size: number;
  readonly hash: number;
}

export const EMPTY_LIST: List = { head: null, tail: undefined, size: 0, hash: 0 };

const HASH_BASE = 0x01000193;

export function prepend(head: Value, tail: List): List {
  return { head, tail, size: tail.size + 1, hash: extendSequenceHash(tail.hash, hashElement(head)) };
}

/** The hash of a sequence, extended by one element. */
export function extendSequenceHash(sequence: number, element: number): number {
  return (Math.imul(sequence, HASH_BASE) + element) | 0;
}

/** Removes the first element's contribution from the hash of a sequence of `size` elements. */
export function removeFirstFromHash(sequence: number, first: number, size: number): number {
  let power = 1;
  for (let factor = HASH_BASE, left = size - 1; left > 0; left >>>= 1, factor = Math.imul(factor, factor)) {
    if (left & 1) power = Math.imul(power, factor);
  }
  return (sequence - Math.imul(first, power)) | 0;
}

export function sameList(a: List, b: List): boolean {
  if (a.size !== b.size || a.hash !== b.hash) return false;
  while (a !== b) {
    if (!sameValue(a.head, b.head)) return false;
    if (a.tail === undefined || b.tail === undefined) return a.tail === b.tail;
    a = a.tail;
    b = b.tail;
  }
  return true;
}

/** Returns a well-mixed hash of an element, suitable for hash sums. */
export function hashElement(value: Value): number {
  return typeof value === 'number' && value === (value | 0)
    ? scatterHash(~value)
    : hashOfText(describeValue(value));
}

/** Yields the elements, starting at the head. */
export function* iterateElements(list: List): Iterable<Value> {
  for (let at = list; at.tail !== undefined; at = at.tail) yield at.head;
}

/** Builds a list in reverse order: the last value becomes the head. */
export function reversedList(values: Iterable<Value>): List {
  let list = EMPTY_LIST;
  for (const value of values) list = prepend(value, list);
  return list;
}
