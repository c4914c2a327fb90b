/** Computes a history's verdict, its explanation, and any option that would change the verdict. */
import { timeLeft } from '../../checkers/limits.ts';
import type { CheckResult } from '../../checkers/types.ts';
import { HistoryFormatError } from '../../history/reader.ts';
import { explainFile, type Explanation } from '../explain/index.ts';
import type { Progress } from './check-progress.ts';
import { withDurability } from './durability.ts';
import { prepare, type PreparedHistory, type CheckRequest } from './prepare.ts';
import { judge, type JudgeResult, type JudgeOptions, type Supervisor } from './judge.ts';
import { suggestRecheck, RECHECK_TIMEOUT_MS, type RecheckSuggestion } from './recheck.ts';

export interface JudgedHistory {
  readonly prepared: PreparedHistory;
  readonly judged: JudgeResult;
  readonly explanation: Explanation | undefined;
  readonly otherChoice: RecheckSuggestion | undefined;
}

/** Like `Supervisor`, but also covers the steps after the verdict, such as the explanation. */
export interface HistorySupervisor extends Omit<Supervisor, 'onPartial'> {
  /** `pending` names the checks that have no result yet. */
  onPartial(
    prepared: PreparedHistory,
    judged: Omit<JudgeResult, 'verdict'>,
    pending: readonly string[],
    explanation?: Explanation,
  ): void;
}

/**
 * Checks a history that `prepare` has interpreted. `checkRequest` must be the options passed to `prepare`. Throws
 * `HistoryFormatError` and `AmbiguousHistoryError`.
 */
export async function judgePrepared(
  prepared: PreparedHistory,
  checkRequest: CheckRequest,
  progress: Progress,
  supervisor?: HistorySupervisor,
): Promise<JudgedHistory> {
  const supervised = (onPartial: Supervisor['onPartial']): Partial<JudgeOptions> =>
    supervisor === undefined ? {} : { limits: undefined, supervisor: { ...supervisor, onPartial } };
  const judgeOptions: JudgeOptions = {
    ...prepared.judgeOptions(progress),
    ...supervised((judged, pending) => supervisor?.onPartial(prepared, judged, pending)),
  };
  const deadline = (supervisor ?? judgeOptions.limits)?.deadline;
  try {
    const asked = await judge(prepared.history, judgeOptions);
    // Add the `durability` check only if neither a plan nor `--checker` selects the checks.
    const isImplied = judgeOptions.require === undefined && checkRequest.checker === undefined;
    const mayLoseAppends = isImplied && prepared.meaning.transactionsOn === 'lists';
    if (mayLoseAppends) supervisor?.onPartial(prepared, asked, ['durability']);
    const judged = mayLoseAppends
      ? await withDurability(asked, prepared.history, judgeOptions.reading)
      : asked;
    if (judged.verdict === 'invalid') supervisor?.onPartial(prepared, judged, []);
    const explanation = await explainFile(
      prepared.history,
      judged.checks as readonly CheckResult[],
      judgeOptions.reading,
    );
    const other = await suggestRecheck(prepared.meaning, judged, async (userOptions) => {
      supervisor?.onPartial(prepared, judged, [], explanation);
      const again = {
        ...checkRequest,
        ...userOptions,
        timeout: timeLeft(Math.min(checkRequest.timeout, RECHECK_TIMEOUT_MS), deadline),
        isTimeoutDefault: false,
      };
      const { linearizable, ...asked } = (
        await prepare(prepared.history, again, false, progress)
      ).judgeOptions(progress);
      const hinted = await judge(prepared.history, {
        ...asked,
        ...supervised(() => {}),
        linearizable: { ...linearizable, explain: false },
      });
      return hinted.verdict;
    });
    return { prepared, judged, explanation, otherChoice: other };
  } catch (error) {
    // The sampled start may not represent the rest, so retry with an interpretation of the whole history.
    if (!(error instanceof HistoryFormatError) || prepared.isBasedOnAllOps) throw error;
    return judgePrepared(
      await prepare(prepared.history, checkRequest, true, progress),
      checkRequest,
      progress,
      supervisor,
    );
  }
}
