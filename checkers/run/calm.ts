/** Judges the `calm` entry, with which the runner records a lack of progress while no fault was active. */
import type { CheckResult } from '../types.ts';
import { describeLag, type LaggingNode } from './catch-up.ts';

export type CalmReport = {
  /** How long the nodes stood still, or in what time the leaders followed each other, in ms. */
  readonly within: number;
  readonly lagging: readonly LaggingNode[];
  readonly leaders: readonly { readonly node: string; readonly term: string }[];
  /** Set where a slow machine may be the cause. */
  readonly isRealTime?: boolean;
};

/** Returns what the report changes in the result of a run that has otherwise recovered. */
export function judgeCalmPeriod({
  within,
  lagging,
  leaders,
  isRealTime,
}: CalmReport): Pick<CheckResult, 'verdict' | 'summary' | 'anomalies'> {
  const kind = lagging.length > 0 ? 'node behind while idle' : 'leaders deposed repeatedly';
  const evidence = [
    ...lagging.map(describeLag),
    ...leaders.map(({ node, term }) => `${node} led term ${term}`),
  ];
  const summary = `${kind}, in ${within / 1000} s without faults: ${evidence.join('; ')}; if that is by design, set \`calm: none\``;
  return isRealTime === true
    ? { verdict: 'unknown', summary }
    : { verdict: 'invalid', summary, anomalies: [{ kind, summary }] };
}
