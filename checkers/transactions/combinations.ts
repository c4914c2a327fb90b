/** Yields every way to take one item from each list. The first combination has the first item of each. */
export function* combinations<T>(lists: readonly (readonly T[])[]): Generator<readonly T[]> {
  const picks = lists.map(() => 0);
  for (let at = 0; at >= 0;) {
    yield picks.map((pick, list) => lists[list]![pick]!);
    for (at = picks.length - 1; at >= 0 && ++picks[at]! === lists[at]!.length; at--) picks[at] = 0;
  }
}
