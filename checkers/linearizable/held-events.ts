/**
 * Lets the story of a long history take its faults from the checker's memory, which is much faster than reading the file again.
 * A result must stay JSON, so they are kept beside it, for as long as that object lives.
 */
import type { Op } from '../../history/op.ts';
import type { CounterexampleDetails, LinearizableDetails } from './details.ts';

const held = new WeakMap<CounterexampleDetails, readonly Op[]>();

export function holdEvents({ keys }: LinearizableDetails, events: readonly Op[]): void {
  for (const { counterexample } of keys) if (counterexample) held.set(counterexample, events);
}

export const heldEventsOf = (counterexample: CounterexampleDetails): readonly Op[] | undefined =>
  held.get(counterexample);
