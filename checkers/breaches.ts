/**
 * Result type of the checkers that test a history against a list of rules. Each violation names the few operations that
 * prove it.
 */
import { toTruncatedList, type TruncatedList } from './listed.ts';
import type { Judgement } from './objects/objects.ts';
import type { CheckResult } from './types.ts';

export type RuleViolation = {
  /** The name of the anomaly, such as `missed event`. */
  readonly kind: string;
  readonly what: string;
  /** The invocations of the operations that prove the breach. The last is the one whose result is wrong. */
  readonly ops: readonly number[];
  /** For a read that exceeds a limit on staleness: its staleness in ns. */
  readonly age?: number;
};

export type BreachDetails = {
  readonly breaches: TruncatedList<RuleViolation>;
  /** The earliest breach of each kind other than the first. */
  readonly otherKinds: readonly RuleViolation[];
};

/** Returns the invalid result for a non-empty list, with the earliest breach first. */
export function resultForBreaches(checker: string, breaches: readonly RuleViolation[]): CheckResult {
  return { checker, ...judgementOfBreaches(breaches) };
}

/** Like `resultForBreaches`, for one key. */
export function judgementOfBreaches(breaches: readonly RuleViolation[]): Judgement {
  const sorted = breaches.toSorted((a, b) => Math.max(...a.ops) - Math.max(...b.ops));
  const { kind, what } = sorted[0]!;
  const earliest = new Map<string, RuleViolation>();
  for (const breach of sorted) if (!earliest.has(breach.kind)) earliest.set(breach.kind, breach);
  const otherKinds = [...earliest.values()].slice(1);
  const details: BreachDetails = { breaches: toTruncatedList(sorted, (breach) => breach), otherKinds };
  const moreSuffix = sorted.length > 1 ? `, and ${sorted.length - 1} more` : '';
  const otherKindsSuffix =
    otherKinds.length > 0 ? ` (also ${otherKinds.map((other) => other.kind).join(', ')})` : '';
  const anomalies = [...earliest.values()].map((one) => ({
    kind: one.kind,
    summary: `${one.kind}: ${one.what}`,
  }));
  return {
    verdict: 'invalid',
    summary: `${kind}: ${what}${moreSuffix}${otherKindsSuffix}`,
    anomalies,
    details,
  };
}
