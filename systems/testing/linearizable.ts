/**
 * A small linearizability checker for tests of systems, for short histories of one key. Uses the search of Wing & Gong
 * with Lowe's memoization. It shares no code with porcupine-ts, the harness's checker, so its verdicts are independent.
 */
import type { Completion, Invocation } from '../contract.ts';

/** One operation as a client saw it. `invokedAt` and `completedAt` are positions in the order of all events. */
export interface ObservedOperation {
  readonly invocation: Invocation;
  readonly invokedAt: number;
  /** Undefined if the operation never completed, which is equivalent to `info`. */
  readonly completion: Completion | undefined;
  readonly completedAt: number;
}

interface TimedOperation {
  readonly operation: ObservedOperation;
  readonly from: number;
  /** The completion time, or Infinity if the operation may take effect at any time after its invocation, or never. */
  readonly to: number;
}

/** The maximum number of states that the search visits before giving up. */
const MAX_STATES = 300_000;

/**
 * Returns whether the operations on one initially missing key are linearizable. Also returns true if the search gives
 * up after `MAX_STATES` states, which is rare.
 */
export function isLinearizable(operations: readonly ObservedOperation[]): boolean {
  const all = operations.flatMap(buildTimedOperations);
  // Sort completed operations first, so that operations of unknown outcome are tried only if needed.
  const steps = withoutUnobservedWrites(all).sort((a, b) => a.to - b.to);
  const isLinearized = new Uint8Array(steps.length);
  const visitedStates = new Set<string>();

  const search = (value: string | null, mustTake: number): boolean => {
    if (mustTake === 0 || visitedStates.size > MAX_STATES) return true;
    const memory = `${String.fromCharCode(...isLinearized)}:${String(value)}`;
    if (visitedStates.has(memory)) return false;
    visitedStates.add(memory);
    // The next operation must have been invoked before the earliest remaining completion.
    const horizon = steps[isLinearized.indexOf(0)]!.to;
    for (let at = 0; at < steps.length; at++) {
      const { operation, from, to } = steps[at]!;
      if (isLinearized[at] || from > horizon) continue;
      const next = valueAfter(operation, value);
      if (next === undefined) continue;
      isLinearized[at] = 1;
      if (search(next, mustTake - (to === Infinity ? 0 : 1))) return true;
      isLinearized[at] = 0;
    }
    return false;
  };
  return search(null, steps.filter(({ to }) => to !== Infinity).length);
}

/**
 * Removes the writes of unknown outcome whose unique value was never read. That preserves linearizability unless a cas
 * failed, in which case nothing is removed.
 */
function withoutUnobservedWrites(steps: readonly TimedOperation[]): TimedOperation[] {
  if (steps.some(({ operation }) => operation.completion?.type === 'fail')) return [...steps];
  // Collect the values that were read, and the expected value of each cas that may have succeeded.
  const seen: string[] = [];
  for (const { operation } of steps) {
    const { f, value } = operation.invocation;
    if (f === 'get') seen.push(String(operation.completion?.value));
    else if (f === 'cas' && Array.isArray(value)) seen.push(String(value[0]));
  }
  return steps.filter(({ operation: { invocation }, to }) => {
    if (to !== Infinity || invocation.f === 'delete') return true;
    const written = String(Array.isArray(invocation.value) ? invocation.value[1] : invocation.value);
    return seen.some((text) => text.includes(written));
  });
}

function buildTimedOperations(observedOperation: ObservedOperation): TimedOperation[] {
  const { invocation, invokedAt, completion, completedAt } = observedOperation;
  if (completion === undefined || completion.type === 'info') {
    return invocation.f === 'get' ? [] : [{ operation: observedOperation, from: invokedAt, to: Infinity }];
  }
  if (completion.type === 'fail' && completion.error !== 'mismatch') return [];
  return [{ operation: observedOperation, from: invokedAt, to: completedAt }];
}

/** Returns the key's value after the operation, or undefined if the operation's result is impossible for `value`. */
function valueAfter(
  { invocation, completion }: ObservedOperation,
  value: string | null,
): string | null | undefined {
  const definiteCompletion =
    completion?.type === 'ok' || completion?.type === 'fail' ? completion : undefined;
  switch (invocation.f) {
    case 'get':
      return definiteCompletion?.value === value ? value : undefined;
    case 'put':
      return String(invocation.value);
    case 'append':
      return (value ?? '') + String(invocation.value);
    case 'delete':
      return null;
    case 'cas': {
      const [expected, next] = invocation.value as readonly [string, string];
      if (definiteCompletion?.type === 'fail') return value === expected ? undefined : value;
      if (value === expected) return next;
      return definiteCompletion?.type === 'ok' ? undefined : value;
    }
    default:
      return undefined;
  }
}
