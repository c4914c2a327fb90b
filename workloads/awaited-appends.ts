/**
 * Repeats a final read until it has returned every acknowledged append, so that replica lag is not reported as data
 * loss.
 */
import { identityKey } from '../checkers/identity.ts';
import { extractAppendsAndReads } from '../checkers/transactions/durability.ts';
import { keyOf } from '../checkers/transactions/steps.ts';
import { isList } from '../history/json.ts';
import type { Generator } from './types.ts';

export function withAppendVisibilityWait(generator: Generator): Generator {
  /** By key: the acknowledged elements that no final read has returned yet. */
  const missing = new Map<string, Set<number | string>>();
  return {
    ...(generator.takesTurns !== undefined && { takesTurns: generator.takesTurns }),
    next: (process) => generator.next(process),
    listed: (invocation) => generator.listed?.(invocation),
    final: () => generator.final(),
    completed(invocation, completion) {
      generator.completed?.(invocation, completion);
      if (completion.type !== 'ok') return;
      for (const step of extractAppendsAndReads(invocation.value).appends) {
        const key = keyOf(step);
        missing.set(key, (missing.get(key) ?? new Set<number | string>()).add(identityKey(step[2] ?? null)));
      }
    },
    isSettled(invocation, completion) {
      const left = extractAppendsAndReads(completion.value).reads.filter((step) => {
        const elements = missing.get(keyOf(step));
        const list = step[2];
        for (const element of isList(list) ? list : []) elements?.delete(identityKey(element));
        return elements !== undefined && elements.size > 0;
      });
      return left.length === 0 && (generator.isSettled?.(invocation, completion) ?? true);
    },
  };
}
