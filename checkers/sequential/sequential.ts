/**
 * Checks sequential consistency (Lamport, "How to make a multiprocessor computer that correctly executes multiprocess
 * programs", 1979): one order of all operations must satisfy the model and each process's own order. Unlike
 * linearizability, it ignores real time, so a read may be stale as long as no process goes back in time.
 *
 * Sequential consistency is not local. Each key may have a valid order although no order fits all keys:
 *
 *     process 0   write x 1 · read y → nothing      for x or y alone, the read can come first,
 *     process 1   write y 1 · read x → nothing      but not both reads can precede the other write
 *
 * All keys are therefore searched together, which requires a small history. Two shortcuts decide most histories: if all
 * keys are linearizable the history is valid, and if one key alone has no order it is invalid. In a larger
 * history, the order of a single client often shows that (`client-order.ts`). Otherwise its registers go to the engine for transactions first (`as-transactions.ts`), in parts and then whole.
 *
 * A client that continues under a new process number after an unknown outcome counts as a separate process.
 *
 * `details`: `SequentialDetails`.
 */
import { checkRecording, splitByModel, type Model, type Operation } from 'porcupine-ts';
import { withoutTags } from '../../history/notation.ts';
import type { Json, Op, ProcessId } from '../../history/op.ts';
import { CHANCE, DEFECT, INVALID, TOO_FEW_OPERATIONS, valid, type Conclusion } from '../conclusion.ts';
import { timeLeft } from '../limits.ts';
import { withCaveats } from '../caveats.ts';
import { uncomparedSuffix } from '../linearizable/details.ts';
import { OperationPairing, type NullReads } from '../linearizable/operations.ts';
import { MalformedHistoryError } from '../pairing.ts';
import type { RecordedOperations } from '../linearizable/recorded-operations.ts';
import { smallestConflict } from './sequential-conflict.ts';
import {
  changesNothing,
  findOrder,
  type ObjectOperation,
  type SearchResult,
  type FurthestPoint,
} from './sequential-search.ts';
import type { Checker, CheckResult } from '../types.ts';
import { isUserModel } from '../user-model/user-model.ts';
import { plural } from '../../history/wording.ts';
import { decideAsTransactions } from './as-transactions.ts';
import { ClientOrders } from './client-order.ts';
import { withLinks, type ConflictOperation, type ExplainedOperation } from './conflict-links.ts';

export interface SequentialOptions {
  /** The total time limit in ms. Defaults to one minute. */
  readonly timeout?: number;
  /** A value of `performance.now()` that shortens `timeout`. */
  readonly deadline?: number | undefined;
  /** The memory limit in bytes, which may lower `configurations`. */
  readonly memory?: number | undefined;
  /** The maximum number of cached configurations, about 100 bytes each. Defaults to 500,000. */
  readonly configurations?: number;
  /** The meaning of a nil read. By default the read observed null. */
  readonly nullReads?: NullReads | undefined;
}

export type SequentialDetails = {
  readonly model: string;
  readonly operations: number;
  readonly processes: number;
  readonly keys: number;
  /** What decided the verdict: linearizability, the engine for transactions, the order of one client, a search of one key, or a search of all keys. */
  readonly by: 'linearizability' | 'transactions' | 'client order' | { readonly key: string } | 'search';
  readonly configurations: number;
  /** The duration of the check in ms. */
  readonly elapsed: number;
  /** Invocation indices: the valid order or the longest partial one. Null if there was no search. */
  readonly order: readonly number[] | null;
  /** The next operation of each process when the search got stuck. */
  readonly blocked: readonly BlockedOperation[];
  /**
   * For an invalid history: a minimal set of read-only operations that has no valid order together with all updates
   * (empty if the updates alone conflict), or the one operation that needs a state that is never produced. Null if no
   * few were found in time. In a long history, the set may not be minimal.
   */
  readonly conflict: readonly ConflictOperation[] | null;
};

export type BlockedOperation = ExplainedOperation & {
  /** The state of the operation's key when the search got stuck. */
  readonly state: string;
};

const DEFAULT_TIMEOUT_MS = 60_000;
const DEFAULT_MAX_CONFIGURATIONS = 500_000;
/** Up to this many operations, the search comes first, because it also finds an order or a minimal conflict. */
const SMALL_HISTORY = 200;
/** Shortening a proof may search this many configurations, and as many again as the verdict took. */
const PROOF_CONFIGURATIONS = 50_000;
/** The work for each operation with which the orders of all clients are tried. */
const CLIENT_WORK = 100;
/** More reads are no proof that a reader can follow. */
const MAX_CONFLICT = 32;

export class SequentialConsistencyChecker implements Checker {
  readonly #model: Model;
  readonly #limits: Required<SequentialOptions>;
  readonly #pairing: OperationPairing;
  #malformedError: MalformedHistoryError | undefined;

  /**
   * `model` is the sequential specification of a single key, with the inputs and outputs that `operations.ts` defines.
   */
  constructor(model: Model, options: SequentialOptions = {}) {
    this.#model = model;
    this.#limits = {
      timeout: DEFAULT_TIMEOUT_MS,
      configurations: DEFAULT_MAX_CONFIGURATIONS,
      nullReads: 'null',
      deadline: Infinity,
      memory: Infinity,
      ...options,
    };
    this.#pairing = new OperationPairing(model, options.nullReads);
  }

  push(op: Op): void {
    if (this.#malformedError) return;
    try {
      this.#pairing.push(op);
    } catch (error) {
      if (!(error instanceof MalformedHistoryError)) throw error;
      this.#malformedError = error;
    }
  }

  finish(): CheckResult {
    if (this.#malformedError)
      return createCheckResult(DEFECT, `malformed history: ${this.#malformedError.message}`, null);
    const operations = this.#pairing.finish();
    if (operations.length === 0) return createCheckResult(TOO_FEW_OPERATIONS, 'no operation to check', null);
    const { timeout, deadline, configurations, memory = Infinity } = this.#limits;
    const check = new SequentialCheck(operations, this.#pairing.invoked, {
      ...this.#limits,
      timeout: timeLeft(timeout, deadline),
      configurations: Math.min(configurations, Math.ceil(memory / 100)),
    });
    return withCaveats(check.result(), this.#pairing.caveats);
  }
}

interface KeyHistory {
  readonly label: string;
  readonly operations: readonly Omit<ObjectOperation, 'object'>[];
}

class SequentialCheck {
  readonly #operations: RecordedOperations;
  readonly #invoked: number;
  readonly #model: Model;
  readonly #limits: Required<SequentialOptions>;
  readonly #keys: readonly KeyHistory[];
  readonly #startTime = performance.now();
  #configurations = 0;

  constructor(operations: RecordedOperations, invoked: number, limits: Required<SequentialOptions>) {
    const { recording } = operations;
    this.#operations = operations;
    this.#invoked = invoked;
    this.#model = recording.model as Model;
    this.#limits = limits;
    const { name, partition } = recording.model;
    const isSplit = isUserModel(this.#model) && partition !== undefined;
    this.#keys = isSplit ? splitByModel({ name, partition }, recording.partitions) : recording.partitions;
  }

  result(): CheckResult {
    // Give the linearizability shortcut a third of the time, since most violations are found quickly.
    const timeout = this.#limits.timeout / 3;
    const { memory = Infinity } = this.#limits;
    const isSmall = this.#operations.length <= SMALL_HISTORY;
    const linear = checkRecording(this.#operations.recording, {
      timeout,
      longest: !isSmall,
      audit: false,
      ...(memory < Infinity && { memory }),
    });
    if (linear.verdict === 'valid') return this.#validResult('linearizability', null);

    const labels = new Set(
      linear.partitions.filter(({ verdict }) => verdict !== 'valid').map(({ label }) => label),
    );
    const doubtful = this.#keys.filter(({ label }) => labels.has(label));
    if (!isSmall) {
      const suspects = linear.partitions.flatMap(({ blocked }) => blocked ?? []);
      const decided =
        this.#resultOfClients(doubtful, new Set(suspects)) ??
        this.#resultOfEngine(suspects[0]) ??
        this.#resultOfClients(doubtful);
      if (decided !== undefined) return decided;
    }

    for (const key of this.#keys.length > 1 ? doubtful : []) {
      const found = this.#search([key], this.#deadline(1 / 2));
      if (found.kind === 'inexplicable') return this.#invalidResult(found, [key]);
    }
    const found = this.#search(this.#keys, this.#deadline(3 / 4));
    if (found.kind === 'explained') return this.#validResult('search', operationIds(found.order));
    if (found.kind === 'inexplicable') return this.#invalidResult(found, this.#keys);
    return (isSmall ? this.#resultOfEngine() : undefined) ?? this.#unknownResult(found);
  }

  /** Tries the operations with these ids, or else all that the budget allows. */
  #resultOfClients(keys: readonly KeyHistory[], ids?: ReadonlySet<number>): CheckResult | undefined {
    const deadline = this.#deadline(1 / 2);
    for (const key of keys) {
      const orders = new ClientOrders(this.#model, groupOperationsByProcess([key]), deadline);
      for (const { id } of key.operations) {
        if (ids?.has(id) === false) continue;
        if (orders.work > CLIENT_WORK * key.operations.length || performance.now() > deadline) break;
        const conflict = orders
          .conflictAt(id)
          ?.map((operation) => this.#toExplainedOperation(operation, key.label));
        if (conflict === undefined) continue;
        const summary = `not sequentially consistent${onKey(key.label)}: no order of the updates fits ${describeOperations(conflict)}`;
        return this.#violation(summary, {
          ...this.#commonDetails('client order'),
          order: null,
          blocked: [],
          conflict,
        });
      }
    }
    return undefined;
  }

  #resultOfEngine(suspect?: number): CheckResult | undefined {
    const timeout = (this.#deadline(1) - performance.now()) / 3;
    const found =
      timeout > 0
        ? decideAsTransactions(this.#operations, { timeout, memory: this.#limits.memory }, suspect)
        : undefined;
    if (found === undefined) return undefined;
    if (found.verdict === 'valid') return this.#validResult('transactions', null);

    const conflict = [...this.#operations.findAll(new Set(found.conflict)).values()]
      .sort((a, b) => a.id - b.id)
      .map((operation) => this.#toExplainedOperation(operation, operation.input.key ?? ''));
    const results = conflict.length === 0 ? 'all results' : describeOperations(conflict);
    return this.#violation(`not sequentially consistent: no order of the updates fits ${results}`, {
      ...this.#commonDetails('transactions'),
      order: null,
      blocked: [],
      conflict: conflict.length === 0 ? null : conflict,
    });
  }

  #deadline(share: number): number {
    return this.#startTime + this.#limits.timeout * share;
  }

  #search(
    keys: readonly KeyHistory[],
    deadline: number,
    keptIds?: ReadonlySet<number>,
    configurations = this.#limits.configurations,
  ): SearchResult {
    const processes = groupOperationsByProcess(keys).map((processOperations) =>
      keptIds
        ? processOperations.filter(({ id, ...call }) => keptIds.has(id) || !changesNothing(this.#model, call))
        : processOperations,
    );
    const found = findOrder(this.#model, processes, keys.length, { deadline, configurations });
    this.#configurations += found.configurations;
    return found;
  }

  #validResult(method: SequentialDetails['by'], order: readonly number[] | null): CheckResult {
    const details = { ...this.#commonDetails(method), order, blocked: [], conflict: null };
    const { operations, processes } = details;
    const countText = `${plural(this.#invoked, 'operation')} of ${processes} ${processes === 1 ? 'process' : 'processes'}`;
    const summary = `${countText} are sequentially consistent${uncomparedSuffix(this.#invoked, operations)}`;
    return createCheckResult(valid(operations), summary, details);
  }

  #unknownResult(found: SearchResult & { kind: 'undecided' }): CheckResult {
    const longestOrderText = `the longest order found has ${plural(found.longestOrder.length, 'operation')}`;
    return createCheckResult(
      CHANCE,
      `no verdict: ${found.reason}; ${longestOrderText}; record fewer operations or clients`,
      {
        ...this.#commonDetails('search'),
        order: operationIds(found.longestOrder),
        blocked: found.blockedOperations.map((operation) =>
          this.#toBlockedOperation(operation, found, this.#keys),
        ),
        conflict: null,
      },
    );
  }

  #invalidResult(found: SearchResult & { kind: 'inexplicable' }, keys: readonly KeyHistory[]): CheckResult {
    const key = keys.length === 1 ? keys[0]!.label : undefined;
    const conflict = found.impossibleOperation
      ? [found.impossibleOperation]
      : this.#conflictingOperations(keys, found);
    const details: SequentialDetails = {
      ...this.#commonDetails(key === undefined ? 'search' : { key }),
      order: operationIds(found.longestOrder),
      blocked: found.blockedOperations.map((operation) => this.#toBlockedOperation(operation, found, keys)),
      conflict:
        conflict?.map((operation) => this.#toExplainedOperation(operation, keys[operation.object]!.label)) ??
        null,
    };
    const reason = found.impossibleOperation
      ? `no operation produces the state that ${describeOperations(details.conflict ?? [])} requires`
      : details.conflict === null || details.conflict.length === 0
        ? `${describeOperations(details.blocked)} would be next, but no order can continue from there`
        : `no order of the updates fits ${describeOperations(details.conflict)}`;
    return this.#violation(`not sequentially consistent${onKey(key)}: ${reason}`, details);
  }

  #violation(summary: string, details: SequentialDetails): CheckResult {
    const conflict = details.conflict && withLinks(details.conflict, this.#operations);
    return createCheckResult(INVALID, summary, { ...details, conflict });
  }

  #conflictingOperations(
    keys: readonly KeyHistory[],
    { blockedOperations }: FurthestPoint,
  ): readonly ObjectOperation[] | undefined {
    // The fewer reads a search has, the more orders it must try. In a long history, those at which it has stopped therefore come first.
    const first = new Set(this.#operations.length > SMALL_HISTORY ? operationIds(blockedOperations) : []);
    const observations = groupOperationsByProcess(keys)
      .flat()
      .filter((operation) => changesNothing(this.#model, operation))
      .sort((a, b) => Number(first.has(b.id)) - Number(first.has(a.id)) || a.return - b.return);
    const end = 2 * this.#configurations + PROOF_CONFIGURATIONS;
    const conflict = smallestConflict(observations, (kept) => {
      const left = end - this.#configurations;
      if (left <= 0 || performance.now() > this.#deadline(1)) return undefined;
      const share = Math.min(this.#limits.configurations, Math.ceil(left / 4));
      return (
        this.#search(keys, this.#deadline(1), new Set(operationIds([...kept])), share).kind === 'inexplicable'
      );
    });
    return conflict.length > MAX_CONFLICT ? undefined : conflict;
  }

  #toExplainedOperation({ id, process, input, output }: Operation, key: string): ExplainedOperation {
    const description = withoutTags(
      this.#model.describeOperation?.(input, output) ?? JSON.stringify([input, output]),
    );
    return { invoke: id, process, key, description };
  }

  #toBlockedOperation(
    operation: ObjectOperation,
    { states }: FurthestPoint,
    keys: readonly KeyHistory[],
  ): BlockedOperation {
    const state = states[operation.object];
    return {
      ...this.#toExplainedOperation(operation, keys[operation.object]!.label),
      state: withoutTags(this.#model.describeState?.(state) ?? String(state)),
    };
  }

  #commonDetails(method: SequentialDetails['by']): Omit<SequentialDetails, 'order' | 'blocked' | 'conflict'> {
    const processes = new Set<ProcessId>();
    for (let at = 0; at < this.#operations.length; at++) processes.add(this.#operations.at(at).process);
    return {
      model: this.#model.name,
      operations: this.#operations.length,
      processes: processes.size,
      keys: this.#keys.length,
      by: method,
      configurations: this.#configurations,
      elapsed: performance.now() - this.#startTime,
    };
  }
}

function createCheckResult(
  conclusion: Conclusion,
  summary: string,
  details: SequentialDetails | null,
): CheckResult {
  return { checker: 'sequential', ...conclusion, summary, details };
}

const onKey = (key = ''): string => (key === '' ? '' : ` on key ${JSON.stringify(key)}`);

function describeOperations(operations: readonly ExplainedOperation[]): string {
  const first = operations.slice(0, 4).map(({ description, invoke }) => `${description} (op ${invoke})`);
  return `${first.join(', ')}${operations.length > first.length ? ', …' : ''}`;
}

/** Groups the operations by process, in invocation order. */
function groupOperationsByProcess(keys: readonly KeyHistory[]): readonly (readonly ObjectOperation[])[] {
  const processes = new Map<ProcessId, ObjectOperation[]>();
  for (const [object, { operations }] of keys.entries()) {
    for (const operation of operations) {
      const processOperations = processes.get(operation.process);
      if (processOperations) processOperations.push({ object, ...operation });
      else processes.set(operation.process, [{ object, ...operation }]);
    }
  }
  return [...processes.values()].map((processOperations) =>
    processOperations.sort((a, b) => a.call - b.call),
  );
}

function operationIds(operations: readonly ObjectOperation[]): Json & readonly number[] {
  return operations.map(({ id }) => id);
}
