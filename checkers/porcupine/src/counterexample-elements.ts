/**
 * Part of counterexample minimization for queues, stacks and sets. The *kept* operations are the candidate
 * counterexample. This module selects the other operations that could make the kept ones legal: those on elements that
 * the kept operations mention. Removing any other element leaves the same order legal.
 *
 * A grow-only set leaves fewer choices. If every kept read contains an element, adding the element cannot hurt. If
 * every kept read lacks the element, adding it cannot help.
 */
import type { Collection, ElementKey, Operation } from './model.ts';

export interface HelperOperations<I, O> {
  readonly operations: readonly Operation<I, O>[];
  /** Ids of operations outside the candidate counterexample that can safely be assumed to have taken effect. */
  readonly assumedIds: ReadonlySet<number>;
}

/** Returns undefined if any operation cannot be described as a collection event. */
export function helperOperationsFor<I, O>(
  { kind, event }: Collection<I, O>,
  operations: readonly Operation<I, O>[],
  kept: ReadonlySet<number>,
): HelperOperations<I, O> | undefined {
  const named = new Map<ElementKey, number>();
  let wholes = 0;
  let isPlain = true;
  for (const { id, input, output } of operations) {
    const what = event(input, output);
    if (what === undefined) return undefined;
    if (!kept.has(id)) continue;
    if (what.kind === 'whole') wholes++;
    else if (what.kind === 'present' || what.kind === 'absent') isPlain = false;
    const elements = what.kind === 'whole' ? what.elements : 'element' in what ? [what.element] : [];
    const isSeen = what.kind === 'whole' ? 1 : 0;
    for (const element of elements) named.set(element, (named.get(element) ?? 0) + isSeen);
  }
  const given = new Set<number>();
  const some = operations.filter(({ id, input, output }) => {
    const what = event(input, output)!;
    if (kept.has(id) || !('element' in what)) return true;
    const seen = named.get(what.element);
    if (seen === undefined) return false;
    if (kind !== 'set' || !isPlain || what.kind !== 'insert') return true;
    if (seen === wholes) given.add(id);
    return seen > 0;
  });
  return { operations: some, assumedIds: given };
}
