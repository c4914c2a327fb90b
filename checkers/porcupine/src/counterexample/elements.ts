/**
 * Part of counterexample minimization for queues, stacks and sets. The *kept* operations are the candidate
 * counterexample. This module selects the other operations that could make the kept ones legal: those on elements that
 * the kept operations mention. Removing any other element leaves the same order legal.
 *
 * A grow-only set leaves fewer choices. If every kept read contains an element, adding the element cannot hurt. If
 * every kept read lacks the element, adding it cannot help.
 */
import type { Collection, ElementKey, Operation } from '../model.ts';

export interface HelperOperations<I, O> {
  readonly operations: readonly Operation<I, O>[];
  /** Ids of operations outside the candidate counterexample that can safely be assumed to have taken effect. */
  readonly assumedIds: ReadonlySet<number>;
  /** True for a set in which a kept read saw the element of each other insertion, so that none can be left out. */
  readonly areInsertionsNeeded: boolean;
}

/** Returns undefined if any operation cannot be described as a collection event, or if every element matters. */
export function helperOperationsFor<I, O>(
  { kind, event }: Collection<I, O>,
  operations: readonly Operation<I, O>[],
  keptIds: ReadonlySet<number>,
): HelperOperations<I, O> | undefined {
  const countByElement = new Map<ElementKey, number>();
  let wholes = 0;
  let isPlain = true;
  for (const { id, input, output, return: returned } of operations) {
    const operationEvent = event(input, output);
    if (operationEvent === undefined) return undefined;
    if (!keptIds.has(id)) continue;
    // A removal that completed without a result may have taken any element.
    if (operationEvent.kind === 'take' && returned !== Infinity) return undefined;
    if (operationEvent.kind === 'whole') wholes++;
    else if (operationEvent.kind === 'present' || operationEvent.kind === 'absent') isPlain = false;
    const elements =
      operationEvent.kind === 'whole'
        ? operationEvent.elements
        : 'element' in operationEvent
          ? [operationEvent.element]
          : [];
    const isSeen = operationEvent.kind === 'whole' ? 1 : 0;
    for (const element of elements) countByElement.set(element, (countByElement.get(element) ?? 0) + isSeen);
  }
  const givenIds = new Set<number>();
  const candidates = operations.filter(({ id, input, output }) => {
    const operationEvent = event(input, output)!;
    if (keptIds.has(id) || !('element' in operationEvent)) return true;
    const seen = countByElement.get(operationEvent.element);
    if (seen === undefined) return false;
    if (kind !== 'set' || !isPlain || operationEvent.kind !== 'insert') return true;
    if (seen === wholes) givenIds.add(id);
    return seen > 0;
  });
  return { operations: candidates, assumedIds: givenIds, areInsertionsNeeded: kind === 'set' && isPlain };
}

/**
 * Shortens the reads of a grow-only set. If every kept read saw an element, and one of its insertions was called before any kept
 * operation, that insertion can come first. The operations are then linearizable if and only if they are without that element.
 */
export function withoutEarlyElements<I, O>(
  { kind, event }: Collection<I, O>,
  kept: readonly Operation<I, O>[],
  insertions: readonly Operation<I, O>[],
  assumedIds: ReadonlySet<number>,
): { readonly collection: Collection<I, O>; readonly operations: readonly Operation<I, O>[] } {
  const start = kept.reduce((first, { call }) => Math.min(first, call), Infinity);
  const elementOf = ({ input, output }: Operation<I, O>): ElementKey | undefined => {
    const found = event(input, output);
    return found?.kind === 'insert' ? found.element : undefined;
  };
  const early = new Set<ElementKey | undefined>();
  const late: Operation<I, O>[] = [];
  for (const insertion of insertions)
    if (insertion.call < start && assumedIds.has(insertion.id)) early.add(elementOf(insertion));
    else late.push(insertion);

  return {
    operations: [...kept, ...late].filter((operation) => !early.has(elementOf(operation))),
    collection: {
      kind,
      event(input, output) {
        const found = event(input, output);
        return found?.kind === 'whole'
          ? { ...found, elements: found.elements.filter((one) => !early.has(one)) }
          : found;
      },
    },
  };
}
