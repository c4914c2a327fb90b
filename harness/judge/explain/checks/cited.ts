/** Explains a violation by the rule that it breaks and by the operations that the checker's result cites. */
import { operationsOfProof } from '../../../../checkers/proofs.ts';
import { entryOfCheck, traitsOfCheck } from '../../../../checkers/catalogue.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { capitalize, outcomeSentence, type ViolationExplainer } from './topic.ts';

const MAX_CITED_OPS = 6;

export function citedOperationsExplainer(check: CheckResult): ViolationExplainer {
  const { checker, summary } = check;
  const { failing } = operationsOfProof(check);
  const rule = entryOfCheck(checker)?.summary;
  const { proof, generalPattern } = traitsOfCheck(checker);
  return {
    explain(operations) {
      const citedOperations = operations.filter(
        ({ op, end }, at) =>
          at >= operations.length - MAX_CITED_OPS || op === failing[0] || end === failing[0],
      );
      return {
        pattern:
          (proof === 'stall' || proof === 'counterexample' || proof === 'elements'
            ? check.anomalies?.[0]?.kind
            : undefined) ??
          generalPattern ??
          `${checker} violation`,
        sentences: [
          ...(rule === undefined ? [] : [`The check \`${checker}\` requires: ${rule}.`]),
          `${capitalize(`result: ${summary}`)}.`,
          ...citedOperations.map(outcomeSentence),
        ],
        citedOperations,
      };
    },
  };
}
