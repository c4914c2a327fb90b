/** Explains why a set cannot have contained, or lacked, an element as a result claims. */
import { isList } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import type { ViolationInput } from '../object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { explainImpossibleOrigin } from '../origin.ts';
import {
  describeAcknowledgement,
  formatTimes,
  typeHint,
  describeProcess,
  describeOperation,
  type ViolationText,
} from '../phrases.ts';
import { isSameValue, formatValueList, displayValue, canonicalText } from '../value.ts';

export function explainSet({ failingOperation, operations: all }: ViolationInput): ViolationText | undefined {
  const { f, result } = failingOperation;
  // An update that returned false changed nothing, and no update can have found its own effect.
  const operations = all.filter(
    (one) =>
      !isUpdate(one) || (one.op !== failingOperation.op && (one.result !== false || one.value === false)),
  );
  if (f === 'contains' || isUpdate(failingOperation)) {
    return result === (f !== 'add')
      ? explainUnexpectedElement([failingOperation.value], failingOperation, operations)
      : explainMissingElement(new Set(), failingOperation, operations, [failingOperation.value]);
  }
  if (failingOperation.f !== 'read') return undefined;
  const elements = isList(failingOperation.result)
    ? failingOperation.result
    : failingOperation.result === null
      ? []
      : undefined;
  if (elements === undefined)
    return { pattern: 'no set', sentences: ['The result is not a list of elements.'] };
  const readElements = new Set(elements.map(canonicalText));
  return (
    explainDuplicateElement(elements) ??
    explainUnexpectedElement(elements, failingOperation, operations) ??
    explainMissingElement(readElements, failingOperation, operations) ??
    explainIncomparableReads(readElements, failingOperation, operations)
  );
}

function isUpdate({ f }: ObservedOperation): boolean {
  return f === 'add' || f === 'remove';
}

function explainDuplicateElement(elements: readonly Json[]): ViolationText | undefined {
  const counts = new Map<string, number>();
  for (const element of elements)
    counts.set(canonicalText(element), (counts.get(canonicalText(element)) ?? 0) + 1);
  const duplicate = elements.find((element) => counts.get(canonicalText(element))! > 1);
  if (duplicate === undefined) return undefined;
  const sentence = `The result contains ${displayValue(duplicate)} ${formatTimes(counts.get(canonicalText(duplicate))!)}, but a set cannot contain duplicates.`;
  return { pattern: 'duplicate element', sentences: [sentence] };
}

/** Detects an element that is present but cannot be. */
function explainUnexpectedElement(
  elements: readonly Json[],
  failingOperation: ObservedOperation,
  operations: readonly ObservedOperation[],
): ViolationText | undefined {
  const byElement = changesOf(operations);
  const added = operations
    .filter((operation) => operation.f === 'add' && mayTakeEffect(operation))
    .map(({ value }) => value);
  for (const element of elements) {
    const { adds = [], removes = [] } = byElement.get(canonicalText(element)) ?? {};
    const origin = explainImpossibleOrigin(adds, failingOperation, {
      verb: 'added',
      noun: 'element',
      explainNeverAdded: () => ({
        pattern: 'phantom element',
        sentences: [`${displayValue(element)} was never added.`, ...typeHint(element, added)],
      }),
    });
    if (origin !== undefined) return origin;
    const possibleAdds = adds.filter(
      (operation) => operation.op < failingOperation.end && mayTakeEffect(operation),
    );
    const lastRemoval = lastCompleted(
      removes.filter(
        (operation) =>
          operation.outcome === 'ok' &&
          isBefore(operation, failingOperation) &&
          possibleAdds.every((add) => isBefore(add, operation)),
      ),
    );
    if (lastRemoval !== undefined) {
      return {
        pattern: 'removed element',
        sentences: [
          `${displayValue(element)} had been removed by ${describeOperation(lastRemoval)}, ${describeAcknowledgement(lastRemoval, failingOperation)}, and was not added again in between.`,
        ],
      };
    }
  }
  return undefined;
}

/** Detects elements that are missing but must be present. If `queriedElements` is given, only those elements are checked. */
function explainMissingElement(
  readElements: ReadonlySet<string>,
  failingOperation: ObservedOperation,
  operations: readonly ObservedOperation[],
  queriedElements?: readonly Json[],
): ViolationText | undefined {
  const missing: ObservedOperation[] = [];
  for (const { adds, removes } of changesOf(operations).values()) {
    const { value } = (adds[0] ?? removes[0])!;
    if (
      readElements.has(canonicalText(value)) ||
      (queriedElements !== undefined && !queriedElements.some((one) => isSameValue(one, value)))
    )
      continue;
    const certainAdd = lastCompleted(
      adds.filter(
        (operation) =>
          operation.outcome === 'ok' &&
          isBefore(operation, failingOperation) &&
          removes.every(
            (remove) =>
              !mayTakeEffect(remove) || isBefore(remove, operation) || remove.op > failingOperation.end,
          ),
      ),
    );
    if (certainAdd !== undefined) missing.push(certainAdd);
  }
  const act = lastCompleted(missing);
  if (act !== undefined) {
    const others =
      missing.length > 1
        ? [`In total, the result lacks ${formatValueList(missing.map(({ value }) => value))}.`]
        : [];
    const laterRead = operations.find((one) => isBefore(failingOperation, one) && sawElement(one, act.value));
    // If the element was added again, the later read may have seen the second add instead.
    const isAddedAgain = operations.some(
      (one) =>
        one !== act &&
        one.f === 'add' &&
        mayTakeEffect(one) &&
        isSameValue(one.value, act.value) &&
        one.op < (laterRead?.end ?? -1),
    );
    return {
      pattern: laterRead ? 'stale read' : 'lost element',
      sentences: [
        `${displayValue(act.value)} had been added by ${describeOperation(act)}, ${describeAcknowledgement(act, failingOperation)}, and no operation removed it in between.`,
        ...others,
        ...(laterRead && !isAddedAgain
          ? [`A later read has ${displayValue(act.value)} again, so it was delayed, not lost.`]
          : []),
      ],
    };
  }
  return explainVanishedElement(readElements, failingOperation, operations, queriedElements);
}

/** Detects a missing element that was observed earlier and not removed since. */
function explainVanishedElement(
  readElements: ReadonlySet<string>,
  failingOperation: ObservedOperation,
  operations: readonly ObservedOperation[],
  queriedElements: readonly Json[] | undefined,
): ViolationText | undefined {
  const byElement = changesOf(operations);
  for (const operation of operations.toReversed()) {
    if (!isBefore(operation, failingOperation)) continue;
    const seen = elementsSeenBy(operation).find(
      (element) =>
        !readElements.has(canonicalText(element)) &&
        (queriedElements === undefined || queriedElements.some((one) => isSameValue(one, element))) &&
        (byElement.get(canonicalText(element))?.removes ?? []).every(
          (remove) =>
            !mayTakeEffect(remove) || isBefore(remove, operation) || remove.op > failingOperation.end,
        ),
    );
    if (seen === undefined) continue;
    return {
      pattern: 'order flip',
      sentences: [
        `${displayValue(seen)} had been seen in the set by ${describeProcess(operation)}, and no operation removed it in between.`,
      ],
    };
  }
  return undefined;
}

/** Detects two reads that each have an element the other lacks, although nothing was removed. */
function explainIncomparableReads(
  readElements: ReadonlySet<string>,
  failingOperation: ObservedOperation,
  operations: readonly ObservedOperation[],
): ViolationText | undefined {
  if (operations.some((operation) => operation.f === 'remove' && mayTakeEffect(operation))) return undefined;
  for (const operation of operations.toReversed()) {
    if (
      operation === failingOperation ||
      operation.op > failingOperation.end ||
      operation.f !== 'read' ||
      operation.outcome !== 'ok'
    )
      continue;
    const otherElements = elementsSeenBy(operation);
    const other = new Set(otherElements.map(canonicalText));
    const onlyThere = otherElements.find((element) => !readElements.has(canonicalText(element)));
    const onlyHere = elementsSeenBy(failingOperation).find((element) => !other.has(canonicalText(element)));
    if (onlyThere === undefined || onlyHere === undefined) continue;
    return {
      pattern: 'disagreement',
      sentences: [
        `The result contains ${displayValue(onlyHere)} without ${displayValue(onlyThere)}, but ${describeProcess(operation)} read ${displayValue(onlyThere)} without ${displayValue(onlyHere)}. Nothing was removed, so whichever read came second must have both.`,
      ],
    };
  }
  return undefined;
}

function elementsSeenBy({ f, outcome, value, result }: ObservedOperation): readonly Json[] {
  if (outcome !== 'ok') return [];
  if (f === 'contains') return result === true ? [value] : [];
  return f === 'read' && isList(result) ? result : [];
}

function sawElement(operation: ObservedOperation, element: Json): boolean {
  return elementsSeenBy(operation).some((one) => isSameValue(one, element));
}

interface ElementChanges {
  readonly adds: ObservedOperation[];
  readonly removes: ObservedOperation[];
}

function changesOf(operations: readonly ObservedOperation[]): ReadonlyMap<string, ElementChanges> {
  const changes = new Map<string, ElementChanges>();
  for (const operation of operations) {
    if (operation.f !== 'add' && operation.f !== 'remove') continue;
    const text = canonicalText(operation.value);
    let one = changes.get(text);
    if (one === undefined) changes.set(text, (one = { adds: [], removes: [] }));
    (operation.f === 'add' ? one.adds : one.removes).push(operation);
  }
  return changes;
}
