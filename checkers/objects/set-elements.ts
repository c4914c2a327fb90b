/** Tracks the elements of a set and the outcomes of their adds. */
import { isList } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import { identityKey } from '../identity.ts';
import { MalformedOpError } from './objects.ts';

/** An add, with the indices of its ops. */
export interface AddOperation {
  readonly invocationIndex: number;
  /** Infinity while the add is pending or if its outcome is unknown. */
  completionIndex: number;
  hasFailed: boolean;
  node: string | undefined;
}

/**
 * - `added`: an add of the element succeeded.
 * - `recovered`: no add is known to have succeeded, but one may have.
 * - `refused`: every add invoked before the element was seen failed.
 * - `early`: the element was seen before any add of it was invoked.
 * - `phantom`: the element was never added.
 */
export type Provenance = 'added' | 'recovered' | 'refused' | 'early' | 'phantom';

export class TrackedElement {
  readonly value: Json;
  readonly #adds: AddOperation[] = [];

  constructor(value: Json) {
    this.value = value;
  }

  recordAddInvocation({ index, node }: Op): void {
    this.#adds.push({ invocationIndex: index, completionIndex: Infinity, hasFailed: false, node });
  }

  recordAddCompletion(invoked: number, { type, index, node }: Op): void {
    const add = this.#adds.findLast((one) => one.invocationIndex === invoked);
    if (!add || type === 'info') return;
    add.completionIndex = index;
    add.hasFailed = type === 'fail';
    add.node = node ?? add.node;
  }

  /** In the order of their invocations. */
  get adds(): readonly Readonly<AddOperation>[] {
    return this.#adds;
  }

  /** The successful adds, in the order of their completions. */
  get acknowledgedAdds(): readonly Readonly<AddOperation>[] {
    return this.#adds
      .filter(({ completionIndex, hasFailed }) => completionIndex < Infinity && !hasFailed)
      .sort((a, b) => a.completionIndex - b.completionIndex);
  }

  get wasAttempted(): boolean {
    return this.#adds.length > 0;
  }

  /** The invocation index of the first add that did not fail, or Infinity. */
  get firstPossibleAddIndex(): number {
    return this.#adds.reduce(
      (min, { invocationIndex, hasFailed }) => (hasFailed ? min : Math.min(min, invocationIndex)),
      Infinity,
    );
  }

  /** The completion index of the first successful add, or Infinity. */
  get firstAcknowledgedAddIndex(): number {
    return this.#adds.reduce(
      (min, { completionIndex, hasFailed }) => (hasFailed ? min : Math.min(min, completionIndex)),
      Infinity,
    );
  }

  /** The invocation indices of the adds. */
  get invocationIndices(): readonly number[] {
    return this.#adds.map(({ invocationIndex }) => invocationIndex);
  }

  /** Classifies the element, given that a read that completed at index `seen` contains it. */
  provenance(seen: number): Provenance {
    if (!this.wasAttempted) return 'phantom';
    if (this.firstPossibleAddIndex > seen)
      return this.#adds.some(({ invocationIndex }) => invocationIndex < seen) ? 'refused' : 'early';
    return this.firstAcknowledgedAddIndex === Infinity ? 'recovered' : 'added';
  }
}

/** Elements by value. `make` creates new elements. */
export class ElementTable<E extends TrackedElement> {
  readonly #elements = new Map<number | string, E>();
  readonly #createElement: (value: Json) => E;

  constructor(createElement: (value: Json) => E) {
    this.#createElement = createElement;
  }

  get size(): number {
    return this.#elements.size;
  }

  elements(): Iterable<E> {
    return this.#elements.values();
  }

  getOrCreate(value: Json): E {
    const id = identityKey(value);
    const element = this.#elements.getOrInsertComputed(id, () => this.#createElement(value));
    return element;
  }

  /** Returns the element of an add. Throws `MalformedOpError` if the add has no value. */
  elementAddedBy(invocation: Op): E {
    if (invocation.value === undefined) throw new MalformedOpError(invocation, 'expected an element');
    return this.getOrCreate(invocation.value);
  }
}

/** Returns the elements of a read. Throws `MalformedOpError` if the result is not an array. */
export function elementsReadBy(read: Op): readonly Json[] {
  if (!isList(read.value)) throw new MalformedOpError(read, 'expected the list of all elements');
  return read.value;
}
