/** Counts each completed operation once: by function, node, kind of outcome, and whether a fault overlapped it. */
import { ProcessMap } from '../../history/by-process.ts';
import { CAS_MISMATCH_ERROR, FAILURE_KINDS, isClientOp, type Failure, type Op } from '../../history/op.ts';
import { formatWithCommas } from '../../history/wording.ts';
import { errorKind, isProgrammingError } from './error-kind.ts';
import { ErrorCounts } from './function-outcomes.ts';
import { Disturbances, type FailureContext } from './disturbances.ts';
import { isPlainRead } from './reads.ts';

export const OUTCOME_KINDS = ['ok', ...FAILURE_KINDS] as const;
export type OutcomeKind = (typeof OUTCOME_KINDS)[number];

export type OperationCount = {
  readonly f: string;
  /** Null if the client did not say which node it asked. */
  readonly node: string | null;
  readonly kind: OutcomeKind;
  readonly duringFault: boolean;
  readonly count: number;
};

/** Failures that nothing excuses, and that have the same kind and the same class, status or code. */
export interface UnexcusedFailures {
  readonly kind: OutcomeKind;
  readonly first: Op;
  /** The first that may be a violation. */
  unexplained?: Op;
  readonly functions: Set<string>;
  readonly nodes: Set<string>;
  readonly errors: ErrorCounts;
}

/** A history from elsewhere may have a name of its own for each operation, and each further one is counted under `…`. */
const MAX_NAMES = 200;
const MAX_FUNCTIONS_IN_TOTALS = 8;

export class OperationTable {
  readonly #disturbances: Disturbances;
  readonly #invocations = new ProcessMap<Op>();
  /** By function and node, two counts for each kind: outside faults, and during them. */
  readonly #counts = new Map<string, Map<string | undefined, number[]>>();
  readonly #errorsByNode = new Map<string | undefined, ErrorCounts>();
  readonly #unexcused = new Map<string, UnexcusedFailures>();
  /** The failures that are unexcused only if keys rarely repeat. */
  readonly #onUnservedKeys = new Map<string, UnexcusedFailures>();
  readonly #isUsersModule: boolean;
  #openCount = 0;
  /** The first operation that the user's own system ended with a programming error, and that no fault explains. */
  firstThrown: Op | undefined;

  constructor(context: FailureContext = {}) {
    this.#disturbances = new Disturbances(context);
    this.#isUsersModule = context.isUsersModule === true;
  }

  push(op: Op): void {
    if (!isClientOp(op)) return this.#disturbances.addEvent(op);
    if (op.type === 'invoke') {
      this.#invocations.set(op.process, op);
      return this.#disturbances.addInvocation(++this.#openCount);
    }

    const invocation = this.#invocations.get(op.process) ?? op;
    const isDuringFault = this.#disturbances.overlap(invocation.index);
    this.#openCount--;
    const kind = kindOf(op);
    this.#countsOf(op)[2 * OUTCOME_KINDS.indexOf(kind) + Number(isDuringFault)]!++;
    if (kind === 'ok') this.#disturbances.addSuccess(op, invocation);
    else this.#addFailure(op, kind, invocation);
  }

  get rows(): readonly OperationCount[] {
    return sumOperations(
      [...this.#counts].flatMap(([f, byNode]) =>
        [...byNode].flatMap(([node = null, counts]) =>
          counts.flatMap((count, at) =>
            count === 0 ? [] : { f, node, kind: OUTCOME_KINDS[at >> 1]!, duringFault: at % 2 === 1, count },
          ),
        ),
      ),
    );
  }

  /** By a label that does not depend on the wording of the errors. */
  get unexcused(): ReadonlyMap<string, UnexcusedFailures> {
    if (this.#disturbances.doKeysRepeat) return this.#unexcused;
    return new Map([...this.#unexcused, ...this.#onUnservedKeys]);
  }

  mostCommonErrorOn(node: string): string | undefined {
    return this.#errorsByNode.get(node)?.mostCommon()?.error;
  }

  #countsOf(op: Op): number[] {
    const f = this.#counts.size < MAX_NAMES || this.#counts.has(op.f) ? op.f : '…';
    const byNode = this.#counts.getOrInsertComputed(f, () => new Map());

    const node = byNode.size < MAX_NAMES || byNode.has(op.node) ? op.node : '…';
    const counts = byNode.getOrInsertComputed(node, () => Array<number>(2 * OUTCOME_KINDS.length).fill(0));
    return counts;
  }

  #addFailure(op: Op, kind: Failure['kind'], invocation: Op): void {
    const { node, error } = op;
    if (!this.#errorsByNode.has(node) && this.#errorsByNode.size < MAX_NAMES)
      this.#errorsByNode.set(node, new ErrorCounts());
    this.#errorsByNode.get(node)?.add(error);

    const excuse = this.#disturbances.excuseOf(op, kind, invocation);
    const isThrown = this.#isUsersModule && isProgrammingError(op);
    if (isThrown && excuse !== 'fault' && !this.#disturbances.isRecovering(op, invocation))
      this.firstThrown ??= op;
    const addTo = (groups: Map<string, UnexcusedFailures>): void => {
      const group = addToGroup(groups, op, kind);
      if (group.unexplained === undefined && this.#disturbances.isUnexplained(op, invocation))
        group.unexplained = op;
    };
    if (excuse === undefined || isThrown) addTo(this.#unexcused);
    if (excuse === undefined || excuse === 'key has not served') addTo(this.#onUnservedKeys);
  }
}

/** Returns a name for the failure that does not depend on its wording, such as `error 500`. */
export function labelOf(kind: OutcomeKind, failure: Failure | undefined): string {
  const detail = kind === 'timeout' ? undefined : (failure?.status ?? failure?.code ?? failure?.class);
  return detail === undefined ? kind : `${kind} ${detail}`;
}

function addToGroup(groups: Map<string, UnexcusedFailures>, op: Op, kind: OutcomeKind): UnexcusedFailures {
  const label = groups.size < MAX_NAMES ? labelOf(kind, op.failure) : kind;
  const group: UnexcusedFailures = groups.get(label) ?? {
    kind,
    first: op,
    functions: new Set(),
    nodes: new Set(),
    errors: new ErrorCounts(),
  };

  groups.set(label, group);
  group.functions.add(op.f);
  if (op.node !== undefined) group.nodes.add(op.node);
  group.errors.add(op.error);
  return group;
}

/** Without a recorded kind, `fail` means that the system has said no, except for a read, which fails in every case. */
export function kindOf(completion: Pick<Op, 'type' | 'f' | 'error' | 'failure'>): OutcomeKind {
  const { type, f, error, failure } = completion;
  if (type === 'ok') return 'ok';
  if (failure !== undefined) return failure.kind;
  if (error === CAS_MISMATCH_ERROR) return 'declined';
  if (type === 'fail' && (error === undefined || !isPlainRead(f))) return 'refused';

  const words = errorKind(completion);
  if (words === 'no answer') return 'timeout';
  return words === 'temporary' && type === 'fail' ? 'refused' : 'error';
}

/** Adds up equal rows, such as those of several seeds, and sorts them. */
export function sumOperations(rows: readonly OperationCount[]): readonly OperationCount[] {
  const sums = new Map<string, OperationCount>();
  for (const row of rows) {
    const key = `${row.f}\0${row.node ?? ''}\0${OUTCOME_KINDS.indexOf(row.kind)}${row.duringFault}`;
    sums.set(key, { ...row, count: row.count + (sums.get(key)?.count ?? 0) });
  }
  return [...sums.keys()].sort().map((key) => sums.get(key)!);
}

/** Returns a line such as `get 40 ok; put 38 ok, 12 errors`. */
export function describeTotals(rows: readonly OperationCount[]): string {
  const functions = [...new Set(rows.map(({ f }) => f))];
  const totals = functions.slice(0, MAX_FUNCTIONS_IN_TOTALS).map((f) => {
    const counts = OUTCOME_KINDS.flatMap((kind) => {
      const count = rows.reduce((sum, row) => sum + (row.f === f && row.kind === kind ? row.count : 0), 0);
      const isPlural = count > 1 && (kind === 'error' || kind === 'timeout');
      return count === 0 && kind !== 'ok' ? [] : `${formatWithCommas(count)} ${kind}${isPlural ? 's' : ''}`;
    });
    return `${f} ${counts.join(', ')}`;
  });
  return totals.join('; ') + (functions.length > totals.length ? '; …' : '');
}
