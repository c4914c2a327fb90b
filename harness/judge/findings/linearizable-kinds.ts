/**
 * Names the kinds of violation in a history that is not linearizable. The checker finds the first violation of each key,
 * and its reason gives it a name. Later reads of such a key are searched for values that no order can explain.
 * If the first violation is such a read, the key is checked again without those reads. In a run that goes on past violations, so
 * does the check (`later-violations.ts`), because a known violation must not hide a new one.
 */
import { violationDetailsOf } from '../../../checkers/details.ts';
import { firstOfEachKind, type Anomaly } from '../../../checkers/anomalies.ts';
import { withCaveats, type OwnCaveat } from '../../../checkers/caveats.ts';
import {
  objectKeyOf,
  resultSummary,
  type KeyDetails,
  type LinearizableDetails,
} from '../../../checkers/linearizable/details.ts';
import { violationsOf } from '../../../checkers/linearizable/later-violations.ts';
import { GENERAL_PATTERN } from '../../../checkers/linearizable/reasons/reason.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import type { JudgeOptions } from '../judge.ts';
import { findImpossibleReads, READ_FUNCTIONS } from './impossible-reads.ts';
import { formerPatternOf } from '../../migrations/known/check-kinds.ts';

const UNJUDGED: OwnCaveat = {
  stance: 'doubt',
  cause: 'not-judged',
  part: 'later operations',
  reason: 'some operations after a violation were not judged, and may hide another',
  remedy: 'shorten the run, or raise `checkTimeout`',
};

/** Passes every op of the history to `onOp`, in order. */
export type HistoryReader = (onOp: (op: Op) => void) => unknown;

type CheckWithDetails = Pick<CheckResult, 'checker' | 'verdict' | 'anomalies'> & {
  readonly details: unknown;
};

type RecheckOptions = Pick<JudgeOptions, 'workload' | 'timeout' | 'goesOn'>;

/** Adds `anomalies` to an invalid `linearizable` check. Reads the history only if there is one. */
export async function withLinearizableAnomalies<T extends CheckWithDetails>(
  checks: readonly T[],
  read: HistoryReader,
  options: RecheckOptions,
): Promise<T[]> {
  const details = violationDetailsOf(checks, 'linearizable');
  if (details === undefined) return [...checks];
  const withFields = (fields: object, isComplete: boolean): T[] =>
    checks.map((one) =>
      one.checker === 'linearizable' ? withCaveats({ ...one, ...fields }, isComplete ? [] : [UNJUDGED]) : one,
    );
  // The keys of a history that was checked in segments do not fit in memory.
  if (details.segmented) return withFields({}, options.goesOn !== true);

  const keys = details.keys.filter(({ verdict }) => verdict === 'invalid');
  const objects = new Map(keys.map((key) => [objectKeyOf(key, details), [] as Op[]]));
  const events: Op[] = [];
  await read((op) => {
    if (!isClientOp(op)) return void (op.f !== 'node.status' && events.push(op));
    (objects.get(undefined) ?? objects.get(op.key ?? ''))?.push(op);
  });
  const opsOf = (key: KeyDetails): readonly Op[] => objects.get(objectKeyOf(key, details))!;
  const impossible = new Map(keys.map(opsOf).map((ops) => [ops, findImpossibleReads(details, ops)]));
  const { model } = options.workload;
  const deadline = performance.now() + options.timeout;
  const all = [
    ...keys.map((key) => anomalyOf(details, key)),
    ...[...impossible.values()].flatMap((reads) => reads.anomalies),
  ];
  const rechecked: KeyDetails[] = [];
  let isComplete = true;

  for (const key of model === undefined ? [] : keys) {
    const { indexes } = impossible.get(opsOf(key))!;
    if (options.goesOn !== true && !indexes.has(key.counterexample?.blocked ?? -1)) continue;

    const violated = { details, ops: opsOf(key), skipped: indexes, events };
    for await (const { found, withReason, prove } of violationsOf(violated, model!, deadline)) {
      isComplete &&= found.counterexample !== undefined;
      // A compare-and-set may only have met the impossible value, which would be the same bug again.
      if (found.counterexample !== undefined && (indexes.size === 0 || failsAtRead(found))) {
        // Stale reads can be many, and the nearby operations are enough to recognize one.
        const isUsual = hasStaleRead(all) && isStaleness(anomalyOf(details, withReason('near')), found);
        const anomaly = isUsual ? undefined : anomalyOf(details, withReason('whole'));
        if (anomaly !== undefined && !(hasStaleRead(all) && isStaleness(anomaly, found))) {
          const proof = all.some(({ kind }) => kind === anomaly.kind) ? undefined : await prove();
          if (proof) rechecked.push(proof);
          all.push(proof ? anomalyOf(details, proof) : anomaly);
        }
      }
      if (options.goesOn !== true) break;
    }
  }

  // An alias must not excuse a violation that never had it.
  const anomalies = firstOfEachKind(all).map(({ alias, ...anomaly }) =>
    alias !== undefined && all.every((one) => one.kind !== anomaly.kind || one.alias === alias)
      ? { ...anomaly, alias }
      : anomaly,
  );
  const added = { anomalies, ...(rechecked.length > 0 && { details: { ...details, rechecked } }) };
  return withFields(added, isComplete);
}

/** The violations that stale reads alone can cause: one that fits some order contradicts a later operation. */
const STALENESS_KINDS = [
  'stale read',
  'order flip',
  'disagreement',
  'two values at once',
  'removed element',
  'wrong mismatch',
  GENERAL_PATTERN,
];

/** Returns whether stale reads may be the whole cause. */
function isStaleness({ kind }: Anomaly, { counterexample }: KeyDetails): boolean {
  return (
    STALENESS_KINDS.includes(kind) &&
    counterexample!.operations.some(({ f, needed }) => needed && READ_FUNCTIONS.includes(f))
  );
}

const hasStaleRead = (anomalies: readonly Anomaly[]): boolean =>
  anomalies.some(({ kind }) => kind === 'stale read');

function failsAtRead({ counterexample }: KeyDetails): boolean {
  return (
    counterexample?.operations.some(
      ({ invoke, f }) => invoke === counterexample.blocked && READ_FUNCTIONS.includes(f),
    ) === true
  );
}

function anomalyOf(details: LinearizableDetails, key: KeyDetails): Anomaly {
  const { pattern: kind = GENERAL_PATTERN, name } = key.counterexample?.reason ?? {};
  const alias = formerPatternOf(name);
  return { kind, summary: resultSummary({ ...details, keys: [key] }), ...(alias !== undefined && { alias }) };
}
