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

type Count = (name: string, amount?: number) => void;

/** Runs `task` with a copy of the model, and returns a line with the counts. The task may add its own. */
export function countWork<S, I, O>(
  model: Model<S, I, O>,
  task: (model: Model<S, I, O>, count: Count) => void,
): string {
  const totals = new Map<string, { value: number }>();
  const totalOf = (name: string): { value: number } => {
    if (!totals.has(name)) totals.set(name, { value: 0 });
    return totals.get(name)!;
  };
  const restorers: (() => void)[] = [];
  // A spy of Vitest would retain the arguments of every call.
  const watch = <T>(name: string, owner: T, method: keyof T): void => {
    const original = owner[method];
    if (typeof original !== 'function') return;
    const total = totalOf(name);
    owner[method] = function (this: T, ...values: unknown[]): unknown {
      total.value += method === 'spend' ? Number(values[0]) : 1;
      return original.apply(this, values);
    } as T[keyof T];
    restorers.push(() => (owner[method] = original));
  };
  const counted = { ...model };
  watch('units', Budget.prototype, 'tick');
  watch('units', Budget.prototype, 'spend');
  watch('steps', counted, 'step');
  for (const hint of ['effect', 'pure', 'lineage'] as const) watch('hints', counted, hint);
  for (const method of ['hash', 'equal'] as const) watch('comparisons', counted, method);
  watch('candidates', SearchPosition.prototype, 'stateAfterChoice');
  watch('branchings', Memo.prototype, 'covers');
  watch('lookaheads', Lookahead.prototype, 'permitsChoice');
  watch('lookaheads', OnlineLookahead.prototype, 'isDead');
  watch('events', EventSearch.prototype, 'step');
  watch('expansions', Expansion.prototype, 'run');
  watch('configurations', Frontier.prototype, 'add');
  try {
    task(counted, (name, amount = 1) => (totalOf(name).value += amount));
  } finally {
    for (const restore of restorers) restore();
  }
  return [...totals].flatMap(([name, { value }]) => (value === 0 ? [] : `${value} ${name}`)).join(', ');
}
