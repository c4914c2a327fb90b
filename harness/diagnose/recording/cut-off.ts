/**
 * Decides how long a variation of a failing run may go on. A run that fails stops at its violation, but one that passes
 * would continue to the end of its load, and then wait up to a minute for the nodes to recover.
 */
import { traitsOfCheck } from '../../../checkers/catalogue.ts';
import type { ToolOptions } from '../../../tracer/index.ts';
import type { CutOff } from '../../run/plan/executor.ts';
import { failureTimeOf, type CheckedHistory, type SoughtFinding } from './proof.ts';

/** A variation may fail later by this share of the time and this many ms, which allow for another election. */
const SLACK = { share: 0.25, ms: 3000 } as const;

const withSlack = (ns: number): number => Math.ceil((ns / 1e6) * (1 + SLACK.share) + SLACK.ms);

/** Returns undefined if the check needs the whole run. */
export function cutOffAfter(run: CheckedHistory, finding: SoughtFinding): CutOff | undefined {
  if (!traitsOfCheck(finding.checker).judgesPrefixes) return undefined;
  const failure = failureTimeOf(run, finding);
  const loadEnd = run.history.find(({ f }) => f === 'final-reads')?.time ?? failure;
  return { at: withSlack(failure), afterLoad: withSlack(Math.max(0, failure - loadEnd)) };
}

/** A hold that has begun ends within this many ms, and is then listed with its length. */
const TIMELINE_MARGIN_MS = 110;

/** Returns the time after which a replay has nothing more to list, in ms. */
export function endOfTimeline({ timeline }: ToolOptions): number | undefined {
  const { until = Infinity } = timeline ?? {};
  // A partition can decide the fate of a write much later.
  return until === Infinity || timeline?.hasWrites === true
    ? undefined
    : Math.ceil(until) + TIMELINE_MARGIN_MS;
}
