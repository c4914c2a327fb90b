/** Checks a proof for tests, by enumerating orders. It shares no code with the searches, and suits histories with little concurrency. */
import { ILLEGAL, type Model, type Operation } from '../model.ts';

/** Returns whether the `needed` operations and some of the others have a legal order. States must be JSON. */
export function hasOrderWith<S, I, O>(
  model: Pick<Model<S, I, O>, 'init' | 'step'>,
  operations: readonly Operation<I, O>[],
  needed: readonly number[],
): boolean {
  const visited = new Set<string>();
  const search = (state: S, left: readonly Operation<I, O>[]): boolean => {
    const key = JSON.stringify([state, left.map(({ id }) => id)]);
    if (visited.has(key)) return false;
    visited.add(key);

    const due = Math.min(...left.filter(({ id }) => needed.includes(id)).map((one) => one.return));
    if (due === Infinity) return true;
    return left.some((next) => {
      const after = next.call <= due ? model.step(state, next.input, next.output) : ILLEGAL;
      return (
        after !== ILLEGAL &&
        search(
          after,
          left.filter((one) => one !== next && one.return >= next.call),
        )
      );
    });
  };
  return search(model.init(), operations);
}
