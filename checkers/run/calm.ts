/** Judges the `calm` entry, with which the runner records a lack of progress while no fault was active. */
import { firstOfEachKind, invalidResultFields } from '../anomalies.ts';
import { SUSPECT } from '../conclusion.ts';
import {
  describeLag,
  judgeCatchUp,
  type CatchUpReport,
  type LackOfProgress,
  type LaggingNode,
} from './catch-up.ts';

export type CalmReport = {
  /** How long the nodes stood still, or in what time the leaders followed each other, in ms. */
  readonly within: number;
  readonly lagging: readonly LaggingNode[];
  /** The last leaders of the series. */
  readonly leaders: readonly { readonly node: string; readonly term: string }[];
  /** Set where a slow machine may be the cause. */
  readonly isRealTime?: boolean;
};

/** Returns what the report changes in the result of a run that has otherwise recovered. */
export function judgeCalmPeriod({ within, lagging, leaders, isRealTime }: CalmReport): LackOfProgress {
  const kind = lagging.length > 0 ? 'node behind while idle' : 'leaders deposed repeatedly';
  const evidence = [
    ...lagging.map(describeLag),
    ...leaders.map(({ node, term }) => `${node} led term ${term}`),
  ];
  const summary = `${kind}, in ${within / 1000} s without faults: ${evidence.join('; ')}; raise \`settle\` if that ends later, or set \`calm: ${lagging.length > 0 ? 'loaded' : 'none'}\` if it is by design`;
  return isRealTime === true
    ? { ...SUSPECT, summary }
    : { verdict: 'invalid', summary, anomalies: [{ kind, summary }] };
}

/** Judges all reports of a run. A node that is left behind for good was also behind while idle, which is then no second finding. */
export function judgeProgress(
  periods: readonly CalmReport[],
  catchUp: CatchUpReport | undefined,
): LackOfProgress | undefined {
  const isLeftBehind = ({ node }: LaggingNode): boolean =>
    catchUp?.lagging.some((one) => one.node === node && one.state === 'stalled') === true;
  const results = periods
    .filter(({ leaders, lagging }) => leaders.length > 0 || !lagging.every(isLeftBehind))
    .map(judgeCalmPeriod);
  const end = catchUp && judgeCatchUp(catchUp);
  const anomalies = firstOfEachKind([end, ...results].flatMap((result) => result?.anomalies ?? []));
  return anomalies.length > 1 ? invalidResultFields(anomalies, '; ') : (end ?? results[0]);
}
