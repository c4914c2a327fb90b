/** Explains a duplicate id from an id generator. */
import type { Subject } from './about.ts';
import { who, type Finding } from './say.ts';
import { isSame, shown } from './value.ts';

export function idIn({ last, acts }: Subject): Finding | undefined {
  const other = acts.find(
    (act) =>
      act !== last &&
      act.f === last.f &&
      act.outcome === 'ok' &&
      act.result !== null &&
      isSame(act.result, last.result),
  );
  if (other === undefined) return undefined;
  return {
    pattern: 'duplicate id',
    sentences: [`${shown(last.result)} was also returned to ${who(other)}.`],
  };
}
