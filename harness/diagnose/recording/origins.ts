/** Adds to late events the lines of JavaScript or Python that asked for them. See `tracer/probes/origins/README.md`. */
import type { HeldThread, Hold } from '../../../tracer/index.ts';

/** Shrinking has left each delay barely long enough, and a run that finds origins has another schedule. */
const DELAY_FACTORS = [1, 2, 4, 8];
/** A longer list would hardly take place again. */
const MAX_HOLDS = 8;

export const isSameHold = (one: Hold, other: Hold): boolean =>
  (['node', 'binary', 'at', 'from', 'pass'] as const).every((field) => one[field] === other[field]);

/** `rerun` runs a list of holds with `findsOrigins`, and resolves with those that took place if the failure recurs. */
export async function withOrigins(
  held: readonly HeldThread[],
  rerun: (list: readonly Hold[]) => Promise<readonly HeldThread[] | undefined>,
): Promise<readonly HeldThread[]> {
  if (held.length > MAX_HOLDS || !held.some(({ isInInterpreter }) => isInInterpreter)) return held;
  for (const factor of DELAY_FACTORS) {
    // The failure must still be reported if the rerun is interrupted or cannot start.
    const found = await rerun(held.map(({ hold }) => ({ ...hold, for: hold.for * factor }))).catch(
      () => undefined,
    );
    if (found?.length === held.length)
      return held.map((one) => ({
        ...one,
        origin: found.find(({ hold }) => isSameHold(hold, one.hold))?.origin,
      }));
  }
  return held;
}
