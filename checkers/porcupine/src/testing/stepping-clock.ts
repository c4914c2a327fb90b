import { onTestFinished } from 'vitest';

/** Advances `performance.now()` by 2 ms per call until the test ends, so a timeout does not depend on the machine. */
export function useSteppingClock(): void {
  const { now } = performance;
  let time = performance.now();
  performance.now = () => (time += 2);
  onTestFinished(() => void (performance.now = now));
}
