/** Formats an isolation violation, with one anomaly for each of the weakest violated levels. */
import chalk from 'chalk';
import { describeOrigin } from '../../../checkers/transactions/explain.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { inOwnTerms, type Origins } from '../../../history/origins.ts';
import { headingOf, similarCountSuffix, extractTransactionProofs } from '../../judge/explain/proofs.ts';
import { UNLIMITED_SIZE, type TerminalSize, wrapText } from './terminal-size.ts';
import { cycleDrawing } from './cycle-drawing.ts';
import { printable } from '../../../platform/text/printable.ts';
import { displayWidth, padToWidth, widest } from '../../../platform/text/width.ts';

export function transactionLines(
  check: CheckResult,
  { columns }: TerminalSize = UNLIMITED_SIZE,
  origins?: Origins,
): readonly string[] {
  return extractTransactionProofs([check]).flatMap((proof) => {
    const { level, sentences, transactions, circle, more, statements = [] } = proof;
    const clients = transactions.map(({ process }) => printable(inOwnTerms(`process ${process}`, origins)));
    const width = widest(clients);
    return [
      '',
      `${chalk.bold(printable(headingOf(proof)))} ${chalk.dim(`rules out ${level}${similarCountSuffix(more)}`)}`,
      ...transactions.flatMap((row, at) => {
        const { steps } = row;
        const prefix = `  T${at + 1}  ${padToWidth(clients[at]!, width)}  `;
        const ops = printable(inOwnTerms(describeOrigin(row), origins));
        return wrapText(
          `${prefix}${printable(steps)}  ${chalk.dim(ops)}`,
          columns,
          ' '.repeat(displayWidth(prefix)),
        );
      }),
      ...sentences.flatMap((sentence) =>
        wrapText(`  ${printable(inOwnTerms(sentence, origins))}`, columns, '    '),
      ),
      ...cycleDrawing({ circle }).map((line) => `    ${printable(line)}`),
      ...statements.map((line) => chalk.dim(`  ${printable(line)}`)),
    ];
  });
}
