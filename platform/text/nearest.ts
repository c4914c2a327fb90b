/** Finds the closest match for "did you mean" suggestions. */

/** The maximum length of a word for which a suggestion is made. */
const MAX_WORD_LENGTH = 60;

/**
 * Returns the candidate with the smallest Damerau-Levenshtein distance, if at most a third of the letters differ.
 * Otherwise returns the only candidate that contains `word`, if there is exactly one.
 */
export function findClosestWord(word: string, candidates: readonly string[]): string | undefined {
  if (word.length === 0 || word.length > MAX_WORD_LENGTH) return undefined;
  const lower = word.toLowerCase();
  let best: string | undefined;
  let fewest = Infinity;
  for (const candidate of candidates) {
    const slips = editDistance(lower, candidate.toLowerCase());
    const longer = Math.max(word.length, candidate.length);
    if (slips < fewest && slips < longer && slips <= Math.max(1, Math.floor(longer / 3))) {
      best = candidate;
      fewest = slips;
    }
  }
  if (best !== undefined || word.length < 3) return best;
  const containing = candidates.filter((candidate) => candidate.toLowerCase().includes(lower));
  return containing.length === 1 ? containing[0] : undefined;
}

/** Optimal string alignment distance: no substring is edited twice. */
function editDistance(a: string, b: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const isSame = a[i - 1] === b[j - 1];
      let cost = Math.min(last[j]! + 1, row[j - 1]! + 1, last[j - 1]! + (isSame ? 0 : 1));
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
        cost = Math.min(cost, beforeLast[j - 2]! + 1);
      }
      row.push(cost);
    }
    beforeLast = last;
    last = row;
  }
  return last[b.length]!;
}
