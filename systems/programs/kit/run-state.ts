/**
 * State that the clients and hooks of one run share. One process may serve several runs in turn, so a module must not
 * keep such state in a plain variable.
 */

const resetCallbacks: (() => void)[] = [];

/** Returns a function that gives the current run's state, which `create` makes on first use. */
export function definePerRunState<State extends object>(create: () => State): () => State {
  let state: State | undefined;
  resetCallbacks.push(() => (state = undefined));
  return () => (state ??= create());
}

/** Call before each run. */
export function resetRunState(): void {
  for (const reset of resetCallbacks) reset();
}
