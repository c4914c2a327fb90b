/**
 * Verifies a linearization against the recorded rows, independently of the search. Each row was checked against the
 * model when the row was written (see `structures/rows.ts`).
 */
import { UNKNOWN_CAS, CAS, NOOP, READ, FAILED_CAS, WRITE } from './structures/kinds.ts';
import type { Columns } from './structures/rows.ts';
import type { verificationErrors } from './verify.ts';

/** A verification error. `operation` is the position of the offending operation. */
export interface VerificationFailure {
  readonly operation: number;
  readonly kind: keyof typeof verificationErrors;
}

/**
 * Returns why `order` is not a linearization, or undefined if it is one. In a linearization, every step is legal, every
 * operation of known outcome occurs once, every other operation occurs at most once, and no operation follows an
 * operation that was called after its return. Operations are positions and states are numbers. Appends are not
 * supported.
 */
export function verifyRowLinearization(
  columns: Columns,
  initial: number,
  order: Int32Array,
): VerificationFailure | undefined {
  const { call, return: end } = columns;
  const isPlaced = new Uint8Array(call.length);
  let state = initial;
  let lastCall = -Infinity;
  for (const operation of order) {
    if (isPlaced[operation] !== 0) return { operation, kind: 'occursTwice' };
    isPlaced[operation] = 1;
    // `lastCall` is the latest call time among the earlier operations of the linearization.
    if (end[operation]! < lastCall) return { operation, kind: 'tooLate' };
    if (call[operation]! > lastCall) lastCall = call[operation]!;
    state = stateAfter(columns, operation, state);
    if (state === ILLEGAL_STATE) return { operation, kind: 'illegal' };
  }
  for (let operation = 0; operation < end.length; operation++)
    if (isPlaced[operation] === 0 && end[operation] !== Infinity) return { operation, kind: 'missing' };
  return undefined;
}

const ILLEGAL_STATE = -1;

function stateAfter({ kindOf, from, to }: Columns, operation: number, state: number): number {
  switch (kindOf[operation]) {
    case NOOP:
      return state;
    case READ:
      return state === from[operation] ? state : ILLEGAL_STATE;
    case FAILED_CAS:
      return state === from[operation] ? ILLEGAL_STATE : state;
    case WRITE:
      return to[operation]!;
    case CAS:
      return state === from[operation] ? to[operation]! : ILLEGAL_STATE;
    case UNKNOWN_CAS:
      return state === from[operation] ? to[operation]! : state;
    default:
      return ILLEGAL_STATE;
  }
}
