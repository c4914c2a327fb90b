/** Decides whether the requested isolation level holds, including the levels that are checked only on request. */
import { anomaliesOf, type LevelAnomaly } from './anomalies.ts';
import { checkAtomicView } from './lists/atomic-view.ts';
import { anomalyOf } from './explain.ts';
import type { Level, RequestedLevel } from './levels.ts';
import type { LevelCheckResult } from './limits.ts';
import { ProofLabels, type ProofEvidence } from './proofs/labels.ts';

export interface RequestedLevelResult {
  readonly outcome: 'holds' | 'broken' | 'undecided';
  readonly broken: readonly LevelAnomaly[];
  readonly others: readonly LevelAnomaly[];
}

/**
 * Without predicates, repeatable read is serializability. With them, every anti-dependency is a phantom, which repeatable
 * read allows; it still forbids that a row vanishes after it was selected.
 */
function effectiveLevel(level: RequestedLevel, hasPredicates: boolean): Level | 'monotonic-atomic-view' {
  if (level !== 'repeatable-read') return level;
  return hasPredicates ? 'monotonic-atomic-view' : 'serializable';
}

/** Returns the isolation level that must be checked first in order to decide the requested `level`. */
export function levelToJudge(level: RequestedLevel, hasPredicates: boolean): Level {
  const meaning = effectiveLevel(level, hasPredicates);
  return meaning === 'monotonic-atomic-view' ? 'read-committed' : meaning;
}

export function decideRequestedLevel(
  evidence: ProofEvidence,
  levelCheckResult: LevelCheckResult,
  level: RequestedLevel,
  hasRepeats: boolean,
): RequestedLevelResult {
  const { violatedLevels, undecidedLevels } = levelCheckResult.judgement;
  const outcomeOf = (one: Level): RequestedLevelResult['outcome'] =>
    violatedLevels.has(one) ? 'broken' : undecidedLevels.has(one) ? 'undecided' : 'holds';
  const hasPredicates = evidence.predicates !== undefined;
  const judgedLevel = levelToJudge(level, hasPredicates);
  const decision = {
    outcome: outcomeOf(judgedLevel),
    ...anomaliesOf(evidence, levelCheckResult, judgedLevel),
  };
  if (effectiveLevel(level, hasPredicates) !== 'monotonic-atomic-view') {
    const relabeled = (anomaly: LevelAnomaly): LevelAnomaly =>
      anomaly.level === judgedLevel ? { ...anomaly, level } : anomaly;
    return { ...decision, broken: decision.broken.map(relabeled), others: decision.others.map(relabeled) };
  }
  if (outcomeOf('read-atomic') === 'holds' || decision.outcome !== 'holds') return decision;
  const proof =
    hasRepeats && !evidence.recording.isRegisterHistory
      ? 'undecided'
      : checkAtomicView(new ProofLabels(evidence));
  if (typeof proof === 'string') return { ...decision, outcome: proof };
  const anomaly = { level, ...anomalyOf(evidence, proof) };
  return { outcome: 'broken', broken: [anomaly], others: [] };
}
