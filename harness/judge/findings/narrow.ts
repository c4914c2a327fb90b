/** Separates the evidence of one finding from that of a check's other findings. */
import { violationDetailsOf } from '../../../checkers/details.ts';
import { resultSummary } from '../../../checkers/linearizable/details.ts';
import { kindOfLag } from '../../../checkers/run/catch-up.ts';
import { detailsOfLogLine } from '../../../checkers/run/crashes/log-pattern.ts';
import { detailsOfCrash } from '../../../checkers/run/crashes/nodes.ts';
import type { CheckResult } from '../../../checkers/types.ts';

type Check = Pick<CheckResult, 'checker' | 'verdict' | 'summary' | 'anomalies'> & {
  readonly details: unknown;
};

/** Returns the check as if `kind` were its only finding, or undefined if its details mix that finding with others. */
export function narrowToKind<T extends Check>(check: T, kind: string | undefined): T | undefined {
  const { anomalies = [] } = check;
  if (anomalies.length <= 1) return check;
  const anomaly = anomalies.find((one) => one.kind === kind);
  if (anomaly === undefined) return undefined;
  const narrowed = { ...check, summary: anomaly.summary, anomalies: [anomaly] };
  const rules = violationDetailsOf([check], 'invariants');
  if (rules !== undefined)
    return {
      ...narrowed,
      details: { ...rules, invariants: rules.invariants.filter(({ name }) => name === kind) },
    };
  const recovery = violationDetailsOf([check], 'recovery');
  const lagging = recovery?.catchUp?.lagging.filter((one) => kindOfLag(one) === kind) ?? [];
  if (lagging.length > 0)
    return { ...narrowed, details: { ...recovery, catchUp: { ...recovery?.catchUp, lagging } } };
  const nodes = violationDetailsOf([check], 'nodes');
  if (nodes !== undefined) return { ...narrowed, details: detailsOfCrash(nodes, anomaly) };
  const logs = violationDetailsOf([check], 'log-pattern');
  if (logs !== undefined) return { ...narrowed, details: detailsOfLogLine(logs, anomaly) };
  const orders = violationDetailsOf([check], 'linearizable');
  if (orders === undefined) return undefined;
  // A later read of an impossible value has no counterexample, so it keeps no key.
  const keys = [...orders.keys, ...(orders.rechecked ?? [])].filter(
    (key, place) =>
      key.verdict === 'invalid' &&
      (anomaly === anomalies[0]
        ? place === 0
        : resultSummary({ ...orders, keys: [key] }) === anomaly.summary),
  );
  return { ...narrowed, details: { ...orders, keys } };
}
