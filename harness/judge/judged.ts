/** Computes a history's verdict, its explanation, and any option that would change the verdict. */
import { timeLeft } from '../../checkers/limits.ts';
import { settleDoubt } from '../../checkers/readings.ts';
import type { CheckResult, Verdict } from '../../checkers/types.ts';
import type { UnclearFailure } from '../../history/formats/parser.ts';
import { BEGINS_MID_OPERATION } from '../../history/excerpt.ts';
import type { TieReport } from '../../history/formats/ties.ts';
import { HistoryFormatError, type ParsedFile } from '../../history/reader.ts';
import { explainFile, type Explanation } from './explain/index.ts';
import type { Progress } from './check-progress.ts';
import { addDurabilityCheck } from './durability.ts';
import {
  doubtOfFailure,
  doubtOfLastRow,
  doubtOfSums,
  doubtOfVersions,
  withDoubts,
} from './interpret/doubts.ts';
import type { UserOptions } from './interpret/interpretation.ts';
import { AmbiguousHistoryError } from './interpret/operations/ambiguous-history-error.ts';
import { prepareHistory, type PreparedHistory, type CheckRequest } from './prepare.ts';
import { judge, type JudgeResult, type JudgeOptions, type Supervisor } from './judge.ts';
import { settleTies } from './tied-calls.ts';
import { doubtOfExcerpt } from './undecided.ts';
import { suggestRecheck, RECHECK_TIMEOUT_MS, type RecheckSuggestion } from './recheck.ts';

export interface JudgedHistory {
  readonly preparedHistory: PreparedHistory;
  readonly judged: JudgeResult;
  readonly explanation: Explanation | undefined;
  readonly otherChoice: RecheckSuggestion | undefined;
}

/** Like `Supervisor`, but also covers the steps after the verdict, such as the explanation. */
export interface HistorySupervisor extends Omit<Supervisor, 'onPartial'> {
  /** `pending` names the checks that have no result yet. */
  onPartial(
    preparedHistory: PreparedHistory,
    judgeResult: Omit<JudgeResult, 'verdict'>,
    pending: readonly string[],
    explanation?: Explanation,
  ): void;
}

/**
 * Checks a history that `prepare` has interpreted. `checkRequest` must be the options passed to `prepare`. Throws
 * `HistoryFormatError` and `AmbiguousHistoryError`.
 */
export async function judgePreparedHistory(
  usual: PreparedHistory,
  checkRequest: CheckRequest,
  progress: Progress,
  supervisor?: HistorySupervisor,
): Promise<JudgedHistory> {
  const supervised = (onPartial: Supervisor['onPartial']): Partial<JudgeOptions> =>
    supervisor === undefined ? {} : { limits: undefined, supervisor: { ...supervisor, onPartial } };
  const judgeOptions: JudgeOptions = {
    ...usual.judgeOptions(progress),
    ...supervised((judgeResult, pending) => supervisor?.onPartial(usual, judgeResult, pending)),
  };
  const deadline = (supervisor ?? judgeOptions.limits)?.deadline;

  /** Judges the history with further options, for the verdict only. */
  const judgeWith = async (userOptions: UserOptions, timeout: number): Promise<JudgedReading> => {
    const request = { ...checkRequest, ...userOptions };
    const limited = { ...request, timeout: timeLeft(timeout, deadline), isTimeoutDefault: false };
    const prepared = await prepareHistory(usual.history, limited, false, progress);
    const { linearizable, ...options } = prepared.judgeOptions(progress);
    return judgeReading(prepared, request, {
      ...options,
      ...supervised(() => {}),
      linearizable: { ...linearizable, explain: false, longest: false },
    });
  };

  try {
    let reading = await judgeReading(usual, checkRequest, judgeOptions, supervisor);

    const { unclearFailure, unclearRow } = reading;
    for (const doubt of [
      doubtOfVersions(usual.meaning, checkRequest),
      reading.judged.hasSeparateSums ? doubtOfSums(usual.meaning) : undefined,
      unclearFailure && doubtOfFailure(unclearFailure),
      unclearRow === undefined ? undefined : doubtOfLastRow(unclearRow),
    ]) {
      if (doubt === undefined) continue;
      const { prepared, judged, request } = reading;
      supervisor?.onPartial(prepared, judged, ['other readings']);
      const { result, caveats } = await settleDoubt(reading, doubt, (settings) =>
        judgeWith({ ...request, ...settings }, checkRequest.timeout).catch(ignoreMisfit),
      );
      reading = {
        ...result,
        judged: withDoubts(result.judged, caveats),
      };
    }

    const { prepared: preparedHistory, judged: judgeResult } = reading;
    const mayLackStart =
      checkRequest.init === undefined &&
      usual.meaning.initial.from !== 'header' &&
      judgeResult.changes.includes(BEGINS_MID_OPERATION);
    if (judgeResult.verdict === 'invalid' && !mayLackStart)
      supervisor?.onPartial(preparedHistory, judgeResult, []);
    const explanation = await explainFile(
      preparedHistory.history,
      judgeResult.checks as readonly CheckResult[],
      { ...judgeOptions.readOptions, tieRule: reading.prepared.tieRule },
    );
    const other = await suggestRecheck(preparedHistory.meaning, judgeResult, async (userOptions) => {
      if (!mayLackStart) supervisor?.onPartial(preparedHistory, judgeResult, [], explanation);
      const timeout = Math.min(checkRequest.timeout, RECHECK_TIMEOUT_MS);
      return (await judgeWith({ ...reading.request, ...userOptions }, timeout)).verdict;
    });
    const doubted = mayLackStart
      ? doubtOfExcerpt(judgeResult, explanation?.pattern, other?.option)
      : undefined;
    if (doubted) return { preparedHistory, judged: doubted, explanation: undefined, otherChoice: other };
    return { preparedHistory, judged: judgeResult, explanation, otherChoice: other };
  } catch (error) {
    // The sampled start may not represent the rest, so retry with an interpretation of the whole history.
    if (!(error instanceof HistoryFormatError) || usual.isBasedOnAllOps) throw error;
    return judgePreparedHistory(
      await prepareHistory(usual.history, checkRequest, true, progress),
      checkRequest,
      progress,
      supervisor,
    );
  }
}

interface JudgedReading {
  readonly verdict: Verdict;
  readonly request: CheckRequest;
  readonly prepared: PreparedHistory;
  readonly judged: JudgeResult;
  /** The first in the history, if any. */
  readonly unclearFailure: UnclearFailure | undefined;
  /** The line of a last row that may be cut off. */
  readonly unclearRow: number | undefined;
}

/** Judges the history in as many passes as its ties need. */
async function judgeReading(
  prepared: PreparedHistory,
  request: CheckRequest,
  judgeOptions: JudgeOptions,
  supervisor?: HistorySupervisor,
): Promise<JudgedReading> {
  let ties: TieReport | undefined;
  const { readOptions } = judgeOptions;
  const onTies = (report: TieReport): void => void (ties = report);
  const parsed: ParsedFile = {};
  const first = await judgePass(
    prepared,
    request,
    { ...judgeOptions, readOptions: { ...readOptions, onTies, parsed } },
    supervisor,
  );
  if (ties === undefined || first.prepared.tieRule === 'clients') return first;

  const settled = await settleTies(first, ties, (tieRule) => {
    supervisor?.onPartial(prepared, { ...first.judged, checks: [] }, prepared.meaning.checks);
    const withRule = (options: JudgeOptions): JudgeOptions => ({
      ...options,
      readOptions: { ...options.readOptions, tieRule },
    });
    const options = withRule({ ...judgeOptions, readOptions: { ...readOptions, parsed } });
    // A violation under `lines` is not shown, so it is neither explained nor reported early.
    const quiet: Partial<JudgeOptions> = {
      linearizable: { ...options.linearizable, explain: false, longest: false },
      ...(options.supervisor && { supervisor: { ...options.supervisor, onPartial: () => {} } }),
    };
    const reordered = {
      ...prepared,
      tieRule,
      judgeOptions: (progress: Progress) => withRule(prepared.judgeOptions(progress)),
    };
    return tieRule === 'lines'
      ? judgePass(reordered, request, { ...options, ...quiet })
      : judgePass(reordered, request, options, supervisor);
  });
  return { ...settled, unclearFailure: first.unclearFailure, unclearRow: first.unclearRow };
}

async function judgePass(
  prepared: PreparedHistory,
  request: CheckRequest,
  judgeOptions: JudgeOptions,
  supervisor?: HistorySupervisor,
): Promise<JudgedReading> {
  let unclearFailure: UnclearFailure | undefined;
  const resolveFailure = (failure: UnclearFailure): 'fail' | 'info' => {
    unclearFailure ??= failure;
    return request.unclearFailures ?? 'info';
  };
  let unclearRow: number | undefined;
  const isRowCut = (line: number): boolean => {
    unclearRow = line;
    return request.isLastRowCut === true;
  };
  const readOptions = { ...judgeOptions.readOptions, resolveFailure, isRowCut };
  await request.beforePass?.(readOptions.tieRule);
  let judged = await judge(prepared.history, { ...judgeOptions, readOptions });

  // Add the `durability` check only if neither a plan nor `--checker` selects the checks.
  const isImplied = judgeOptions.require === undefined && request.checker === undefined;
  if (isImplied && prepared.meaning.transactionsOn === 'lists') {
    supervisor?.onPartial(prepared, judged, ['durability']);
    judged = await addDurabilityCheck(judged, prepared.history, readOptions, judgeOptions.hasIndependentKeys);
  }
  return { verdict: judged.verdict, request, prepared, judged, unclearFailure, unclearRow };
}

/** A reading in which the history is malformed is not plausible. */
function ignoreMisfit(error: unknown): undefined {
  if (error instanceof HistoryFormatError || error instanceof AmbiguousHistoryError) return undefined;
  throw error;
}
