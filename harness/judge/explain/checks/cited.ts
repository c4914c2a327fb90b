/** Explains a violation by the rule that it breaks and by the operations that the checker's result cites. */
import { operationsOfProof } from '../../../../checkers/proofs.ts';
import { entryOfCheck, traitsOfCheck } from '../../../../checkers/catalogue.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { capitalize, outcomeSentence, type ViolationExplainer } from './topic.ts';

const MAX_CITED_OPS = 6;

export function citedOperationsExplainer(check: CheckResult): ViolationExplainer {
  const { checker, summary } = check;
  const citedIndices = new Set([...indicesInText(summary), ...operationsOfProof(check)]);
  const rule = entryOfCheck(checker)?.summary;
  const { proof, generalPattern } = traitsOfCheck(checker);
  return {
    retain: (operation, completion = -1) =>
      citedIndices.has(operation.op) || citedIndices.has(completion) ? operation : undefined,
    explain(operations) {
      const citedOperations = operations.slice(-MAX_CITED_OPS);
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

/** Extracts op indices from phrases such as `op 3`, `ops 3, 7` and `ops 3 and 7`. */
function indicesInText(text: string): readonly number[] {
  return [...text.matchAll(/\bops? (\d+(?:(?:, | and )\d+(?=[,)]| and))*)/g)].flatMap(([, list]) =>
    list!.split(/\D+/).map(Number),
  );
}
