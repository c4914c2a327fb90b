/** Joins the operations of a counterexample with those that only its explanation cites, so that words and picture agree. */
import type { CounterexampleDetails, OperationDetails } from '../../checkers/linearizable/details.ts';
import { indicesInText } from '../../checkers/named-operations.ts';
import type { ContextRow } from '../judge/explain/context-rows.ts';
import type { Explanation } from '../judge/explain/index.ts';

export type Citations = Pick<Explanation, 'sentences' | 'context'>;

export interface ProofRow extends ContextRow, Pick<OperationDetails, 'needed' | 'outcome' | 'result'> {
  /** A view that abridges the proof must keep such a row. */
  readonly isCited: boolean;
}

/** Returns the rows in the order of their invocations. */
export function proofRowsOf(
  { operations }: CounterexampleDetails,
  explanation: Citations | null | undefined,
): readonly ProofRow[] {
  const cited = new Set(explanation?.sentences.flatMap(indicesInText));
  const context = (explanation?.context ?? []).map((row): Omit<ProofRow, 'isCited'> => ({
    ...row,
    needed: false,
    outcome: row.complete === null ? 'unknown' : 'known',
    result: null,
  }));
  return [...operations, ...context]
    .map((row) => ({ ...row, isCited: cited.has(row.invoke) }))
    .sort((a, b) => a.invoke - b.invoke);
}
