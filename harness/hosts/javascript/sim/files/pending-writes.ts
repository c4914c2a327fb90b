/** The calls of `fs.write` that the thread pool has not performed yet. A process that waits for another thread gives it the time. */
import type { FileCalls } from './calls.ts';
import { runNow, type Steps } from './steps.ts';

const pendingWrites = new WeakMap<FileCalls, Set<() => unknown>>();

/** Returns the steps of a write, which `finishWrites` may run early. The callback keeps its time. */
export function* asPendingWrite(files: FileCalls, steps: Steps): Steps {
  const pending = pendingWrites.get(files) ?? new Set();
  let outcome: { readonly value: unknown } | { readonly error: unknown } | undefined;
  const finish = (): typeof outcome & object => {
    pending.delete(finish);
    try {
      return (outcome ??= { value: runNow(steps) });
    } catch (error) {
      return (outcome = { error });
    }
  };

  const cause = steps.next().value as undefined;
  pendingWrites.set(files, pending.add(finish));
  yield cause;

  const result = finish();
  if ('error' in result) throw result.error;
  return result.value;
}

export function finishWrites(files: FileCalls | undefined): void {
  for (const finish of (files && pendingWrites.get(files)) ?? []) finish();
}
