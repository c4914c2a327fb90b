/**
 * Names the kinds of violation in a history that is not linearizable. The checker finds the first violation of each key,
 * and its explanation gives it a name. Later reads of such a key are searched for values that no order can explain.
 * If the first violation is such a read, the key is checked again without those reads. Omitting reads cannot create a violation.
 */
import { detailsOf, violationDetailsOf } from '../../../checkers/details.ts';
import { firstOfEachKind, type Anomaly } from '../../../checkers/anomalies.ts';
import {
  LinearizabilityChecker,
  type KeyDetails,
  type LinearizableDetails,
} from '../../../checkers/linearizable/linearizable.ts';
import { resultSummary } from '../../../checkers/linearizable/details.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import type { JudgeOptions } from '../judge.ts';
import { Explainer, objectKeyOf } from './linearizable.ts';
import { findImpossibleReads, READ_FUNCTIONS } from './impossible-reads.ts';

/** Passes every op of the history to `onOp`, in order. */
export type HistoryReader = (onOp: (op: Op) => void) => unknown;

type CheckWithDetails = Pick<CheckResult, 'checker' | 'verdict' | 'anomalies'> & {
  readonly details: unknown;
};

type RecheckOptions = Pick<JudgeOptions, 'workload' | 'timeout'>;

/** Adds `anomalies` to an invalid `linearizable` check. Reads the history only if there is one. */
export async function withLinearizableAnomalies<T extends CheckWithDetails>(
  checks: readonly T[],
  read: HistoryReader,
  options: RecheckOptions,
): Promise<T[]> {
  const details = violationDetailsOf(checks, 'linearizable');
  // The keys of a history that was checked in segments do not fit in memory.
  if (details === undefined || details.segmented) return [...checks];
  const keys = details.keys.filter(({ verdict }) => verdict === 'invalid');
  const objects = new Map(keys.map((key) => [objectKeyOf(key, details), [] as Op[]]));
  const context: Op[] = [];
  await read((op) => {
    if (isClientOp(op)) (objects.get(undefined) ?? objects.get(op.key ?? ''))?.push(op);
    else if (op.f !== 'node.status') context.push(op);
  });
  const opsOf = (key: KeyDetails): Op[] => objects.get(objectKeyOf(key, details))!;
  const anomalyOf = (key: KeyDetails): Anomaly => firstAnomaly(details, key, [...context, ...opsOf(key)]);
  const impossible = new Map([...objects.values()].map((ops) => [ops, findImpossibleReads(details, ops)]));
  const remainingOps = keys.flatMap((key) => {
    const { indexes } = impossible.get(opsOf(key))!;
    return indexes.has(key.counterexample?.blocked ?? -1)
      ? opsOf(key).filter(({ index }) => !indexes.has(index))
      : [];
  });
  const rechecked = await checkKeys(remainingOps, options);
  const all = [
    ...keys.map(anomalyOf),
    ...[...impossible.values()].flatMap((reads) => reads.anomalies),
    ...rechecked.filter(failsAtRead).map(anomalyOf),
  ];
  // A former name must not excuse a violation that never had it.
  const anomalies = firstOfEachKind(all).map(({ formerKind, ...anomaly }) =>
    formerKind !== undefined && all.every((one) => one.kind !== anomaly.kind || one.formerKind === formerKind)
      ? { ...anomaly, formerKind }
      : anomaly,
  );
  const added = { anomalies, ...(rechecked.length > 0 && { details: { ...details, rechecked } }) };
  return checks.map((one) => (one.checker === 'linearizable' ? { ...one, ...added } : one));
}

async function checkKeys(
  ops: Op[],
  { workload: { model }, timeout }: RecheckOptions,
): Promise<readonly KeyDetails[]> {
  if (ops.length === 0 || model === undefined) return [];
  const checker = new LinearizabilityChecker(model, { timeout });
  for (const op of ops.sort((a, b) => a.index - b.index)) checker.push(op);
  return detailsOf([await checker.finish()], 'linearizable')?.keys ?? [];
}

/** A compare-and-set may only have met the impossible value, which would be the same bug again. */
function failsAtRead({ counterexample }: KeyDetails): boolean {
  return (
    counterexample?.operations.some(
      ({ invoke, f }) => invoke === counterexample.blocked && READ_FUNCTIONS.includes(f),
    ) === true
  );
}

function firstAnomaly(linearizableDetails: LinearizableDetails, key: KeyDetails, ops: Op[]): Anomaly {
  const details = { ...linearizableDetails, keys: [key] };
  const explainer = Explainer.forFirstKey(details);
  for (const op of ops.sort((a, b) => a.index - b.index)) explainer?.push(op);
  const kind = explainer?.finish().pattern ?? 'no order explains it';
  const formerKind = explainer?.formerPattern;
  return { kind, summary: resultSummary(details), ...(formerKind !== undefined && { formerKind }) };
}
