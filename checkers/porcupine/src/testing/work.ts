/** Counts the work of a check. Unlike its duration, the counts are the same on every machine. */
import { Budget } from '../budget.ts';
import { Memo } from '../jit/memo.ts';
import { Lookahead } from '../jit/lookahead.ts';
import { SearchPosition } from '../jit/position.ts';
import type { Model } from '../model.ts';
import { EventSearch } from '../online/event-search.ts';
import { Expansion } from '../online/expansion.ts';
import { Frontier } from '../online/frontier.ts';
import { Lookahead as OnlineLookahead } from '../online/lookahead.ts';

/** Runs `task` with a copy of the model, and returns the sum of its units of work, model calls and search steps. */
export function countWork<S, I, O>(model: Model<S, I, O>, task: (model: Model<S, I, O>) => void): number {
  let total = 0;
  const restorers: (() => void)[] = [];
  // A spy of Vitest would retain the arguments of every call.
  const watch = <T>(owner: T, method: keyof T): void => {
    const original = owner[method];
    if (typeof original !== 'function') return;
    owner[method] = function (this: T, ...values: unknown[]): unknown {
      total += method === 'spend' ? Number(values[0]) : 1;
      return original.apply(this, values);
    } as T[keyof T];
    restorers.push(() => (owner[method] = original));
  };
  // A spread with another `step` would lose its hints.
  const counted = Object.fromEntries(Object.entries(model)) as typeof model;
  watch(Budget.prototype, 'spend');
  watch(counted, 'step');
  for (const hint of ['effect', 'pure', 'lineage'] as const) watch(counted, hint);
  for (const method of ['hash', 'equal'] as const) watch(counted, method);
  watch(SearchPosition.prototype, 'stateAfterChoice');
  watch(Memo.prototype, 'covers');
  watch(Lookahead.prototype, 'permitsChoice');
  watch(OnlineLookahead.prototype, 'isDead');
  watch(EventSearch.prototype, 'step');
  watch(Expansion.prototype, 'run');
  watch(Frontier.prototype, 'add');
  try {
    task(counted);
  } finally {
    for (const restore of restorers) restore();
  }
  return total;
}
