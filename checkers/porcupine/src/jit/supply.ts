/**
 * Proves in one pass, without a search, that an operation observed a state that nothing could have supplied.
 *
 * Let R be a read or a successful compare-and-set (cas) that found the state v. Let F be an operation that returned
 * before R was called, and right after which the state was not v. In every linearization, a *supplier* of v (a write or
 * cas that changes the state to v) takes effect in R's *window*, from the call of F to the return of R. If there is no
 * F and v is not the initial state, the window starts with the history.
 *
 *     w(1) ok · w(2) ok · r → 1        the only supplier of 1 returned before the window
 *
 * A window that no supplier of known outcome overlaps needs one of unknown outcome. Each takes effect at most once, so
 * the history is invalid if it has more such windows, all disjoint, than such suppliers were called.
 */
import { CAS, FAILED_CAS, NONE, OPAQUE, READ, UNKNOWN_CAS, UPDATE, WRITE } from '../structures/kinds.ts';
import type { SearchProblem } from './compile.ts';

/**
 * Returns the operations that bound those windows, or undefined if there is no such proof. Only operations that satisfy
 * `mayBound` serve as R or F, so the proof holds whether or not the others took effect.
 */
export function findUnsuppliedState(
  problem: SearchProblem,
  mayBound?: (operation: number) => boolean,
): readonly number[] | undefined {
  const { events, classOf, slotOf, slots, returnedAt, states, initialState } = problem;
  const { kind, from, to } = problem.classes;
  // Such an operation may supply any state.
  if (kind.includes(OPAQUE) || kind.includes(UPDATE)) return undefined;
  // By state. All times are positions in `events`.
  const suppliedUntil = new Int32Array(states.size).fill(NONE);
  const spareSuppliers = new Int32Array(states.size);
  const lastRejectingCall = new Int32Array(states.size).fill(NONE);
  const windowBounds = new Map<number, number[]>();
  // By slot.
  const calledAt = new Int32Array(slots);
  const windowStart = new Int32Array(slots);
  // Of the returned operations that determine the state: the latest call, its state, and the latest with another state.
  let lastCall = NONE;
  let lastState = NONE;
  let lastOtherCall = NONE;
  for (let event = 0; event < events.length; event++) {
    const operation = events[event]! >> 1;
    const slot = slotOf[operation]!;
    const classNumber = classOf[operation]!;
    const action = kind[classNumber]!;
    const found = from[classNumber]!;
    const left = action === READ ? found : to[classNumber]!;
    const observes = action === READ || action === CAS;
    if ((events[event]! & 1) === 0) {
      if (action === WRITE || ((action === CAS || action === UNKNOWN_CAS) && left !== found)) {
        if (slot < 0) spareSuppliers[left]!++;
        else suppliedUntil[left] = Math.max(suppliedUntil[left]!, returnedAt[operation]!);
      }
      if (slot < 0) continue;
      calledAt[slot] = event;
      if (observes)
        windowStart[slot] = Math.max(
          found === lastState ? lastOtherCall : lastCall,
          lastRejectingCall[found]!,
        );
      continue;
    }
    if (mayBound?.(operation) === false) continue;
    const start = windowStart[slot]!;
    if (observes && suppliedUntil[found]! <= start && (start !== NONE || found !== initialState)) {
      const bounds = windowBounds.getOrInsert(found, []);
      if (start !== NONE) bounds.push(events[start]! >> 1);
      bounds.push(operation);
      if (spareSuppliers[found]!-- === 0) return bounds;
      suppliedUntil[found] = event;
    }
    const call = calledAt[slot]!;
    if (action === FAILED_CAS) lastRejectingCall[found] = Math.max(lastRejectingCall[found]!, call);
    else if (observes || action === WRITE) {
      if (left !== lastState) lastOtherCall = Math.max(lastOtherCall, Math.min(call, lastCall));
      if (call > lastCall) {
        lastCall = call;
        lastState = left;
      }
    }
  }
  return undefined;
}
