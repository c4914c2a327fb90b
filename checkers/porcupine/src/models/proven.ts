/** Ties the shortcuts of a built-in model to the `init` and `step` for which they hold, so that a copy with its own can drop them. */
import type { Model } from '../model.ts';
import { partitionByKey } from './observe.ts';

/** A spread copies this property. The symbol is registered, because the bundle and the package each have a copy of this module. */
const ORIGINAL = Symbol.for('porcupine-ts.original-model');

/** The hints that name or compare states, and so rely on the model's `equal`. */
const HINTS_ON_STATES = ['effect', 'lineage', 'text', 'subsumes'] as const;

interface Original<S, I, O> extends Model<S, I, O> {
  readonly comparesAnyValue: boolean;
}

/** Marks a built-in model. `comparesAnyValue` says that its `equal` and `hash` ignore no part of any JSON value. */
export function proven<S, I, O>(
  model: NoInfer<Model<S, I, O>>,
  { comparesAnyValue = false } = {},
): Model<S, I, O> {
  return Object.assign(model, { [ORIGINAL]: { ...model, comparesAnyValue } });
}

/** Returns the members that `model` has copied from a built-in model, but that need not hold for its own `init` or `step`. */
export function unprovenMembers<S, I, O>(model: Model<S, I, O>): readonly (keyof Model)[] {
  const original = (model as { readonly [ORIGINAL]?: Original<S, I, O> })[ORIGINAL];
  if (original === undefined) return [];
  const isCopied = (name: keyof Model): boolean =>
    model[name] !== undefined && model[name] === original[name];

  // Only a collection must start empty. The other hints hold in every state.
  if (isCopied('step')) return !isCopied('init') && isCopied('collection') ? ['collection'] : [];

  // Another `step` may keep more in a state than `equal` compares, and may connect the elements of one key.
  const keepsEqual =
    (original.comparesAnyValue && isCopied('init')) ||
    HINTS_ON_STATES.some((name) => model[name] !== undefined && !isCopied(name));
  const dependent: readonly (keyof Model)[] = [
    ...HINTS_ON_STATES,
    'pure',
    'collection',
    ...(keepsEqual ? [] : (['equal', 'hash'] as const)),
    ...((model.partition as unknown) === partitionByKey ? [] : (['partition'] as const)),
  ];
  return dependent.filter(isCopied);
}
