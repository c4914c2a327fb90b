/**
 * Prepares a partition for the search: sorts events by time, groups operations with the same effect into classes, and
 * drops operations that cannot affect the verdict.
 *
 * Dropping the following operations is sound:
 * - A read-only operation of unknown outcome. Whether it ran is unobservable.
 * - A write, append or compare-and-set (cas) of unknown outcome whose result is never observed (see `ObservationHorizon`), unless
 *   a failed cas may need it. Without the operation, the previous state persists. Every operation up to the next write
 *   is either legal in any state or a failed cas, so only a failed cas that expected the previous state can become
 *   illegal.
 *
 *       w(1) ok · w?(2) · cas(1→3) failed        valid only because of w?(2)
 *
 *   Each such operation that is needed serves a different failed cas. So if r cas operations failed, r interchangeable
 *   operations are enough. The r called first are kept, because they are available whenever the others are.
 */
import type { Budget } from '../budget.ts';
import { OperationClasses } from './classes.ts';
import { UNKNOWN_CAS, NOOP, OPAQUE, PURE, READ, FAILED_CAS, UPDATE, WRITE } from '../structures/kinds.ts';
import { StateDemand } from './demand.ts';
import { ObservationHorizon } from './horizon.ts';
import {
  selectRows,
  allocateColumns,
  sortByCallTime,
  buildEventLayout,
  NEVER_RETURNS,
  type Columns,
} from './layout.ts';
import type { PartitionOperations, Model, Operation } from '../model.ts';
import { StateTable } from '../structures/states.ts';
import type { History } from '../zones/history.ts';

/** The `classOf` entry of an operation that is left out of the search. */
const NO_CLASS = -1;

/** The numeric form of a partition, which is all that the search uses. Operations are identified by position. */
export interface SearchProblem {
  /**
   * The calls and returns in time order, encoded as `operation * 2` for a call and `operation * 2 + 1` for a return.
   */
  readonly events: Int32Array;
  readonly classOf: Int32Array;
  /** The slot of each operation of known outcome: a number that no concurrent operation shares. */
  readonly slotOf: Int32Array;
  readonly slots: number;
  /** The event position of each operation's return. */
  readonly returnedAt: Int32Array;
  readonly classes: Pick<
    OperationClasses<unknown, unknown, unknown>,
    'kind' | 'from' | 'to' | 'size' | 'bytes' | 'nextState' | 'peekNextState'
  >;
  readonly states: Pick<StateTable<unknown>, 'size' | 'bytes'>;
  readonly initialState: number;
  readonly horizon: Pick<
    ObservationHorizon<unknown, unknown, unknown>,
    | 'lastObservingReturnOf'
    | 'firstObservingCallOf'
    | 'lastFailedCasForState'
    | 'latestFailedCas'
    | 'hasTraceableUpdates'
    | 'parentOf'
  >;
  readonly demand: StateDemand;
  /**
   * For each class of operations of unknown outcome: the first call and the last return among the operations that may
   * observe its effect.
   */
  readonly observedRanges: ReadonlyMap<number, { readonly first: number; readonly last: number }>;
  /** True if some operation's behavior is known only through `step`, which disables lookahead. */
  readonly hasOpaqueOperations: boolean;
}

/** A `SearchProblem` with the operations, classes and states that its numbers refer to. */
export interface CompiledProblem<S, I, O> extends SearchProblem {
  readonly givenOperations: PartitionOperations<I, O>;
  /** The index in `givenOperations` of each operation. Operations are numbered in call order. */
  readonly positions: Int32Array;
  readonly classes: OperationClasses<S, I, O>;
  readonly states: StateTable<S>;
}

export function isUnknown(operation: Operation): boolean {
  return operation.return === Infinity;
}

/** Returns the operations that compilation kept. */
export function keptOperations<S, I, O>({
  givenOperations,
  positions,
}: CompiledProblem<S, I, O>): Operation<I, O>[] {
  const { operations } = givenOperations;
  return Array.from(positions, (position) => operations[position]!);
}

export function compile<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  budget: Budget,
  hints = true,
): CompiledProblem<S, I, O> {
  const states = new StateTable<S>(model);
  const classes = new OperationClasses<S, I, O>(model, states, budget, hints);
  const initialState = states.intern(model.init());
  const columns = allocateColumns(operations.length);
  const { positions, classOf, call, return: end } = columns;
  for (let i = 0; i < operations.length; i++) {
    budget.tick();
    const operation = operations[i]!;
    positions[i] = i;
    call[i] = operation.call;
    end[i] = operation.return;
    const isLeftOut = isUnknown(operation) && changesNothing(model, operation);
    classOf[i] = isLeftOut ? NO_CLASS : classes.classify(operation);
  }
  return buildProblem(model, { operations }, columns, { states, classes, initialState }, budget);
}

/**
 * Like `compile`, for operations already recorded as rows. Appends are not supported. Operations that return at `until` or later
 * get an unknown outcome, and those that are called later are dropped.
 */
export function compileFromRows<S, I, O>(
  model: Model<S, I, O>,
  { givenOperations, kindOf, from, to, call, return: returns, states, initialState }: History<S, I, O>,
  budget: Budget,
  until = Infinity,
): CompiledProblem<S, I, O> {
  const end = until === Infinity ? returns : returns.map((time) => (time < until ? time : Infinity));
  const classes = new OperationClasses<S, I, O>(model, states, budget, true);
  const positions = new Int32Array(call.length);
  const classOf = new Int32Array(call.length);
  for (let i = 0; i < call.length; i++) {
    budget.tick();
    positions[i] = i;
    const kind = kindOf[i]!;
    const isLeftOut =
      call[i]! > until || (end[i] === Infinity && (kind === NOOP || kind === READ || kind === FAILED_CAS));
    classOf[i] = isLeftOut
      ? NO_CLASS
      : classes.classifyTransition(kind, from[i]!, to[i]!, end[i] !== Infinity);
  }
  const columns = { positions, classOf, call, return: end };
  return buildProblem(model, givenOperations, columns, { states, classes, initialState }, budget);
}

function buildProblem<S, I, O>(
  model: Model<S, I, O>,
  givenOperations: PartitionOperations<I, O>,
  columns: Columns,
  { states, classes, initialState }: Pick<CompiledProblem<S, I, O>, 'states' | 'classes' | 'initialState'>,
  budget: Budget,
): CompiledProblem<S, I, O> {
  const telling = sortByCallTime(columns);
  const all = buildEventLayout(telling);
  const horizon = new ObservationHorizon(model, states, classes, all, budget);
  const opaque =
    classes.kind.some((kind) => kind === OPAQUE || kind === PURE) ||
    (classes.kind.includes(UPDATE) && !model.lineage);
  const seen = observedRangesOf(classes, horizon, telling);
  const kept = opaque ? telling : dropUnobservedOperations(telling, seen, classes);
  const laid = kept === telling ? all : buildEventLayout(kept);
  // Dropping operations shifts the event positions, so the lookahead table (`ObservationHorizon`) must be rebuilt.
  const final = kept === telling ? horizon : new ObservationHorizon(model, states, classes, laid, budget);
  const seenNow = kept === telling ? seen : observedRangesOf(classes, final, kept);
  if (!opaque) mergeUnobservedWrites(kept, seenNow, classes.kind);
  const demand = new StateDemand(classes, final, states.size, laid, initialState);
  return {
    givenOperations,
    positions: kept.positions,
    ...laid,
    classes,
    states,
    initialState,
    horizon: final,
    demand,
    observedRanges: seenNow,
    hasOpaqueOperations: opaque,
  };
}

function changesNothing<S, I, O>(model: Model<S, I, O>, { input, output }: Operation<I, O>): boolean {
  const kind = model.effect?.(input, output)?.kind;
  return kind === 'noop' || kind === 'read' || kind === 'reject' || model.pure?.(input, output) === true;
}

type ObservedRanges = Map<number, { readonly first: number; readonly last: number }>;

function observedRangesOf<S, I, O>(
  { kind, to, contributionTests }: OperationClasses<S, I, O>,
  horizon: ObservationHorizon<S, I, O>,
  { classOf, return: end }: Columns,
): ObservedRanges {
  const observedRanges: ObservedRanges = new Map();
  for (let i = 0; i < classOf.length; i++) {
    const classNumber = classOf[i]!;
    if (end[i] !== Infinity || observedRanges.has(classNumber)) continue;
    if (kind[classNumber] === UPDATE)
      observedRanges.set(
        classNumber,
        horizon.observationRange(contributionTests[classNumber] ?? (() => true)),
      );
    else if (kind[classNumber] === OPAQUE)
      observedRanges.set(classNumber, { first: -1, last: NEVER_RETURNS });
    else
      observedRanges.set(classNumber, {
        first: horizon.firstObservingCallOf(to[classNumber]!),
        last: horizon.lastObservingReturnOf(to[classNumber]!),
      });
  }
  return observedRanges;
}

function hasUnobservedClass(observedRanges: ObservedRanges): boolean {
  for (const { last } of observedRanges.values()) if (last < 0) return true;
  return false;
}

function dropUnobservedOperations(
  columns: Columns,
  observedRanges: ObservedRanges,
  { kind, from }: SearchProblem['classes'],
): Columns {
  if (!hasUnobservedClass(observedRanges)) return columns;
  const { classOf, return: end } = columns;
  let rejects = 0;
  for (let i = 0; i < classOf.length; i++) if (kind[classOf[i]!] === FAILED_CAS) rejects++;
  const stays = new Int32Array(classOf.length);
  let staying = 0;
  const keptCounts = new Map<number, number>();
  for (let i = 0; i < classOf.length; i++) {
    const classNumber = classOf[i]!;
    if (end[i] === Infinity && observedRanges.get(classNumber)!.last < 0) {
      // Group interchangeable operations: any two unobserved writes, any two unobserved append-like operations, or two
      // cas operations of unknown outcome that expect the same state.
      const groupKey = kind[classNumber] === UNKNOWN_CAS ? from[classNumber]! : -kind[classNumber]!;
      const before = keptCounts.get(groupKey) ?? 0;
      keptCounts.set(groupKey, before + 1);
      if (before >= rejects) continue;
    }
    stays[staying++] = i;
  }
  return staying === classOf.length ? columns : selectRows(columns, stays.subarray(0, staying));
}

/**
 * Merges all unobserved writes of unknown outcome into one class, because no operation can distinguish their results.
 * Does the same for append-like operations.
 */
function mergeUnobservedWrites(
  { classOf, return: end }: Columns,
  observedRanges: ObservedRanges,
  kind: readonly number[],
): void {
  if (!hasUnobservedClass(observedRanges)) return;
  const one = new Map<number, number>();
  for (let i = 0; i < classOf.length; i++) {
    const classNumber = classOf[i]!;
    if (end[i] !== Infinity || (kind[classNumber] !== WRITE && kind[classNumber] !== UPDATE)) continue;
    if (observedRanges.get(classNumber)!.last >= 0) continue;
    const first = one.get(kind[classNumber]);
    if (first === undefined) one.set(kind[classNumber], classNumber);
    else classOf[i] = first;
  }
  for (const [classNumber, { last }] of observedRanges) {
    if (last < 0 && (one.get(kind[classNumber]!) ?? classNumber) !== classNumber)
      observedRanges.delete(classNumber);
  }
}
