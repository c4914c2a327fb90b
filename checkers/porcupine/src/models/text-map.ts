/**
 * Immutable maps from strings to values, used for the states of sets, bags and multi-registers.
 *
 * The map is a treap ranked by key hash, so its shape depends only on its keys. Maps are compared node by node,
 * skipping shared subtrees. An update copies one path.
 */
import { hashOfText } from './hash.ts';
import { describeValue, sameValue, type Value } from './value.ts';

export type TextMap<V extends Value> = Node<V> | null;

interface Node<V extends Value> {
  readonly key: string;
  readonly value: V;
  readonly rank: number;
  readonly left: TextMap<V>;
  readonly right: TextMap<V>;
  /** `size` and `hash` cover the whole subtree. The hash is a sum, so it does not depend on the order of entries. */
  readonly size: number;
  readonly hash: number;
  readonly ownHash: number;
}

export function sizeOf<V extends Value>(map: TextMap<V>): number {
  return map === null ? 0 : map.size;
}

export function hashOf<V extends Value>(map: TextMap<V>): number {
  return map === null ? 0 : map.hash;
}

export function get<V extends Value>(map: TextMap<V>, key: string): V | undefined {
  let at = map;
  while (at !== null) {
    if (key === at.key) return at.value;
    at = key < at.key ? at.left : at.right;
  }
  return undefined;
}

export function put<V extends Value>(map: TextMap<V>, key: string, value: V): Node<V> {
  if (map === null) return leafNode(key, value);
  if (key === map.key) {
    return sameValue(map.value, value) ? map : replaceChildren(leafNode(key, value), map.left, map.right);
  }
  if (key < map.key) {
    const left = put(map.left, key, value);
    if (!hasHigherPriority(left, map)) return replaceChildren(map, left, map.right);
    return replaceChildren(left, left.left, replaceChildren(map, left.right, map.right));
  }
  const right = put(map.right, key, value);
  if (!hasHigherPriority(right, map)) return replaceChildren(map, map.left, right);
  return replaceChildren(right, replaceChildren(map, map.left, right.left), right.right);
}

export function removeKey<V extends Value>(map: TextMap<V>, key: string): TextMap<V> {
  if (map === null) return null;
  if (key === map.key) return mergeMaps(map.left, map.right);
  if (key < map.key) {
    const left = removeKey(map.left, key);
    return left === map.left ? map : replaceChildren(map, left, map.right);
  }
  const right = removeKey(map.right, key);
  return right === map.right ? map : replaceChildren(map, map.left, right);
}

export function sameMap<V extends Value>(a: TextMap<V>, b: TextMap<V>): boolean {
  if (a === b) return true;
  if (a === null || b === null) return false;
  if (a.hash !== b.hash || a.size !== b.size || a.key !== b.key) return false;
  return sameValue(a.value, b.value) && sameMap(a.left, b.left) && sameMap(a.right, b.right);
}

/** Returns whether every key of the map is in `keys`. */
export function hasOnlyKeys<V extends Value>(map: TextMap<V>, keys: ReadonlySet<string>): boolean {
  return map === null || (keys.has(map.key) && hasOnlyKeys(map.left, keys) && hasOnlyKeys(map.right, keys));
}

/** Yields the entries in key order. */
export function* entries<V extends Value>(map: TextMap<V>): Iterable<readonly [string, V]> {
  if (map === null) return;
  yield* entries(map.left);
  yield [map.key, map.value];
  yield* entries(map.right);
}

function leafNode<V extends Value>(key: string, value: V): Node<V> {
  const hash = hashOfText(`${JSON.stringify(key)}:${describeValue(value)}`);
  return { key, value, rank: hashOfText(key), left: null, right: null, size: 1, hash, ownHash: hash };
}

function replaceChildren<V extends Value>(root: Node<V>, left: TextMap<V>, right: TextMap<V>): Node<V> {
  const { key, value, rank, ownHash } = root;
  const size = 1 + sizeOf(left) + sizeOf(right);
  const hash = (ownHash + hashOf(left) + hashOf(right)) | 0;
  // List the properties explicitly: a spread is several times slower, and every update runs this code.
  return { key, value, rank, left, right, size, hash, ownHash };
}

/** Merges two maps. Every key of `left` must be less than every key of `right`. */
function mergeMaps<V extends Value>(left: TextMap<V>, right: TextMap<V>): TextMap<V> {
  if (left === null) return right;
  if (right === null) return left;
  return hasHigherPriority(left, right)
    ? replaceChildren(left, left.left, mergeMaps(left.right, right))
    : replaceChildren(right, mergeMaps(left, right.left), right.right);
}

function hasHigherPriority<V extends Value>(a: Node<V>, b: Node<V>): boolean {
  return a.rank > b.rank || (a.rank === b.rank && a.key < b.key);
}
