/** Finds the operations that a violation refers to, whichever check found it. */
import { getOwnProperty, listAt, isObject } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { violationDetailsOf } from '../../../checkers/details.ts';
import type { CounterexampleDetails, KeyDetails } from '../../../checkers/linearizable/linearizable.ts';
import { extractTransactionProofs } from './proofs.ts';
import { isGuarantee } from '../../../checkers/sessions/guarantees.ts';
import type { SessionDetails } from '../../../checkers/sessions/sessions.ts';

export interface Evidence {
  /** Indexes of invocations or completions, most relevant first. */
  readonly indexes: readonly number[];
  /** Lost, duplicated or unexpected elements as JSON text, for checks that report values instead of ops. */
  readonly values: readonly string[];
}

const MAX_INDEXES = 24;
const MAX_VALUES = 5;
/** The fields of check details that hold the index of an op. */
const INDEX_FIELDS = ['index', 'completed'];
/** The fields of check details that list faulty elements. */
const VALUE_FIELDS = ['lost', 'unexpected', 'duplicated', 'refused'];

export function evidenceOf(
  checks: RunVerdict['checks'],
  explanation: { readonly sentences: readonly string[] } | null | undefined,
): Evidence {
  const failed = checks.filter(({ verdict }) => verdict === 'invalid');
  const { operations = [], blocked } = provingOperations(checks)[0] ?? {};
  const proven = [
    ...(blocked === undefined ? [] : [blocked]),
    ...operations.map(({ invoke }) => invoke),
    // List the latest transaction first, because it completes the dependency cycle.
    ...extractTransactionProofs(failed).flatMap(({ transactions }) =>
      transactions.map(({ begin }) => begin).sort((a, b) => b - a),
    ),
  ];
  const others = failed.filter(({ checker }) =>
    checker === 'linearizable'
      ? invalidKeys(checks).length === 0
      : checker !== 'transactions' && !isGuarantee(checker),
  );
  const details = others.map((check) =>
    check.checker === 'invariants' ? citedSamples(check) : ((check.details ?? null) as Json),
  );
  const mentioned = [...(explanation?.sentences ?? []), ...others.map(({ summary }) => summary)].flatMap(
    parseOpIndexes,
  );
  return {
    indexes: [...new Set([...proven, ...mentioned, ...details.flatMap(collectOpIndexes)])].slice(
      0,
      MAX_INDEXES,
    ),
    values: details.flatMap(collectEvidenceValues).slice(0, MAX_VALUES),
  };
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

/** An invariant's evidence is the system's own data, in which an `index` may be a position in a log. */
function citedSamples(check: RunVerdict['checks'][number]): Json {
  return (violationDetailsOf([check], 'invariants')?.invariants ?? []).flatMap(({ broken }) => {
    const observations = listAt(broken?.evidence, 'observations').filter(
      (one) => isObject(one) && 'fields' in one,
    );
    return broken === null
      ? []
      : [broken, ...observations].map((sample) => ({ index: getOwnProperty(sample, 'index') ?? null }));
  });
}

function parseOpIndexes(text: string): number[] {
  return [...text.matchAll(/\bop (\d+)\b/g)].map(([, index]) => Number(index));
}

function collectOpIndexes(details: Json): number[] {
  if (typeof details === 'string') return parseOpIndexes(details);
  if (typeof details !== 'object' || details === null) return [];
  return Object.entries(details).flatMap(([name, value]) => {
    if (typeof value === 'number') return INDEX_FIELDS.includes(name) ? [value] : [];
    // The fields `recovered` and `stale` are informational and do not list violations.
    return name === 'recovered' || name === 'stale' ? [] : collectOpIndexes(value);
  });
}

export function collectEvidenceValues(details: Json): string[] {
  if (!isObject(details)) return [];
  return VALUE_FIELDS.flatMap((name) => {
    const list = details[name];
    const first: readonly Json[] = isObject(list) && Array.isArray(list['first']) ? list['first'] : [];
    return first.map((item) => JSON.stringify(isObject(item) && 'element' in item ? item['element'] : item));
  });
}
