/** Chooses which proofs a verdict shows, and in which order. */
import { type Anomaly, anomalyOf, titleOf } from './explain.ts';
import { type Proof, WEAKEST_LEVEL_BY_ANOMALY } from './judge.ts';
import { implies, type Level, type RequestedLevel, weakestLevels } from './levels.ts';
import type { ReadAnomaly } from './read-anomaly.ts';
import { ProofLabels, type ProofEvidence } from './proofs/labels.ts';
import { describeInternalAnomaly } from './proofs/own.ts';
import { countCyclesByKind } from './census.ts';
import type { LevelCheckResult } from './limits.ts';

/** An anomaly with the weakest level that it violates. */
export type LevelAnomaly = Anomaly & { readonly level: RequestedLevel };

/**
 * Anomalies in which the reads of a key disagree on its contents. They suppress the anomalies that are derived from the
 * key's append order, which would be spurious.
 */
const ORDER_ANOMALIES: readonly ReadAnomaly['name'][] = [
  'duplicate element',
  'incompatible order',
  'aborted read',
];
const ORDER_DEPENDENT_ANOMALIES: readonly ReadAnomaly['name'][] = [
  'future read',
  'intermediate read',
  'lost update',
];

export function anomaliesOf(
  evidence: ProofEvidence,
  { judgement: { violatedLevels, misreads = [] }, dependencies }: LevelCheckResult,
  requestedLevel: Level,
): { readonly broken: readonly LevelAnomaly[]; readonly others: readonly LevelAnomaly[] } {
  const violates = (level: Level): boolean => implies(requestedLevel, level);
  const kindOf = (misread: ReadAnomaly): string =>
    misread.name === 'internal'
      ? describeInternalAnomaly(new ProofLabels(evidence), misread).title!
      : misread.name;
  const kinds = new Map<string, ReadAnomaly[]>();
  const disordered = new Set(
    misreads.filter(({ name }) => ORDER_ANOMALIES.includes(name)).map(({ key }) => key),
  );
  for (const misread of misreads) {
    if (ORDER_DEPENDENT_ANOMALIES.includes(misread.name) && disordered.has(misread.key)) continue;
    const kind = kindOf(misread);
    if (!kinds.get(kind)?.push(misread)) kinds.set(kind, [misread]);
  }
  const described = (level: Level): LevelAnomaly => {
    const proof = violatedLevels.get(level)!;
    const similarMisreads = proof.kind === 'misread' ? kinds.get(kindOf(proof.misread)) : undefined;
    return { level, ...anomalyOf(evidence, similarMisreads ? firstReadProof(similarMisreads) : proof) };
  };
  const levels = weakestLevels([...violatedLevels.keys()]);
  const first = levels.toSorted((a, b) => Number(violates(b)) - Number(violates(a))).map(described);

  // The weakest level that each further proof violates.
  const furtherLevels = [...violatedLevels.keys()].filter(
    (level) =>
      violates(level) &&
      !levels.includes(level) &&
      ![...violatedLevels].some(
        ([other, proof]) => other !== level && proof === violatedLevels.get(level) && implies(level, other),
      ),
  );
  const isCounted = dependencies !== undefined && violatedLevels.has(requestedLevel) && disordered.size === 0;
  const cycles = (isCounted ? countCyclesByKind(evidence.recording, dependencies) : [])
    .filter(({ level }) => violates(level))
    .map(({ level, proof }) => ({ level, ...anomalyOf(evidence, proof) }));
  const counted = (anomaly: LevelAnomaly): LevelAnomaly => {
    const { more = 0 } = cycles.find((cycle) => titleOf(cycle) === titleOf(anomaly)) ?? {};
    return more > (anomaly.more ?? 0) ? { ...anomaly, more } : anomaly;
  };
  const candidates = [
    ...[...kinds.values()]
      .filter(([misread]) => violates(WEAKEST_LEVEL_BY_ANOMALY[misread!.name]))
      .map((similarMisreads) => ({
        level: WEAKEST_LEVEL_BY_ANOMALY[similarMisreads[0]!.name],
        ...anomalyOf(evidence, firstReadProof(similarMisreads)),
      })),
    ...furtherLevels.map(described),
    ...cycles,
  ];
  const shownTitles = new Set(first.map(titleOf));
  // A fractured read is also a cycle. Do not report the same transactions twice under different anomaly names.
  const isRepeated = (anomaly: Anomaly): boolean =>
    anomaly.circle !== undefined &&
    first.some((other) => transactionSetKey(other) === transactionSetKey(anomaly));
  const others = candidates.filter(
    (anomaly) =>
      !isRepeated(anomaly) && !shownTitles.has(titleOf(anomaly)) && shownTitles.add(titleOf(anomaly)),
  );
  return { broken: first.map(counted), others: others.map(counted) };
}

function transactionSetKey({ transactions }: Anomaly): string {
  return transactions
    .map(({ begin }) => begin)
    .sort((a, b) => a - b)
    .join();
}

/**
 * Returns a proof for the first anomalous read, with a count of the others. A transaction that repeats a wrong read
 * counts once.
 */
function firstReadProof(misreads: readonly ReadAnomaly[]): Proof {
  const distinct = new Set(
    misreads.map(({ reader, key, element }) => `${key} ${reader < 0 ? `e${element}` : reader}`),
  );
  return { kind: 'misread', misread: misreads[0]!, more: distinct.size - 1 };
}
