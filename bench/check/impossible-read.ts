import type { Op } from '../../history/op.ts';

/**
 * Changes the first read that completes at index `from` or later to return -1, or -1 for each account. Nobody writes a
 * negative number, and balances add up to 0.
 */
export function* injectImpossibleRead(
  history: Iterable<Op>,
  from: number,
  onInjected: () => void,
): Generator<Op> {
  let isInjected = false;
  for (const op of history) {
    if (isInjected || op.index < from || op.f !== 'read' || op.type !== 'ok') yield op;
    else {
      isInjected = true;
      onInjected();
      yield { ...op, value: Array.isArray(op.value) ? op.value.map(() => -1) : -1 };
    }
  }
}
