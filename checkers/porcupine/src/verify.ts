/** Verifies a linearization against the model and real-time order, independently of the search. */
import { buildIdIndex, UNKNOWN_ID } from './structures/ids.ts';
import { ILLEGAL, type Model, type GivenOperation } from './model.ts';
import { checkCurrentDeadline } from './budget.ts';
import { withIds } from './events.ts';
import { operationsToArray } from './split.ts';

/**
 * Returns why `order` (ids) is not a linearization of `operations`, or undefined if it is one. In a linearization,
 * every step is legal, every operation of known outcome occurs once, every other operation occurs at most once, and no
 * operation follows an operation that was called after its return.
 */
export function verifyWitness<S, I, O>(
  model: Model<S, I, O>,
  given: readonly GivenOperation<I, O>[],
  order: readonly number[],
): string | undefined {
  const operations = operationsToArray(withIds(given));
  const ids = buildIdIndex(operations);
  const isPlaced = new Uint8Array(operations.length);
  const calls = new Float64Array(order.length);
  const returns = new Float64Array(order.length);
  let state = model.init();
  for (let i = 0; i < order.length; i++) {
    const place = ids.find(order[i]!);
    if (place === UNKNOWN_ID || isPlaced[place]) return verificationErrors.occursTwice(order[i]!);
    isPlaced[place] = 1;
    const { input, output, call, return: end } = operations[place]!;
    calls[i] = call;
    returns[i] = end;
    checkCurrentDeadline();
    const next = model.step(state, input, output);
    if (next === ILLEGAL) return verificationErrors.illegal(order[i]!);
    state = next;
  }
  for (let place = 0; place < operations.length; place++) {
    if (isPlaced[place]) continue;
    const { id, return: end } = operations[place]!;
    if (end !== Infinity) return verificationErrors.missing(id);
  }
  let firstReturn = Infinity;
  for (let i = order.length - 1; i >= 0; i--) {
    // `firstReturn` is the earliest return time among the later operations of the linearization.
    if (firstReturn < calls[i]!) return verificationErrors.tooLate(order[i]!);
    firstReturn = Math.min(firstReturn, returns[i]!);
  }
  return undefined;
}

/** Error messages for a failed verification. Each function takes the id of the offending operation. */
export const verificationErrors = {
  occursTwice: (id: number): string => `operation ${id} occurs twice or is not in the history`,
  illegal: (id: number): string => `operation ${id} is not legal in its place`,
  missing: (id: number): string => `operation ${id} is missing`,
  tooLate: (id: number): string => `operation ${id} was called after a later one returned`,
};
