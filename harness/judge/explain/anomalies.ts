/**
 * Names the kinds of violation in a history that is not linearizable. The checker finds the first violation of each key,
 * and its explanation gives it a name. Later reads of such a key are searched for values that no order can explain.
 */
import { violationDetailsOf } from '../../../checkers/details.ts';
import { firstOfEachKind, type Anomaly } from '../../../checkers/anomalies.ts';
import type { KeyDetails, LinearizableDetails } from '../../../checkers/linearizable/linearizable.ts';
import { resultSummary } from '../../../checkers/linearizable/details.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { Explainer, objectKeyOf } from './index.ts';
import { findImpossibleReads } from './impossible-reads.ts';

/** Passes every op of the history to `onOp`, in order. */
export type HistoryReader = (onOp: (op: Op) => void) => unknown;

type CheckWithDetails = Pick<CheckResult, 'checker' | 'verdict' | 'anomalies'> & {
  readonly details: unknown;
};

/** Adds `anomalies` to an invalid `linearizable` check. Reads the history only if there is one. */
export async function withLinearizableAnomalies<T extends CheckWithDetails>(
  checks: readonly T[],
  read: HistoryReader,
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
  const anomalies = firstOfEachKind([
    ...keys.map((key) =>
      firstAnomaly(details, key, [...context, ...objects.get(objectKeyOf(key, details))!]),
    ),
    ...[...objects.values()].flatMap((ops) => findImpossibleReads(details, ops)),
  ]);
  return checks.map((one) => (one.checker === 'linearizable' ? { ...one, anomalies } : one));
}

function firstAnomaly(linearizableDetails: LinearizableDetails, key: KeyDetails, ops: Op[]): Anomaly {
  const details = { ...linearizableDetails, keys: [key] };
  const explainer = Explainer.forFirstKey(details);
  for (const op of ops.sort((a, b) => a.index - b.index)) explainer?.push(op);
  return { kind: explainer?.finish().pattern ?? 'no order explains it', summary: resultSummary(details) };
}
