/**
 * Turns the recorded statements around a proof into a short script that shows the same anomaly. The proof's own
 * transactions are often not enough: the cause can be a third transaction, even one that failed.
 */
import { violationDetailsOf } from '../../../checkers/details.ts';
import { titleOf } from '../../../checkers/transactions/explain.ts';
import type { RequestedLevel } from '../../../checkers/transactions/levels.ts';
import { TransactionsChecker } from '../../../checkers/transactions/transactions.ts';
import type { Json, Op } from '../../../history/op.ts';
import { createRandom } from '../../../nemesis/random.ts';
import type { SentStatement } from '../../../systems/contract.ts';
import { isReadStep } from '../../../systems/programs/kit/outcome.ts';
import { resultOfRead } from '../../../systems/programs/sql/transaction.ts';
import { stepExpectingActualResult } from './isolation.ts';
import { playScript, type PlayedStatement, type Server } from './player.ts';
import type { ScriptStep } from './script.ts';

/** How many orders of the statements are tried. */
const MAX_STATEMENT_ORDERINGS = 30;
/** Statements that some forms send after `begin`. Unlike `begin` itself, they can go without changing the transaction. */
const PREAMBLE_STATEMENT = /^(select|savepoint|do) /;
/** Operation numbers and times, which mean nothing in a script. */
const OP_AND_TIME_PATTERN = / \(op \d+\)| at \d+\.\d+ s\b/g;

type TxnStep = readonly [f: string, key: Json, value: Json];

/** A recorded transaction. Maintenance statements are recorded in the same form, with empty `steps`. */
export interface RecordedTransaction {
  readonly steps: readonly TxnStep[];
  readonly session: readonly string[];
  readonly statements: readonly SentStatement[];
}

export interface AnomalyEvidence {
  readonly level: RequestedLevel;
  readonly anomaly: string;
  readonly isOfLists: boolean;
  /** The recorded transactions, starting with those of the proof. */
  readonly transactions: readonly RecordedTransaction[];
  /** Time limit in ms. */
  readonly budget: number;
}

export type Reproduction =
  | { readonly script: readonly ScriptStep[]; readonly sentences: readonly string[]; readonly tries: number }
  | { readonly script: undefined; readonly tries: number };

interface ReproducerStep extends ScriptStep {
  /**
   * The position of the statement's transaction in `Evidence.transactions`. Undefined for a statement of the schema.
   */
  readonly owner?: number;
  /** The statement as it was recorded. Undefined for the schema and for session settings. */
  readonly recorded?: SentStatement;
}

export async function findReproducer(
  server: Server,
  schema: readonly string[],
  evidence: AnomalyEvidence,
  signal: AbortSignal,
): Promise<Reproduction> {
  const deadline = performance.now() + evidence.budget;
  const isOver = (): boolean => signal.aborted || performance.now() > deadline;
  let tries = 0;
  let best: readonly PlayedStatement<ReproducerStep>[] | undefined;
  const shows = async (steps: readonly ReproducerStep[]): Promise<boolean> => {
    if (isOver()) return false;
    tries++;
    const played = await playScript(server, steps, {
      shouldAbort: differsFromRecording,
      isFinished: (one) => hasCommitted(one) || one.text === 'rollback',
    });
    if (proveAnomaly(evidence, played) === undefined) return false;
    best = played;
    return true;
  };
  for (let order = 0; order < MAX_STATEMENT_ORDERINGS && best === undefined; order++)
    await shows([...schema.map((text) => ({ text })), ...orderStatements(evidence.transactions, order)]);
  if (best === undefined) return { script: undefined, tries };

  const current = (): readonly ReproducerStep[] =>
    best!.map(({ step, text }) =>
      text === step.text ? step : { ...step, text, recorded: { text, sent: 0 } },
    );
  /** Removes groups of steps, in chunks of decreasing size. `groupOf` returns the group of a step. */
  const reduce = async (groupOf: (step: ReproducerStep) => unknown): Promise<void> => {
    const groups = (): readonly unknown[] =>
      [...new Set(current().map(groupOf))].filter((group) => group !== undefined);
    for (let size = Math.ceil(groups().length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      const all = groups().toReversed();
      for (let from = 0; from < all.length; from += size) {
        const chunk = new Set(all.slice(from, from + size));
        const remainingSteps = current().filter((step) => !chunk.has(groupOf(step)));
        if (remainingSteps.length < current().length) await shows(remainingSteps);
      }
    }
  };
  await reduce(({ recorded, text }) => (recorded === undefined && !isEssential(text) ? text : undefined));
  for (let length = Infinity; current().length < length && !isOver();) {
    length = current().length;
    await reduce(({ owner }) => owner);
    await reduce(({ owner, recorded }) =>
      recorded?.step === undefined ? undefined : `${owner} ${recorded.step}`,
    );
    await reduce(({ owner, recorded, text }) => {
      const isOptional =
        text === 'rollback' ||
        (recorded !== undefined && recorded.step === undefined && PREAMBLE_STATEMENT.test(text)) ||
        (owner !== undefined && evidence.transactions[owner]!.steps.length === 0);
      return isOptional
        ? `${owner} ${text}`
        : recorded === undefined && !isEssential(text)
          ? text
          : undefined;
    });
  }
  return { ...buildReproducerScript(evidence, best), tries };
}

/** Returns whether a statement sets the isolation level or adds a unique index. Such statements are never removed. */
function isEssential(text: string): boolean {
  return /isolation|\bunique\b|add primary/i.test(text);
}

/**
 * Sorts the statements by the time at which they may have taken effect: the request time if `order` is 0, the response
 * time if `order` is 1, and otherwise a random time between the two.
 */
function orderStatements(
  transactions: readonly RecordedTransaction[],
  order: number,
): readonly ReproducerStep[] {
  const random = createRandom(order);
  const timed = transactions.flatMap(({ session: settings, statements }, owner) => {
    const session = `S${owner}`;
    const last = statements.at(-1)!;
    const isOpen = last.commits !== true && last.text !== 'rollback';
    const rollback = { text: 'rollback', sent: last.answered ?? last.sent };
    const sent = [...statements, ...(isOpen ? [rollback] : [])].map((recordedStatement: SentStatement) => {
      const share = order < 2 ? order : random.int(1000) / 1000;
      const time =
        recordedStatement.sent +
        ((recordedStatement.answered ?? recordedStatement.sent) - recordedStatement.sent) * share;
      return { time, step: { text: recordedStatement.text, session, owner, recorded: recordedStatement } };
    });
    return [...settings.map((text) => ({ time: sent[0]!.time, step: { text, session, owner } })), ...sent];
  });
  return timed.sort((a, b) => a.time - b.time).map(({ step }) => step);
}

/**
 * Returns whether a statement's result differs from the recorded one in a way that invalidates the script. A client
 * chooses the next statement of a write from the result of the previous one.
 */
function differsFromRecording({
  step: { recorded, session },
  error,
  count,
  rows,
}: PlayedStatement<ReproducerStep>): boolean {
  if (session === undefined || recorded === undefined) return false;
  if (error !== undefined) return recorded.recovers !== true;
  if (recorded.recovers === true) return true;
  if (recorded.changes !== true) return false;
  const wasChanged = (recorded.count ?? recorded.rows?.length ?? 1) > 0;
  return wasChanged !== (count ?? rows!.length) > 0;
}

function hasCommitted(playedStatement: PlayedStatement<ReproducerStep>): boolean {
  const { step, text, answered } = playedStatement;
  return (
    step.recorded?.commits === true &&
    text === step.text &&
    answered !== undefined &&
    !differsFromRecording(playedStatement)
  );
}

/** Builds the history of a script that was played, and returns its proof of the anomaly. */
function proveAnomaly(
  { transactions, level, anomaly, isOfLists }: AnomalyEvidence,
  playedStatements: readonly PlayedStatement<ReproducerStep>[],
) {
  const isBroken = playedStatements.some(
    ({ step, error, answered }) =>
      answered === undefined || (step.recorded === undefined && error !== undefined),
  );
  if (isBroken) return undefined;
  const events = transactions.flatMap(({ steps }, process) => {
    const ownStatements = playedStatements.filter(
      ({ step }) => step.owner === process && step.recorded !== undefined,
    );
    const results = steps.flatMap(([f, key, value], at): Json[] => {
      const sent = ownStatements.filter(({ step }) => step.recorded!.step === at);
      const rows = sent.findLast((one) => one.rows !== undefined)?.rows ?? [];
      if (sent.length === 0) return [];
      return [
        [
          f,
          key,
          isReadStep(f)
            ? resultOfRead(
                f,
                rows.map(([cell]) => cell),
                isOfLists,
              )
            : value,
        ],
      ];
    });
    if (results.length === 0) return [];
    const type = ownStatements.some(hasCommitted) ? 'ok' : 'fail';
    return [
      { time: ownStatements[0]!.sent, process, type: 'invoke', value: results },
      { time: ownStatements.at(-1)!.answered!, process, type, value: results },
    ];
  });
  const checker = new TransactionsChecker(level);
  events
    .sort((a, b) => a.time - b.time)
    .forEach((event, index) => checker.push({ ...event, f: 'txn', index } as Op));
  const details = violationDetailsOf([checker.finish()], 'transactions');
  if (details === undefined) return undefined;
  const { broken, others } = details;
  return [broken[0]!, ...others].find((proof) => titleOf(proof) === anomaly);
}

/** Builds the final script, in which each session has the name of its transaction in the proof. */
function buildReproducerScript(
  evidence: AnomalyEvidence,
  playedStatements: readonly PlayedStatement<ReproducerStep>[],
) {
  const { transactions, sentences } = proveAnomaly(evidence, playedStatements)!;
  const owners = [
    ...new Set([
      ...transactions.map(({ process }) => process),
      ...playedStatements.flatMap(({ step }) => step.owner ?? []),
    ]),
  ];
  const script = playedStatements.map((one) => {
    const { owner } = one.step;
    return owner === undefined
      ? { text: one.text }
      : { ...stepExpectingActualResult(one), session: `T${owners.indexOf(owner) + 1}` };
  });
  return { script, sentences: sentences.map((sentence) => sentence.replaceAll(OP_AND_TIME_PATTERN, '')) };
}
