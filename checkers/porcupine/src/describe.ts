/** Formats operations as strings, so that results can be displayed without the model. */
import type { Model } from './model.ts';

/** Uses the model's `describeOperation` if defined, otherwise JSON. */
export function describeOperation<S, I, O>(model: Model<S, I, O>, input: I, output: O | undefined): string {
  return model.describeOperation?.(input, output) ?? JSON.stringify([input, output ?? '?']);
}
