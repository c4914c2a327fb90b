/**
 * Classifies violations. Shrinking must preserve the kind of failure: a plan that loses acknowledged writes must not
 * become one that reads unwritten values, which indicates a different bug. Each candidate is therefore compared with
 * the original run by checker and, if the details allow, by kind of anomaly.
 *
 * `unknown` is not a violation: a check that timed out, or a run without traffic, proves nothing.
 */
import type { AssertionsDetails } from '../../checkers/run/assertions.ts';
import type { InvariantsDetails } from '../../checkers/invariants/invariants.ts';
import type { LinearizableDetails, OperationDetails } from '../../checkers/linearizable/linearizable.ts';
import { listAt, memberOf } from '../../history/json.ts';
import { isClientOp, type Json, type Op } from '../../history/op.ts';
import { reasonLine } from '../../checkers/run/nodes.ts';
import { kindOfCheck } from '../explore/signature.ts';
import type { TrialRun } from '../trial/trial.ts';

export interface Violation {
  readonly checker: string;
  /** Sorted anomaly names from the checker's details. Empty if the details do not name any. */
  readonly kinds: readonly string[];
}

/** `history` may be iterated several times, and can be read from a file each time. */
type CheckedRun = Pick<TrialRun, 'checks'> & { readonly history: Iterable<Op> };

/** Fields under which the collection checkers list anomalies in their details. */
const WRONG = ['lost', 'unexpected', 'phantom', 'duplicated', 'refused', 'stale', 'early', 'order', 'errors'];

/** Returns one violation per check that found the history invalid, in check order. */
export function violationsOf(run: CheckedRun): readonly Violation[] {
  return run.checks.flatMap(({ checker, verdict, details }) => {
    if (verdict !== 'invalid') return [];
    return [{ checker, kinds: [...new Set(kindsOf(checker, details, run.history))].sort() }];
  });
}

/** Returns the kinds of anomaly in a check's details. The casts follow each checker's documented type of details. */
function kindsOf(checker: string, details: Json, history: Iterable<Op>): readonly string[] {
  switch (checker) {
    case 'linearizable':
      return orderKinds(details as unknown as LinearizableDetails | null, history);
    case 'invariants': {
      const { invariants } = details as unknown as InvariantsDetails;
      return invariants.flatMap(({ name, broken }) => (broken === null ? [] : [name]));
    }
    case 'assertions':
      return (details as unknown as AssertionsDetails).failed.map(({ message }) => message);
    default:
      return WRONG.filter((name) => lists(details, name));
  }
}

/** Returns whether a run shows the given violation, possibly among others. */
export function shows(run: CheckedRun, { checker, kinds }: Violation): boolean {
  return violationsOf(run).some(
    (other) =>
      other.checker === checker &&
      (kinds.length === 0 ? other.kinds.length === 0 : kinds.some((kind) => other.kinds.includes(kind))),
  );
}

/** Returns the errors with which nodes exited or halted without a fault that excuses it, with numbers removed. */
export function crashesOf({ checks }: Pick<TrialRun, 'checks'>): readonly string[] {
  const ended = listAt(checks.find(({ checker }) => checker === 'nodes')?.details, 'ended');
  return ended
    .filter((end) => memberOf(end, 'because') === null)
    .map((end) =>
      kindOfCheck({ checker: 'nodes', summary: reasonLine(String(memberOf(end, 'reason'))) }, undefined),
    );
}

export function violationText({ checker, kinds }: Violation): string {
  return kinds.length === 0 ? checker : `${checker} (${kinds.join(', ')})`;
}

/**
 * Classifies the keys that are not linearizable. `phantom`: a result contains a value that no client tried to write to
 * that key. `twice`: a result contains an append more than once. `order`: all values were written, but no order of the
 * operations explains the results (a lost write, a stale read, a cas that should have failed).
 */
function orderKinds(details: LinearizableDetails | null, history: Iterable<Op>): string[] {
  const kinds = (details?.keys ?? []).flatMap(({ key, verdict, counterexample }) => {
    if (verdict !== 'invalid' || counterexample === undefined) return [];
    const blocked = counterexample.operations.find(({ invoke }) => invoke === counterexample.blocked);
    return blocked === undefined ? [] : [kindOf(blocked, key, history)];
  });
  // Without a counterexample, all that is known is that no valid order exists.
  return kinds.length > 0 ? kinds : ['order'];
}

function kindOf({ result }: OperationDetails, key: string, history: Iterable<Op>): string {
  const seen = new Map<string, number>();
  for (const token of tokens(result)) seen.set(token, (seen.get(token) ?? 0) + 1);
  const asked = new Map<string, number>();
  for (const op of history) {
    if (!isClientOp(op) || op.type !== 'invoke' || (op.key ?? '') !== key) continue;
    for (const token of tokens(op.value)) if (seen.has(token)) asked.set(token, (asked.get(token) ?? 0) + 1);
  }
  if ([...seen.keys()].some((token) => !asked.has(token))) return 'phantom';
  return [...seen].some(([token, times]) => times > asked.get(token)!) ? 'twice' : 'order';
}

/** Returns the scalars in a value. Strings are split into words, since each append adds one word. */
function tokens(value: Json | undefined): string[] {
  if (value === null || value === undefined) return [];
  if (typeof value === 'string') return value.split(' ').filter((word) => word !== '');
  if (typeof value !== 'object') return [String(value)];
  return Object.values(value).flatMap(tokens);
}

/** Returns whether `details` has a non-empty field called `name`, at any depth. */
function lists(details: Json, name: string): boolean {
  if (typeof details !== 'object' || details === null) return false;
  return Object.entries(details).some(
    ([field, value]) => (field === name && isSome(value)) || lists(value, name),
  );
}

/** Returns whether a field lists any anomaly. An empty field is null or has a `count` of 0. */
function isSome(value: Json): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return !('count' in value) || value.count !== 0;
}
