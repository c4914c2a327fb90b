/** The model `kv`, in which `delete` has a result. */
import { ILLEGAL, type Model } from 'porcupine-ts';
import { excerpt } from '../../history/notation.ts';
import type { Input, Output } from './recorded-operations.ts';

export const DELETE_MODELS = {
  existed: 'kv whose delete says whether the key existed',
  value: 'kv whose delete returns the value',
} as const;
export type DeleteMeaning = keyof typeof DELETE_MODELS;

export function withDeleteResults(kv: Model, meaning: DeleteMeaning): Model {
  const base = kv as Model<unknown, Input, Output>;
  /** A result says what a `cas` to null would say. `isFound` is false if the key had any other value. */
  const comparisonOf = ({ f }: Input, output: Output | undefined) =>
    f !== 'delete' || output?.value === undefined
      ? undefined
      : {
          cas: { f: 'cas', value: [meaning === 'value' ? output.value : null, null] },
          isFound: meaning === 'value' || !output.value,
        };

  const model: typeof base = {
    ...base,
    name: DELETE_MODELS[meaning],
    step(state, input, output) {
      const { cas, isFound = true } = comparisonOf(input, output) ?? {};
      if (cas !== undefined && base.step(state, cas, { ok: isFound }) === ILLEGAL) return ILLEGAL;
      return base.step(state, input, output);
    },
    effect(input, output) {
      const { cas, isFound } = comparisonOf(input, output) ?? {};
      if (cas === undefined) return base.effect!(input, output);
      return isFound ? base.effect!(cas, { ok: true }) : undefined;
    },
    describeOperation(input, output) {
      const text = base.describeOperation!(input, output);
      return comparisonOf(input, output) ? text.replace(/ok$/, () => excerpt(output!.value)) : text;
    },
  };
  return model as Model;
}
