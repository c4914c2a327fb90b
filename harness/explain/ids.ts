/** Explains a duplicate id from an id generator. */
import type { Subject } from './about.ts';
import { describeProcess, type ViolationText } from './say.ts';
import { isSame, shown } from './value.ts';

export function explainDuplicateId({ last, acts }: Subject): ViolationText | undefined {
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
    sentences: [`${shown(last.result)} was also returned to ${describeProcess(other)}.`],
  };
}
