/** Explains why a set cannot have contained, or lacked, an element as a result claims. */
import { isList } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import type { ViolationInput } from './object-context.ts';
import { isBefore, lastCompleted, mayTakeEffect, type ObservedOperation } from './operation.ts';
import { explainImpossibleOrigin } from './origin.ts';
import {
  describeAcknowledgement,
  formatTimes,
  typeHint,
  describeProcess,
  describeOperation,
  type ViolationText,
} from './phrases.ts';
import { isSameValue, formatValueList, displayValue, canonicalText } from './value.ts';

export function explainSet({ last, operations }: ViolationInput): ViolationText | undefined {
  if (last.f === 'contains') {
    return last.result === true
      ? explainUnexpectedElement([last.value], last, operations)
      : explainMissingElement(new Set(), last, operations, [last.value]);
  }
  if (last.f !== 'read') return undefined;
  const elements = isList(last.result) ? last.result : last.result === null ? [] : undefined;
  if (elements === undefined)
    return { pattern: 'no set', sentences: ['The result is not a list of elements.'] };
  const held = new Set(elements.map(canonicalText));
  return (
    explainDuplicateElement(elements) ??
    explainUnexpectedElement(elements, last, operations) ??
    explainMissingElement(held, last, operations) ??
    explainIncomparableReads(held, last, operations)
  );
}

function explainDuplicateElement(elements: readonly Json[]): ViolationText | undefined {
  const counts = new Map<string, number>();
  for (const element of elements)
    counts.set(canonicalText(element), (counts.get(canonicalText(element)) ?? 0) + 1);
  const twice = elements.find((element) => counts.get(canonicalText(element))! > 1);
  if (twice === undefined) return undefined;
  const sentence = `The result contains ${displayValue(twice)} ${formatTimes(counts.get(canonicalText(twice))!)}, but a set cannot contain duplicates.`;
  return { pattern: 'duplicate element', sentences: [sentence] };
}

/** Detects an element that is present but cannot be. */
function explainUnexpectedElement(
  elements: readonly Json[],
  last: ObservedOperation,
  acts: readonly ObservedOperation[],
): ViolationText | undefined {
  const byElement = changesOf(acts);
  const added = acts.filter((act) => act.f === 'add' && mayTakeEffect(act)).map(({ value }) => value);
  for (const element of elements) {
    const { adds = [], removes = [] } = byElement.get(canonicalText(element)) ?? {};
    const origin = explainImpossibleOrigin(adds, last, {
      verb: 'added',
      noun: 'element',
      explainNeverAdded: () => ({
        pattern: 'phantom element',
        sentences: [`${displayValue(element)} was never added.`, ...typeHint(element, added)],
      }),
    });
    if (origin !== undefined) return origin;
    const may = adds.filter((act) => act.op < last.end && mayTakeEffect(act));
    const gone = lastCompleted(
      removes.filter(
        (act) => act.outcome === 'ok' && isBefore(act, last) && may.every((add) => isBefore(add, act)),
      ),
    );
    if (gone !== undefined) {
      return {
        pattern: 'removed element',
        sentences: [
          `${displayValue(element)} had been removed by ${describeOperation(gone)}, ${describeAcknowledgement(gone, last)}, and was not added again in between.`,
        ],
      };
    }
  }
  return undefined;
}

/** Detects elements that are missing but must be present. If `asked` is given, only those elements are checked. */
function explainMissingElement(
  held: ReadonlySet<string>,
  last: ObservedOperation,
  acts: readonly ObservedOperation[],
  asked?: readonly Json[],
): ViolationText | undefined {
  const missing: ObservedOperation[] = [];
  for (const { adds, removes } of changesOf(acts).values()) {
    const { value } = (adds[0] ?? removes[0])!;
    if (
      held.has(canonicalText(value)) ||
      (asked !== undefined && !asked.some((one) => isSameValue(one, value)))
    )
      continue;
    const sure = lastCompleted(
      adds.filter(
        (act) =>
          act.outcome === 'ok' &&
          isBefore(act, last) &&
          removes.every((remove) => !mayTakeEffect(remove) || isBefore(remove, act) || remove.op > last.end),
      ),
    );
    if (sure !== undefined) missing.push(sure);
  }
  const act = lastCompleted(missing);
  if (act !== undefined) {
    const others =
      missing.length > 1
        ? [`In total, the result lacks ${formatValueList(missing.map(({ value }) => value))}.`]
        : [];
    const again = acts.find((one) => isBefore(last, one) && sawElement(one, act.value));
    // If the element was added again, the later read may have seen the second add instead.
    const isAddedAgain = acts.some(
      (one) =>
        one !== act &&
        one.f === 'add' &&
        mayTakeEffect(one) &&
        isSameValue(one.value, act.value) &&
        one.op < (again?.end ?? -1),
    );
    return {
      pattern: again ? 'stale read' : 'lost element',
      sentences: [
        `${displayValue(act.value)} had been added by ${describeOperation(act)}, ${describeAcknowledgement(act, last)}, and no operation removed it in between.`,
        ...others,
        ...(again && !isAddedAgain
          ? [`A later read has ${displayValue(act.value)} again, so it was delayed, not lost.`]
          : []),
      ],
    };
  }
  return explainVanishedElement(held, last, acts, asked);
}

/** Detects a missing element that was observed earlier and not removed since. */
function explainVanishedElement(
  held: ReadonlySet<string>,
  last: ObservedOperation,
  acts: readonly ObservedOperation[],
  asked: readonly Json[] | undefined,
): ViolationText | undefined {
  const byElement = changesOf(acts);
  for (const act of acts.toReversed()) {
    if (!isBefore(act, last)) continue;
    const seen = elementsSeenBy(act).find(
      (element) =>
        !held.has(canonicalText(element)) &&
        (asked === undefined || asked.some((one) => isSameValue(one, element))) &&
        (byElement.get(canonicalText(element))?.removes ?? []).every(
          (remove) => !mayTakeEffect(remove) || isBefore(remove, act) || remove.op > last.end,
        ),
    );
    if (seen === undefined) continue;
    return {
      pattern: 'order flip',
      sentences: [
        `${displayValue(seen)} had been seen in the set by ${describeProcess(act)}, and no operation removed it in between.`,
      ],
    };
  }
  return undefined;
}

/** Detects two reads that each have an element the other lacks, although nothing was removed. */
function explainIncomparableReads(
  held: ReadonlySet<string>,
  last: ObservedOperation,
  acts: readonly ObservedOperation[],
): ViolationText | undefined {
  if (acts.some((act) => act.f === 'remove' && mayTakeEffect(act))) return undefined;
  for (const act of acts.toReversed()) {
    if (act === last || act.op > last.end || act.f !== 'read' || act.outcome !== 'ok') continue;
    const theirs = elementsSeenBy(act);
    const other = new Set(theirs.map(canonicalText));
    const onlyThere = theirs.find((element) => !held.has(canonicalText(element)));
    const onlyHere = elementsSeenBy(last).find((element) => !other.has(canonicalText(element)));
    if (onlyThere === undefined || onlyHere === undefined) continue;
    return {
      pattern: 'disagreement',
      sentences: [
        `The result contains ${displayValue(onlyHere)} without ${displayValue(onlyThere)}, but ${describeProcess(act)} read ${displayValue(onlyThere)} without ${displayValue(onlyHere)}. Nothing was removed, so whichever read came second must have both.`,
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

function sawElement(act: ObservedOperation, element: Json): boolean {
  return elementsSeenBy(act).some((one) => isSameValue(one, element));
}

interface ElementChanges {
  readonly adds: ObservedOperation[];
  readonly removes: ObservedOperation[];
}

function changesOf(acts: readonly ObservedOperation[]): ReadonlyMap<string, ElementChanges> {
  const changes = new Map<string, ElementChanges>();
  for (const act of acts) {
    if (act.f !== 'add' && act.f !== 'remove') continue;
    const text = canonicalText(act.value);
    let one = changes.get(text);
    if (one === undefined) changes.set(text, (one = { adds: [], removes: [] }));
    (act.f === 'add' ? one.adds : one.removes).push(act);
  }
  return changes;
}
