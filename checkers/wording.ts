/** Phrases shared by the proofs of checkers and by explanations. */

/** Formats nanoseconds since the start of the run: `12.034 s`. */
export function formatNsAsSeconds(ns: number): string {
  return `${(ns / 1e9).toFixed(3)} s`;
}

export function formatOccurrenceCount(count: number): string {
  return count === 1 ? 'once' : count === 2 ? 'twice' : `${count} times`;
}
