/**
 * Replays a counterexample's orders step by step. Each step has the object's state, the states that any order could
 * reach in as many steps, and why each remaining operation can or cannot come next. An operation is blocked if another
 * remaining one completed before it began, or if the model rejects its result.
 */
import { ILLEGAL, sameContent, type Model } from 'porcupine-ts';
import { withoutTags } from '../../../history/notation.ts';
import type { CounterexampleDetails, OperationDetails } from '../../../checkers/linearizable/linearizable.ts';
import type { LinearizationOrder, OrderStep } from '../page/data.ts';

/** Operations for which null is a result. */
const READ_FUNCTIONS = ['read', 'get'];
const MAX_ORDERS = 4;
/** Limits on the order prefixes searched per step, and on the states listed. */
const MAX_PREFIXES = 500;
const MAX_STATES = 8;

export function buildLinearizationOrders(
  { operations, configurations, blocked }: CounterexampleDetails,
  checkedModel: Model,
): readonly LinearizationOrder[] {
  const first = operations.find(({ invoke }) => invoke === configurations[0]?.linearized[0]);
  const model = startingAt(first, checkedModel);
  const { reachable, longest } = searchOrders(operations, blocked, model);
  // The check may have set aside when some operations completed, and a reader would not.
  const possible = configurations
    .map(({ linearized }) => linearized)
    .filter((order) => respectsRealTime(order, operations));
  const orders = possible.length === 0 && configurations.length > 0 ? [longest] : possible;
  return orders.slice(0, MAX_ORDERS).map((linearized) => {
    const steps: OrderStep[] = [];
    let state: unknown = model.init();
    let left = [...operations];
    const add = (operation: number | undefined): void => {
      steps.push(
        buildOrderStep(operation, state, left, model, reachable[steps.length] ?? { states: [], more: true }),
      );
    };
    add(undefined);
    for (const id of linearized) {
      const operation = left.find(({ invoke }) => invoke === id);
      if (operation === undefined) break;
      const next = applyOperation(model, state, operation);
      if (next === ILLEGAL) break;
      state = next;
      left = left.filter((other) => other !== operation);
      add(id);
    }
    return { steps };
  });
}

/** A proof may begin with an operation whose result tells the state, such as a read of a counter, and omit what led there. */
function startingAt(first: OperationDetails | undefined, model: Model): Model {
  const effect = first && model.effect?.(...inputAndOutputOf(first));
  if (effect?.kind !== 'read' && effect?.kind !== 'cas') return model;
  return { ...model, init: () => ('from' in effect ? effect.from : effect.state) };
}

function respectsRealTime(order: readonly number[], operations: readonly OperationDetails[]): boolean {
  let left = operations;
  return order.every((id) => {
    const operation = left.find(({ invoke }) => invoke === id);
    left = left.filter((other) => other !== operation);
    return operation !== undefined && mustComeBefore(operation, left) === undefined;
  });
}

function buildOrderStep(
  operation: number | undefined,
  state: unknown,
  left: readonly OperationDetails[],
  model: Model,
  reachable: OrderStep['reachable'],
): OrderStep {
  return {
    ...(operation !== undefined && { operation }),
    state: describeState(model, state),
    reachable,
    remaining: left.map((one) => {
      const first = mustComeBefore(one, left);
      if (first !== undefined) {
        return {
          operation: one.invoke,
          possible: false,
          why: `op ${first.invoke} completed before this operation began and must come first`,
        };
      }
      if (applyOperation(model, state, one) === ILLEGAL) {
        return {
          operation: one.invoke,
          possible: false,
          why: 'its result does not fit the current state',
        };
      }
      const isResultUnused = one.outcome === 'unknown' && one.complete !== null;
      const why = `it could come next${isResultUnused ? '; the proof does not use its result' : ''}`;
      return { operation: one.invoke, possible: true, why };
    }),
  };
}

/** Returns an operation in `left` that completed before `one` was invoked, if any. */
function mustComeBefore(
  one: OperationDetails,
  left: readonly OperationDetails[],
): OperationDetails | undefined {
  return left.find((other) => other !== one && other.complete !== null && other.complete < one.invoke);
}

/**
 * Returns the reachable states for each number of linearized operations, from 0. Prefixes with the same state and the
 * same remaining operations are equivalent and are searched once. Also returns a longest order without `blocked`.
 */
function searchOrders(
  operations: readonly OperationDetails[],
  blocked: number,
  model: Model,
): { readonly reachable: readonly OrderStep['reachable'][]; readonly longest: readonly number[] } {
  const layers: OrderStep['reachable'][] = [];
  let beginnings: readonly OrderPrefix[] = [
    { state: model.init(), order: [], remainingOperations: operations },
  ];
  let longest: readonly number[] = [];
  let hasMore = false;
  const isSame = model.equal?.bind(model) ?? sameContent;
  while (beginnings.length > 0) {
    const states = [...new Set(beginnings.map(({ state }) => describeState(model, state)))];
    layers.push({ states: states.slice(0, MAX_STATES), more: hasMore || states.length > MAX_STATES });
    longest = beginnings.find(({ order }) => !order.includes(blocked))?.order ?? longest;
    const next = new Map<string, OrderPrefix[]>();
    let count = 0;
    for (const { state, order, remainingOperations } of beginnings) {
      for (const one of remainingOperations) {
        if (mustComeBefore(one, remainingOperations) !== undefined) continue;
        const after = applyOperation(model, state, one);
        if (after === ILLEGAL) continue;
        const rest = remainingOperations.filter((other) => other !== one);
        const name = rest.map(({ invoke }) => invoke).join(' ');
        const alike = next.get(name) ?? [];
        if (alike.some((other) => isSame(other.state, after))) continue;
        if (count++ >= MAX_PREFIXES) {
          hasMore = true;
          continue;
        }
        next.set(name, [
          ...alike,
          { state: after, order: [...order, one.invoke], remainingOperations: rest },
        ]);
      }
    }
    beginnings = [...next.values()].flat();
  }
  return { reachable: layers, longest };
}

interface OrderPrefix {
  readonly state: unknown;
  readonly order: readonly number[];
  readonly remainingOperations: readonly OperationDetails[];
}

function describeState(model: Model, state: unknown): string {
  return withoutTags(model.describeState?.(state) ?? String(state));
}

function applyOperation(model: Model, state: unknown, op: OperationDetails): unknown {
  return model.step(state, ...inputAndOutputOf(op));
}

/** Rebuilds the arguments that the model's `step` got during the check. They must match those of `checkers/linearizable/operations.ts`. */
function inputAndOutputOf(op: OperationDetails): [input: unknown, output: unknown] {
  const { f, value, result, outcome, process } = op;
  const input = { f, process, ...(value !== null && { value }) };
  if (outcome === 'unknown') return [input, undefined];
  const output =
    f === 'cas' && typeof result === 'boolean'
      ? { ok: result }
      : READ_FUNCTIONS.includes(op.f) || result !== null
        ? { value: result }
        : {};
  return [input, output];
}
