/**
 * A timer that never fires early. `setTimeout` cuts fractions of a millisecond off and counts from
 * the turn's cached time, so alone it can fire up to two milliseconds before its time.
 */
/** Maximum delay in ms. `setTimeout` fires immediately for longer delays. */
const MAX_DELAY_MS = 2 ** 31 - 1;

export function setTimer(delay: number, fire: () => void): () => void {
  const due = performance.now() + delay;
  const check = () => {
    const left = due - performance.now();
    if (left > 0) timeout = setTimeout(check, Math.min(MAX_DELAY_MS, Math.ceil(left)));
    else fire();
  };
  let timeout = setTimeout(check, Math.min(MAX_DELAY_MS, Math.ceil(delay)));
  return () => clearTimeout(timeout);
}
