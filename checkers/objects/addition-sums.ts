/** The additions from which the bounds of a counter's value follow. */

export interface Addition {
  readonly invocationIndex: number;
  readonly delta: number;
  /** Infinity unless it succeeded. */
  completionIndex: number;
  hasFailed: boolean;
}

export type AdditionSums = {
  readonly initial: number;
  /** Those that the value must include. `last` is the invocation of the one that was acknowledged last. */
  readonly certain: { readonly count: number; readonly sum: number; readonly last: number | null };
  /** The others that it may include, with the totals of their increments and of their decrements. */
  readonly possible: { readonly count: number; readonly up: number; readonly down: number };
};

/** Sums the additions that were acknowledged before op `from`, and those that may have taken effect by op `until`. */
export function sumAdditions(
  initial: number,
  additions: Iterable<Addition>,
  from: number,
  until: number,
): AdditionSums {
  const certain = { count: 0, sum: 0 };
  const possible = { count: 0, up: 0, down: 0 };
  let last: Addition | undefined;

  for (const addition of additions) {
    const { invocationIndex, completionIndex, hasFailed, delta } = addition;
    if (hasFailed || invocationIndex > until) continue;
    if (completionIndex < from) {
      certain.count++;
      certain.sum += delta;
      if (completionIndex > (last?.completionIndex ?? -1)) last = addition;
    } else {
      possible.count++;
      possible[delta > 0 ? 'up' : 'down'] += Math.abs(delta);
    }
  }
  return { initial, certain: { ...certain, last: last?.invocationIndex ?? null }, possible };
}
