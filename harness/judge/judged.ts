/** Computes a history's verdict, its explanation, and any option that would change the verdict. */
import { timeLeft } from '../../checkers/limits.ts';
import type { CheckResult } from '../../checkers/types.ts';
import { HistoryFormatError } from '../../history/reader.ts';
import { explainFile, type Explanation } from './explain/index.ts';
import type { Progress } from './check-progress.ts';
import { addDurabilityCheck } from './durability.ts';
import { prepareHistory, type PreparedHistory, type CheckRequest } from './prepare.ts';
import { judge, type JudgeResult, type JudgeOptions, type Supervisor } from './judge.ts';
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
  preparedHistory: PreparedHistory,
  checkRequest: CheckRequest,
  progress: Progress,
  supervisor?: HistorySupervisor,
): Promise<JudgedHistory> {
  const supervised = (onPartial: Supervisor['onPartial']): Partial<JudgeOptions> =>
    supervisor === undefined ? {} : { limits: undefined, supervisor: { ...supervisor, onPartial } };
  const judgeOptions: JudgeOptions = {
    ...preparedHistory.judgeOptions(progress),
    ...supervised((judgeResult, pending) => supervisor?.onPartial(preparedHistory, judgeResult, pending)),
  };
  const deadline = (supervisor ?? judgeOptions.limits)?.deadline;
  try {
    const baseResult = await judge(preparedHistory.history, judgeOptions);
    // Add the `durability` check only if neither a plan nor `--checker` selects the checks.
    const isImplied = judgeOptions.require === undefined && checkRequest.checker === undefined;
    const mayLoseAppends = isImplied && preparedHistory.meaning.transactionsOn === 'lists';
    if (mayLoseAppends) supervisor?.onPartial(preparedHistory, baseResult, ['durability']);
    const judgeResult = mayLoseAppends
      ? await addDurabilityCheck(baseResult, preparedHistory.history, judgeOptions.readOptions)
      : baseResult;
    if (judgeResult.verdict === 'invalid') supervisor?.onPartial(preparedHistory, judgeResult, []);
    const explanation = await explainFile(
      preparedHistory.history,
      judgeResult.checks as readonly CheckResult[],
      judgeOptions.readOptions,
    );
    const other = await suggestRecheck(preparedHistory.meaning, judgeResult, async (userOptions) => {
      supervisor?.onPartial(preparedHistory, judgeResult, [], explanation);
      const recheckRequest = {
        ...checkRequest,
        ...userOptions,
        timeout: timeLeft(Math.min(checkRequest.timeout, RECHECK_TIMEOUT_MS), deadline),
        isTimeoutDefault: false,
      };
      const { linearizable, ...recheckOptions } = (
        await prepareHistory(preparedHistory.history, recheckRequest, false, progress)
      ).judgeOptions(progress);
      const hinted = await judge(preparedHistory.history, {
        ...recheckOptions,
        ...supervised(() => {}),
        linearizable: { ...linearizable, explain: false, longest: false },
      });
      return hinted.verdict;
    });
    return { preparedHistory, judged: judgeResult, explanation, otherChoice: other };
  } catch (error) {
    // The sampled start may not represent the rest, so retry with an interpretation of the whole history.
    if (!(error instanceof HistoryFormatError) || preparedHistory.isBasedOnAllOps) throw error;
    return judgePreparedHistory(
      await prepareHistory(preparedHistory.history, checkRequest, true, progress),
      checkRequest,
      progress,
      supervisor,
    );
  }
}
