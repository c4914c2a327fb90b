/** Summary of shrinking, saved as `shrink.json` in the run folder. */
import type { HeldThread } from '../../../tracer/index.ts';
import { matchesAnySignature, signatureOf } from '../../judge/findings/finding.ts';
import type { RealTimeConfirmation } from './confirm.ts';
import { measurePlanSize, type PlanSize } from './failing.ts';
import type { ShrinkStep } from './search.ts';
import type { ShrinkResult } from './shrink.ts';
import { violationText } from '../recording/same-failure.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';

export interface ShrinkReport {
  readonly format: 1;
  /** The preserved violation, as the checker names it. */
  readonly violation: string;
  /** The signature of the shrunk plan's finding. */
  readonly signature?: string;
  /** The signature of the original finding, if it differs. */
  readonly changedFrom?: string;
  /** Present if the two findings count as the same failure. */
  readonly sameFailure?: true;
  /** Present if the sizes count the requests of a list. */
  readonly noun?: 'request';
  readonly from: PlanSize;
  readonly to: PlanSize;
  /** True if no pass could remove more, false if the search was stopped early. */
  readonly minimal: boolean;
  /** Present if shrinking stopped because the plan was short enough to read. */
  readonly short?: true;
  /** Present if the plan failed only from a copy of the prepared cluster. */
  readonly needsCopy?: true;
  /** Number of runs. */
  readonly tried: number;
  /** The time that shrinking took, in ms. */
  readonly elapsed: number;
  /** The passes that made progress, in order. */
  readonly steps: readonly ShrinkStep[];
  /** The threads that are held in the shrunk run. */
  readonly held?: readonly HeldThread[];
  /** For a program, how often the shrunk plan failed in real time. */
  readonly confirmation?: RealTimeConfirmation;
}

export function buildShrinkReport({
  violation,
  targetSignature,
  isSameFailure,
  start,
  isMinimal,
  isShortEnough,
  needsCopy,
  attemptCount,
  elapsedMs,
  steps,
  smallestRun,
}: ShrinkResult): ShrinkReport {
  return {
    format: 1,
    violation: violationText(violation),
    signature: signatureOf(violation),
    ...(!matchesAnySignature(violation, new Set([targetSignature])) && {
      changedFrom: targetSignature,
      ...(isSameFailure && { sameFailure: true }),
    }),
    ...(experimentOf(start.plan).noun === 'request' && { noun: 'request' }),
    from: measurePlanSize(start),
    to: measurePlanSize(smallestRun),
    minimal: isMinimal,
    ...(isShortEnough && { short: true }),
    ...(needsCopy && { needsCopy }),
    tried: attemptCount,
    elapsed: Math.round(elapsedMs),
    steps,
    ...(smallestRun.run.held && { held: smallestRun.run.held }),
  };
}
