import { describeOrigin } from '../../../checkers/transactions/explain.ts';
import { cycleDrawing } from '../terminal/cycle-drawing.ts';
import type { TransactionProof } from '../page/data.ts';
import { extractTransactionProofs, headingOf, similarCountSuffix } from '../../judge/explain/proofs.ts';

/** Converts the proofs for the HTML report. */
export function proofsForHtmlReport(
  checks: Parameters<typeof extractTransactionProofs>[0],
): readonly TransactionProof[] {
  return extractTransactionProofs(checks).map((proof) => ({
    name: headingOf(proof),
    level: `${proof.level}${similarCountSuffix(proof.more)}`,
    transactions: proof.transactions.map((row) => ({
      process: row.process,
      steps: row.steps,
      origin: describeOrigin(row),
    })),
    sentences: proof.sentences,
    picture: [...cycleDrawing(proof), ...(proof.statements?.length ? ['', ...proof.statements] : [])],
  }));
}
