/** Collects from a run folder what a reproducer needs. */
import { violationDetailsOf } from '../../../checkers/details.ts';
import { titleOf } from '../../../checkers/transactions/explain.ts';
import { isList, getOwnProperty } from '../../../history/json.ts';
import type { Op } from '../../../history/op.ts';
import { readOps } from '../../../history/reader.ts';
import { isReadStep } from '../../../systems/programs/kit/outcome.ts';
import { readStatements, findStatementsFile } from '../../store/statements.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { AnomalyEvidence, RecordedTransaction } from './reproducer.ts';

/** Maximum number of transactions to collect in addition to those of the proof. The latest are kept. */
const MAX_OTHER_TRANSACTIONS = 150;

/** Returns undefined unless the run has recorded statements and violates its isolation level. */
export async function collectEvidence(
  history: string,
  { checks }: RunVerdict,
  budget: number,
): Promise<AnomalyEvidence | undefined> {
  const details = violationDetailsOf(checks, 'transactions');
  const file = findStatementsFile(history);
  if (details === undefined || file === undefined) return undefined;
  const { level, broken } = details;
  const proof = broken[0]!;
  const until = Math.max(...proof.transactions.map(({ begin, end }) => end ?? begin));
  const invocations = new Map<number, Op>();
  const actions: Op[] = [];
  await readOps(history, (op) => {
    if (op.f.startsWith('do.')) actions.push(op);
    else if (op.type === 'invoke' && op.f === 'txn' && op.index <= until) invocations.set(op.index, op);
  });
  const stepsAt = (index: number) =>
    (invocations.get(index)?.value ?? []) as unknown as RecordedTransaction['steps'];
  const keyOf = ([, key]: RecordedTransaction['steps'][number]): string => String(isList(key) ? key[0] : key);
  const members = proof.transactions.map(({ begin }) => begin);
  const keys = new Set(members.flatMap((index) => stepsAt(index).map(keyOf)));
  const writers = [...invocations.keys()].filter(
    (index) =>
      !members.includes(index) &&
      stepsAt(index).some((step) => !isReadStep(step[0]) && keys.has(keyOf(step))),
  );
  const relevantTransactions = [...members, ...writers.slice(-MAX_OTHER_TRANSACTIONS)];
  const isWanted = new Set(relevantTransactions);
  const records = await readStatements(file, (index) => isWanted.has(index));
  const transactions = relevantTransactions.flatMap((index) =>
    records
      .filter(({ op, statements }) => op === index && statements.length > 0)
      .map(({ session, statements }) => ({ steps: stepsAt(index), session, statements })),
  );
  const times = transactions.flatMap(({ statements }) => statements.map(({ sent }) => sent));
  return {
    level,
    anomaly: titleOf(proof),
    isOfLists: [...invocations.keys()].some((index) => stepsAt(index).some(([f]) => f === 'append')),
    transactions: [
      ...transactions,
      ...overlappingSqlActions(actions, Math.min(...times), Math.max(...times)),
    ],
    budget,
  };
}

/** Returns the SQL actions that overlap the interval, given in ms. An action's answer lists its statements. */
function overlappingSqlActions(ops: readonly Op[], from: number, to: number): readonly RecordedTransaction[] {
  const started = new Map<Op['process'], { sent: number; answered: number }>();
  return ops.flatMap(({ process, f, type, time, value }): RecordedTransaction[] => {
    const ms = time / 1e6;
    if (f === 'do.start')
      started.set(process, {
        sent: type === 'invoke' ? ms : (started.get(process)?.sent ?? ms),
        answered: ms,
      });
    const { sent = Infinity, answered = 0 } = started.get(process) ?? {};
    const [texts] = Object.values(getOwnProperty(getOwnProperty(value, 'evidence'), 'answers') ?? {});
    if (!Array.isArray(texts) || texts.length === 0 || sent > to || answered < from) return [];
    const timePerStatement = (answered - sent) / texts.length;
    const statements = texts.map((text, at) => ({
      text: String(text),
      sent: sent + at * timePerStatement,
      answered: sent + (at + 1) * timePerStatement,
    }));
    return [{ steps: [], session: [], statements }];
  });
}
