/** The checker interface and its result. Results are plain data, which the CLI, dashboard and reports render. */
import type { Verdict } from 'porcupine-ts';
import type { Json, Op } from '../history/op.ts';
import type { Anomaly } from './anomalies.ts';
import type { CaveatFields } from './caveats.ts';
import type { Conclusion } from './conclusion.ts';

export type { Verdict };

export type CheckResult<Details extends Json = Json> = Conclusion & CheckReport<Details>;

interface CheckReport<Details extends Json> extends CaveatFields {
  /** The checker's name, as in a plan's `checks`. */
  readonly checker: string;
  /** A one-line description of the result, or of why the verdict is unknown. */
  readonly summary: string;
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

/**
 * Returns the worst verdict: invalid, then unknown, then valid. An empty list is unknown, since nothing was checked.
 */
export function composeVerdicts(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes('invalid')) return 'invalid';
  if (verdicts.includes('unknown') || verdicts.length === 0) return 'unknown';
  return 'valid';
}
