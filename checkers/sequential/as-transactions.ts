/**
 * Decides sequential consistency of registers with the engine for transactions. With each operation as a transaction, it
 * is the level `session-serializable`.
 *
 * A transaction cannot express a `cas` that found another value, or one that may not have happened. The first is left
 * out and the second becomes a plain write, so with either only a violation is conclusive.
 */
import type { Model } from 'porcupine-ts';
import type { Json, Op } from '../../history/op.ts';
import { identityKey } from '../identity.ts';
import type { RecordedOperations } from '../linearizable/recorded-operations.ts';
import { MalformedOpError } from '../objects/objects.ts';
import { SessionHistory, type Access } from '../sessions/history.ts';
import type { TransactionOptions } from '../transactions/limits.ts';
import { TransactionsChecker, type TransactionsDetails } from '../transactions/transactions.ts';
import type { CheckResult } from '../types.ts';
import { partsAround } from './parts.ts';
import { smallestConflict } from './sequential-conflict.ts';

export type EngineVerdict =
  | { readonly verdict: 'valid' }
  /** `conflict` has the invocations of operations that fit no order of the updates, if a few of them show that. */
  | { readonly verdict: 'invalid'; readonly conflict: readonly number[] | undefined };

type Limits = Pick<TransactionOptions, 'memory'> & { readonly timeout: number };

/** The share of the time that each part of a long history gets. */
const SHARE_OF_PART = 1 / 20;
/** A longer history keeps its conflict as found, because minimizing it checks the history several times. */
const MAX_OPERATIONS_TO_MINIMIZE = 3000;

const isRegisterModel = ({ name }: Pick<Model, 'name'>): boolean => name === 'register' || name === 'kv';

/** Returns undefined if the engine does not apply or cannot decide. `suspect` is the index of an invocation that is not linearizable. */
export function decideAsTransactions(
  operations: RecordedOperations,
  limits: Limits,
  suspect?: number,
): EngineVerdict | undefined {
  const { model } = operations.recording;
  if (!isRegisterModel(model)) return undefined;

  const initial = model.init() as Json;
  const violationAround = (center: number | undefined): EngineVerdict | undefined => {
    for (const part of center === undefined ? [] : partsAround(operations, center)) {
      const found = decide(part, initial, { ...limits, timeout: limits.timeout * SHARE_OF_PART });
      if (found?.verdict === 'invalid' && found.conflict !== undefined) return found;
    }
    return undefined;
  };
  const found = violationAround(suspect) ?? decide(operations.toOps(), initial, limits);
  if (found?.verdict !== 'invalid' || found.conflict === undefined || found.conflict.length === 1)
    return found;

  // The first read that is not linearizable may be merely stale, which sequential consistency allows.
  // The conflict may therefore lie later and be long. A second check, around its last operation, usually gives a shorter proof.
  return violationAround(found.conflict.reduce((a, b) => Math.max(a, b))) ?? found;
}

function decide(ops: readonly Op[], initial: Json, limits: Limits): EngineVerdict | undefined {
  const history = new SessionHistory(initial);
  try {
    for (const op of ops) history.push(op);
  } catch (error) {
    if (error instanceof MalformedOpError) return undefined;
    throw error;
  }

  const { certain, possible } = effectiveAccesses(history);
  const result = check(history, [...certain], possible, limits);
  if (result.verdict === 'unknown') return undefined;
  if (result.verdict === 'valid') {
    const hasMismatch = [...history.keys.values()].some(({ writes }) =>
      writes.some(({ outcome }) => outcome === 'fail'),
    );
    return hasMismatch || possible.some(({ f }) => f === 'cas') ? undefined : { verdict: 'valid' };
  }

  const cited = new Set(
    (result.details as TransactionsDetails).broken[0]!.transactions.map(({ begin }) => begin),
  );
  const unanswered = [...certain, ...possible].filter(({ outcome }) => outcome === 'info');
  const contradict = (reads: ReadonlySet<Access>): boolean => {
    const kept = history.successes.filter((access) => access.written !== undefined || reads.has(access));
    return check(history, kept, unanswered, limits).verdict === 'invalid';
  };
  const reads = history.successes.filter(({ read, start }) => read !== undefined && cited.has(start));
  if (reads.length === 0 || !contradict(new Set(reads))) return { verdict: 'invalid', conflict: undefined };

  // A dependency cycle may include correct reads. Keep only the reads that the contradiction needs, preferring later ones.
  const fewest =
    history.length > MAX_OPERATIONS_TO_MINIMIZE ? [] : smallestConflict(reads.toReversed(), contradict);
  return { verdict: 'invalid', conflict: (fewest.length > 0 ? fewest : reads).map(({ start }) => start) };
}

/** A write of unknown outcome is certain if only it explains a certain read, and irrelevant if it explains no read. */
function effectiveAccesses(history: SessionHistory): {
  readonly certain: ReadonlySet<Access>;
  readonly possible: readonly Access[];
} {
  const certain = new Set(history.successes);
  for (const { key, read } of certain) {
    const writes = read === undefined || history.isInitial(read) ? [] : key.writesOf(read);
    if (writes.length === 1) certain.add(writes[0]!);
  }

  const relevant = new Set(certain);
  const visited = new Set<readonly Access[]>();
  for (const { key, read } of relevant) {
    const writes = read === undefined ? [] : key.writesOf(read);
    if (writes.length === 0 || visited.has(writes)) continue;
    visited.add(writes);
    for (const write of writes) relevant.add(write);
  }
  return { certain, possible: [...relevant].filter((access) => !certain.has(access)) };
}

function check(
  history: SessionHistory,
  certain: readonly Access[],
  possible: readonly Access[],
  limits: Limits,
): CheckResult {
  // Numbers stand for the values, since the engine gives null and lists a meaning.
  const numbers = new Map([[identityKey(history.initial), 0]]);
  function step(f: 'r' | 'w', { key }: Access, value: Json | undefined): readonly Json[] {
    if (value === undefined) return [];
    const identity = identityKey(value);
    if (!numbers.has(identity)) numbers.set(identity, numbers.size);
    return [[f, key.id, numbers.get(identity)!]];
  }

  const ops: Op[] = [];
  const record = (type: Op['type'], index: number, { process }: Access, value: Json): void =>
    void ops.push({ index, time: index, process, type, f: 'txn', value });
  let lastIndex = [...certain, ...possible].reduce(
    (last, { start }) => Math.max(last, start),
    history.successes.at(-1)?.end ?? 0,
  );
  for (const access of possible) record('invoke', access.start, access, step('w', access, access.written));
  for (const access of certain) {
    const steps = [...step('r', access, access.read), ...step('w', access, access.written)];
    record('invoke', access.start, access, steps);
    record('ok', access.outcome === 'ok' ? access.end : ++lastIndex, access, steps);
  }

  const checker = new TransactionsChecker('session-serializable', { ...limits, initial: 0 });
  for (const op of ops.sort((a, b) => a.index - b.index)) checker.push(op);
  return checker.finish();
}
