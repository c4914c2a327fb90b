/**
 * A reference model of queues, stacks, bags and sets of numbers, for tests. The state is a list of elements. In a bag's
 * list, `null` stands for a removal with an unknown result, which removed one of the elements listed before the `null`.
 * Removing an element is illegal if too few elements would remain for those unknown removals.
 */
import { ILLEGAL, type Collection, type Model } from '../model.ts';

export type Kind = Collection<unknown, unknown>['kind'];

export interface CollectionInput {
  readonly f: 'insert' | 'remove' | 'peek' | 'whole' | 'contains';
  readonly value?: number;
}

export interface CollectionOutput {
  /** The removed element, or null if the collection was empty. */
  readonly value?: number | null;
  readonly values?: readonly number[];
  readonly found?: boolean;
}

type State = readonly (number | null)[];

export type CollectionModel = Model<State, CollectionInput, CollectionOutput>;

export function createCollectionModel(kind: Kind): CollectionModel {
  return {
    name: kind,
    init: () => [],
    step(state, { f, value }, output) {
      if (f === 'insert' && kind === 'least') return [...state, value!].sort((a, b) => a! - b!);
      if (f === 'insert') return kind === 'set' && state.includes(value!) ? state : [...state, value!];
      if (f === 'whole')
        return output === undefined || equalsElements(state, output.values!) ? state : ILLEGAL;
      if (f === 'contains')
        return output === undefined || output.found === state.includes(value!) ? state : ILLEGAL;
      if (output === undefined) {
        if (f === 'peek') return state;
        if (kind === 'bag') return sizeOf(state) === 0 ? state : [...state, null];
        return kind === 'lifo' ? state.slice(0, -1) : state.slice(1);
      }
      if (output.value === null) return sizeOf(state) === 0 ? [] : ILLEGAL;
      const at = kind === 'bag' ? state.indexOf(output.value!) : kind === 'lifo' ? state.length - 1 : 0;
      if (at < 0 || state[at] !== output.value) return ILLEGAL;
      const left = state.toSpliced(at, 1);
      if (left.some((_, i) => sizeOf(left.slice(0, i + 1)) < 0)) return ILLEGAL;
      return f !== 'peek' ? left : kind === 'bag' ? [...left, output.value!] : state;
    },
    equal: (a, b) => a.length === b.length && a.every((value, i) => value === b[i]),
    hash: (state) => state.join(),
    collection: {
      kind,
      event({ f, value }, output) {
        if (f === 'insert') return { kind: 'insert', element: value! };
        if (f === 'whole') return output ? { kind: 'whole', elements: output.values! } : { kind: 'noop' };
        if (f === 'contains')
          return output ? { kind: output.found ? 'present' : 'absent', element: value! } : { kind: 'noop' };
        if (output === undefined) return { kind: f === 'peek' ? 'noop' : 'take' };
        return output.value === null ? { kind: 'empty' } : { kind: f, element: output.value! };
      },
    },
  };
}

function equalsElements(state: State, values: readonly number[]): boolean {
  const seen = new Set(values);
  return (
    seen.size === values.length &&
    state.length === seen.size &&
    state.every((value) => value !== null && seen.has(value))
  );
}

function sizeOf(state: State): number {
  return state.reduce<number>((size, value) => size + (value === null ? -1 : 1), 0);
}
