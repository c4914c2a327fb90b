/** Explains the findings `stuck`, `writes stuck` and `node never serves again`: cites the last successful operation, the next failure and the faults. */
import { detailsOf } from '../../../../checkers/details.ts';
import { getOwnProperty } from '../../../../history/json.ts';
import { displayValue } from '../value.ts';
import { outcomeSentence, type ViolationExplainer } from './topic.ts';
import { kindWithoutFunction } from '../../../../checkers/run/crashes/crashing-function.ts';

export const stallExplainer: ViolationExplainer = (check, operations) => {
  const { stuck, write } = detailsOf([check], 'recovery') ?? {};
  const pattern = kindWithoutFunction(check.anomalies?.[0]?.kind ?? 'stuck');
  const stuckFunction = pattern === 'writes stuck' ? getOwnProperty(write, 'f') : undefined;
  const lastSuccess = operations.find(({ outcome }) => outcome === 'ok');
  const nextFailure = operations.find(({ outcome }) => outcome !== 'ok');
  if (stuck == null || lastSuccess === undefined) return undefined;
  const { f, key } = lastSuccess;
  const subject =
    stuckFunction !== undefined || key === undefined ? f : `operation on key ${displayValue(key)}`;
  return {
    pattern,
    sentences: [
      `${outcomeSentence(lastSuccess)} The workload had no later successful ${subject}.`,
      ...(nextFailure === undefined ? [] : [outcomeSentence(nextFailure)]),
    ],
    citedOperations: [lastSuccess, ...(nextFailure === undefined ? [] : [nextFailure])],
    // Any fault before the first failure may be the cause, and any later one may have kept the system from recovering.
    span: { from: 0, until: Infinity, nodes: [], onset: lastSuccess.op },
  };
};

export const unservingExplainer: ViolationExplainer = (check, operations) => {
  const report = detailsOf([check], 'recovery')?.unserving;
  const broken = report?.nodes.find(({ mustServe }) => mustServe);
  const lastSuccess = operations.find(({ outcome }) => outcome === 'ok');
  if (broken === undefined || lastSuccess === undefined) return undefined;
  return {
    pattern: check.anomalies![0]!.kind,
    sentences: [
      `${outcomeSentence(lastSuccess)} No later operation succeeded on ${broken.node}, although other nodes answered the final reads.`,
      ...operations.filter(({ outcome }) => outcome !== 'ok').map(outcomeSentence),
    ],
    citedOperations: operations,
    span: {
      from: lastSuccess.op,
      until: Infinity,
      nodes: [broken.node],
      onset: lastSuccess.op,
    },
  };
};
