/**
 * Operations of unknown outcome, which may take effect at any later time or never. Operations with the same effect are
 * interchangeable, so they are only counted: the number called and, per configuration, the number that took effect.
 * Operations that took effect in every configuration are discarded.
 */
import { UNKNOWN_CAS, WRITE } from '../structures/kinds.ts';
import type { Action } from './action.ts';
import type { State } from './state-pool.ts';

export class UnknownClass<S> {
  readonly order: number;
  readonly action: Action<S>;
  /** Distinguishes classes that have the same kind and states, such as different appends. */
  readonly key: string;
  /** Id of one operation of the class, for messages. */
  readonly exampleId: number;
  calledCount = 0;

  constructor(order: number, action: Action<S>, key: string, example: number) {
    this.order = order;
    this.action = action;
    this.key = key;
    this.exampleId = example;
  }
}

export class UnknownOperations<S> {
  readonly #writeClassByState = new Map<State<S>, UnknownClass<S>>();
  readonly #casClassesByNewState = new Map<State<S>, UnknownClass<S>[]>();
  readonly #otherClasses = new Map<string, UnknownClass<S>>();
  #classes = 0;

  /** Returns the class (group of interchangeable operations) with the effect `action`, creating it if necessary. */
  classOf(action: Action<S>, key: () => string, example: number): UnknownClass<S> {
    switch (action.kind) {
      case WRITE: {
        const existing = this.#writeClassByState.get(action.to!);
        if (existing) return existing;
        const unknownClass = new UnknownClass(this.#classes++, action, '', example);
        this.#writeClassByState.set(action.to!, unknownClass);
        return unknownClass;
      }
      case UNKNOWN_CAS: {
        const attempts = this.#casClassesByNewState.get(action.to!) ?? [];
        const existing = attempts.find((other) => other.action.from === action.from);
        if (existing) return existing;
        const unknownClass = new UnknownClass(this.#classes++, action, '', example);
        this.#casClassesByNewState.set(action.to!, [...attempts, unknownClass]);
        return unknownClass;
      }
      default: {
        const name = `${action.kind} ${key()}`;
        const existing = this.#otherClasses.get(name);
        if (existing) return existing;
        const unknownClass = new UnknownClass(this.#classes++, action, name, example);
        this.#otherClasses.set(name, unknownClass);
        return unknownClass;
      }
    }
  }

  /** Returns the group of writes of unknown outcome that store `state`. */
  writeClassForState(state: State<S>): UnknownClass<S> | undefined {
    return this.#writeClassByState.get(state);
  }

  /** Returns the groups of compare-and-set operations of unknown outcome that would store `state`. */
  casClassesForNewState(state: State<S>): readonly UnknownClass<S>[] {
    return this.#casClassesByNewState.get(state) ?? [];
  }

  /** Returns the groups of operations that are neither writes nor compare-and-set operations, such as appends. */
  otherGroups(): IterableIterator<UnknownClass<S>> {
    return this.#otherClasses.values();
  }

  /** Yields the groups of operations, other than writes and compare-and-set, that may have contributed to `state`. */
  *groupsContributingTo(state: State<S>): IterableIterator<UnknownClass<S>> {
    for (const one of this.#otherClasses.values())
      if (one.action.mayContributeTo?.(state.value) !== false) yield one;
  }

  get hasOtherClasses(): boolean {
    return this.#otherClasses.size > 0;
  }

  *casClasses(): IterableIterator<UnknownClass<S>> {
    for (const attempts of this.#casClassesByNewState.values()) yield* attempts;
  }

  writeClasses(): IterableIterator<UnknownClass<S>> {
    return this.#writeClassByState.values();
  }

  *allClasses(): IterableIterator<UnknownClass<S>> {
    yield* this.writeClasses();
    yield* this.casClasses();
    yield* this.#otherClasses.values();
  }

  /** Removes a group of operations that have all taken effect in every possible linearization. */
  forget(spent: UnknownClass<S>): void {
    const { action, key } = spent;
    if (action.kind === WRITE) this.#writeClassByState.delete(action.to!);
    else if (action.kind === UNKNOWN_CAS) {
      const others = this.casClassesForNewState(action.to!).filter((other) => other !== spent);
      if (others.length > 0) this.#casClassesByNewState.set(action.to!, others);
      else this.#casClassesByNewState.delete(action.to!);
    } else this.#otherClasses.delete(key);
  }
}
