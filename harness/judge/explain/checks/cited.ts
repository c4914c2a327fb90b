/** Explains a violation by the rule that it breaks and by the operations that the checker's result cites. */
import { operationsOfProof } from '../../../../checkers/proofs.ts';
import { entryOfCheck, traitsOfCheck } from '../../../../checkers/catalogue.ts';
import { capitalize, outcomeSentence, type ViolationExplainer } from './topic.ts';

const MAX_CITED_OPS = 6;

export const citedOperationsExplainer: ViolationExplainer = (check, operations) => {
  const { checker, summary } = check;
  const { failing, involved } = operationsOfProof(check);
  const rule = entryOfCheck(checker)?.summary;
  const { proof, generalPattern } = traitsOfCheck(checker);
  const ofProof = operations.filter(({ op, end }) => involved.includes(op) || involved.includes(end));
  const citedOperations = ofProof.filter(
    ({ op, end }, at) => at >= ofProof.length - MAX_CITED_OPS || op === failing[0] || end === failing[0],
  );
  return {
    pattern:
      (proof === 'stall' || proof === 'counterexample' || proof === 'elements' || proof === 'unreadable key'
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
};
