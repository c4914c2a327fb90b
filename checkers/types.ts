/** The checker interface and its result. Results are plain data, which the CLI, dashboard and reports render. */
import type { Verdict } from 'porcupine-ts';
import type { Json, Op } from '../history/op.ts';
import type { Anomaly } from './anomalies.ts';
import type { Omission } from './omissions.ts';

export type { Verdict };

export interface CheckResult<Details extends Json = Json> {
  /** The checker's name, as in a plan's `checks`. */
  readonly checker: string;
  readonly verdict: Verdict;
  /** A one-line description of the result, or of why the verdict is unknown. */
  readonly summary: string;
  /** Limits of what the verdict covers. Printed even if the verdict is valid. */
  readonly warnings?: readonly string[];
  /** What an excuse kept from being checked. `warnings` says it in words. */
  readonly leftOut?: readonly Omission[];
  /** Set if the verdict is unknown only because too few operations succeeded, as after a crash of the service. */
  readonly lacksOperations?: true;
  /** One entry for each kind of violation, earliest first. A checker that knows only one kind omits it. */
  readonly anomalies?: readonly Anomaly[];
  /** Checker-specific JSON, which `details.ts` reads by the checker's name. */
  readonly details: Details;
}

/**
 * Checks one history. `push` receives every op once, in order, so that all checkers share one streaming pass. `finish`
 * is then called once for the result.
 */
export interface Checker {
  push(op: Op): void;
  finish(): CheckResult | Promise<CheckResult>;
}

/** Marks a result, if it is unknown, as one that more successful operations would have decided. */
export function forLackOfOperations<const Result extends { readonly verdict: Verdict }>(
  result: Result,
): Result {
  return result.verdict === 'unknown' ? { ...result, lacksOperations: true } : result;
}

/**
 * Returns the worst verdict: invalid, then unknown, then valid. An empty list is unknown, since nothing was checked.
 */
export function composeVerdicts(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes('invalid')) return 'invalid';
  if (verdicts.includes('unknown') || verdicts.length === 0) return 'unknown';
  return 'valid';
}
