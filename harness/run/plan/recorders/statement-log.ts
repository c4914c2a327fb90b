/** Records the statements of SQL clients, and adds them to the proofs of a verdict. */
import { violationDetailsOf } from '../../../../checkers/details.ts';
import type { TransactionsDetails } from '../../../../checkers/transactions/transactions.ts';
import type { Op } from '../../../../history/op.ts';
import type { Trace } from '../../../../systems/contract.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import type { RunFolder } from '../../../store/run-folder.ts';
import { readStatements, findStatementsFile, type OpStatements } from '../../../store/statements.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import { formatStatementResult, statementLine } from '../../../../platform/text/statements.ts';
import { LineFile } from './line-file.ts';

const MAX_BYTES = 512 * 2 ** 20;

export class StatementLog {
  readonly #openFile: () => LineFile;
  /** Converts the clients' clock to the run's. */
  readonly #offset: number;
  #file: LineFile | undefined;

  constructor(folder: RunFolder, timeline: Timeline, onError: (error: unknown) => void) {
    this.#openFile = () => new LineFile(folder.statements, MAX_BYTES, onError);
    this.#offset = timeline.now() - performance.now();
  }

  record(invocation: number, { index, type, node }: Op, { session, statements }: Trace): void {
    const ms = (time: number): number => Math.round((time + this.#offset) * 1000) / 1000;
    const timed = statements.map((one) => ({
      ...one,
      sent: ms(one.sent),
      ...(one.answered !== undefined && { answered: ms(one.answered) }),
    }));
    this.#file ??= this.#openFile();
    this.#file.write(JSON.stringify({ op: invocation, end: index, type, node, session, statements: timed }));
  }

  close(): void {
    this.#file?.close();
  }
}

/** Gives each proof the `statements` of its transactions, in the order in which they were sent. */
export async function addStatementsToProofs(
  checks: RunVerdict['checks'],
  history: string,
): Promise<RunVerdict['checks']> {
  const details = violationDetailsOf(checks, 'transactions');
  const file = findStatementsFile(history);
  if (details === undefined || file === undefined) return checks;
  const begins = new Set(
    [...details.broken, ...details.others].flatMap(({ transactions }) =>
      transactions.map(({ begin }) => begin),
    ),
  );
  const records = await readStatements(file, (index) => begins.has(index));
  const annotated = (proofs: TransactionsDetails['broken']) =>
    proofs.map((proof) => ({
      ...proof,
      statements: statementLines(
        proof.transactions.map(({ begin }) => records.find(({ op }) => op === begin)),
      ),
    }));
  const extended = { ...details, broken: annotated(details.broken), others: annotated(details.others) };
  return checks.map((one) => (one.checker === 'transactions' ? { ...one, details: extended as never } : one));
}

function statementLines(transactions: readonly (OpStatements | undefined)[]): readonly string[] {
  return transactions
    .flatMap((record, at) => record?.statements.map((statement) => ({ statement, at })) ?? [])
    .sort((a, b) => a.statement.sent - b.statement.sent)
    .map(({ statement, at }) =>
      statementLine(statement.text, `T${at + 1}`, formatStatementResult(statement)),
    );
}
