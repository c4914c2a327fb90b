/** Finds the operations that a violation refers to, whichever check found it. */
import { violationDetailsOf } from '../../../checkers/details.ts';
import { indicesInText } from '../../../checkers/named-operations.ts';
import type { CounterexampleDetails, KeyDetails } from '../../../checkers/linearizable/details.ts';
import { operationsOfProof } from '../../../checkers/proofs.ts';
import { isGuarantee } from '../../../checkers/sessions/guarantees.ts';
import type { SessionDetails } from '../../../checkers/sessions/sessions.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { isObject } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import type { RunVerdict } from '../../store/verdict.ts';

export interface Evidence {
  /** Indexes of invocations or completions. The first is the failing operation, if there is one. */
  readonly indexes: readonly number[];
  /** Lost, duplicated or unexpected elements as JSON text, for a result without a stored proof. */
  readonly values: readonly string[];
}

const MAX_INDEXES = 24;
const MAX_VALUES = 5;
/** The fields of check details that list faulty elements. */
const VALUE_FIELDS = ['lost', 'unexpected', 'duplicated', 'refused'];

/** Returns the invalid checks. The first is the one that is explained, and that views show first. */
export function failedChecksOf<
  Check extends Pick<CheckResult, 'checker' | 'verdict'> & { readonly details: unknown },
>(checks: readonly Check[]): readonly Check[] {
  const rank = (check: Check): number => {
    if (violationDetailsOf([check], 'linearizable')?.keys?.[0]?.counterexample != null) return 0;
    if (violationDetailsOf([check], 'everywhere')?.lost?.count) return 1;
    return check.checker === 'durability' ? 2 : 3;
  };
  return checks.filter(({ verdict }) => verdict === 'invalid').sort((a, b) => rank(a) - rank(b));
}

/** `checksToShow` removes the details of the checks that are not shown, so those count only if no check has details. */
export function provenChecksOf(checks: RunVerdict['checks']): RunVerdict['checks'] {
  const failed = failedChecksOf(checks);
  const proven = failed.filter(({ details }) => details !== null);
  return proven.length > 0 ? proven : [...failed];
}

/** With an `explanation`, the evidence also has the operations that it cites beside the proof. */
export function evidenceOf(
  checks: RunVerdict['checks'],
  explanation: { readonly sentences: readonly string[] } | null | undefined,
): Evidence {
  const proofs = provenChecksOf(checks).map((check) => ({ ...operationsOfProof(check), check }));
  const cited = (explanation?.sentences ?? []).flatMap(indicesInText);
  const indexes = proofs.flatMap(({ involved, related, isFromWording }, at) => [
    ...involved,
    ...related.filter((index) => cited.includes(index)),
    ...(isFromWording && at === 0 ? cited : []),
  ]);
  const values = proofs.flatMap(({ check, isFromWording }) =>
    isFromWording ? collectEvidenceValues((check.details ?? null) as Json) : [],
  );
  return { indexes: nearestToFirst([...new Set(indexes)]), values: values.slice(0, MAX_VALUES) };
}

/** Of a long proof, the operations near the failing one say most. */
function nearestToFirst(indexes: readonly number[]): readonly number[] {
  const distance = (index: number): number => Math.abs(index - indexes[0]!);
  const kept = new Set(indexes.toSorted((a, b) => distance(a) - distance(b)).slice(0, MAX_INDEXES));
  return indexes.filter((index) => kept.has(index));
}

/** Returns the keys that are not linearizable, in the order in which they failed. */
export function invalidKeys(checks: RunVerdict['checks']): readonly KeyDetails[] {
  const keys = violationDetailsOf(checks, 'linearizable')?.keys ?? [];
  return keys.filter(({ verdict }) => verdict === 'invalid');
}

/** Returns the details of the first guarantee of sessions that is broken. */
export function sessionViolationOf(
  checks: Parameters<typeof violationDetailsOf>[0],
): SessionDetails | undefined {
  return checks.flatMap((check) =>
    isGuarantee(check.checker) ? (violationDetailsOf([check], check.checker) ?? []) : [],
  )[0];
}

/** Returns the counterexamples of linearizability, and then the proofs that a guarantee of sessions is broken. */
export function provingOperations(
  checks: RunVerdict['checks'],
): readonly Pick<CounterexampleDetails, 'operations' | 'blocked'>[] {
  return [
    ...invalidKeys(checks).flatMap(({ counterexample }) => counterexample ?? []),
    ...(sessionViolationOf(checks)?.proofs ?? []),
  ];
}

export function collectEvidenceValues(details: Json): string[] {
  if (!isObject(details)) return [];
  return VALUE_FIELDS.flatMap((name) => {
    const list = details[name];
    const first: readonly Json[] = isObject(list) && Array.isArray(list['first']) ? list['first'] : [];
    return first.map((item) => JSON.stringify(isObject(item) && 'element' in item ? item['element'] : item));
  });
}
