/** Computes a history's verdict, its explanation, and any option that would change the verdict. */
import { timeLeft } from '../../checkers/limits.ts';
import type { CheckResult } from '../../checkers/types.ts';
import { HistoryFormatError } from '../../history/reader.ts';
import { explainFile, type Explanation } from '../explain/index.ts';
import type { Progress } from './check-progress.ts';
import { withDurability } from './durability.ts';
import { prepare, type Prepared, type Wishes } from './history-question.ts';
import { judge, type Judged } from './judge.ts';
import { otherChoice, PATIENCE_MS, type OtherChoice } from './other-choice.ts';

export interface JudgedHistory {
  readonly prepared: Prepared;
  readonly judged: Judged;
  readonly explanation: Explanation | undefined;
  readonly otherChoice: OtherChoice | undefined;
}

/** `wishes` must be the options passed to `prepare`. Throws `HistoryFormatError` and `Unclear`. */
export async function judgePrepared(
  prepared: Prepared,
  wishes: Wishes,
  progress: Progress,
): Promise<JudgedHistory> {
  const question = prepared.question(progress);
  const deadline = question.limits?.deadline;
  try {
    const asked = await judge(prepared.history, question);
    // A plan or `--checker` says which checks apply.
    const isImplied = question.require === undefined && wishes.checker === undefined;
    const judged =
      isImplied && prepared.meaning.transactionsOn === 'lists'
        ? await withDurability(asked, prepared.history, question.reading)
        : asked;
    const explanation = await explainFile(
      prepared.history,
      judged.checks as readonly CheckResult[],
      question.reading,
    );
    const other = await otherChoice(prepared.meaning, judged, async (said) => {
      const again = {
        ...wishes,
        ...said,
        timeout: timeLeft(Math.min(wishes.timeout, PATIENCE_MS), deadline),
        isTimeoutDefault: false,
      };
      const { linearizable, ...asked } = (await prepare(prepared.history, again, false, progress)).question(
        progress,
      );
      const hinted = await judge(prepared.history, {
        ...asked,
        linearizable: { ...linearizable, explain: false },
      });
      return hinted.verdict;
    });
    return { prepared, judged, explanation, otherChoice: other };
  } catch (error) {
    // The sampled start may not represent the rest, so retry with an interpretation of the whole history.
    if (!(error instanceof HistoryFormatError) || prepared.isSure) throw error;
    return judgePrepared(await prepare(prepared.history, wishes, true, progress), wishes, progress);
  }
}
