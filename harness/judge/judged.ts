/** Computes a history's verdict, its explanation, and any option that would change the verdict. */
import { timeLeft } from '../../checkers/limits.ts';
import type { CheckResult } from '../../checkers/types.ts';
import { HistoryFormatError } from '../../history/reader.ts';
import { explainFile, type Explanation } from '../explain/index.ts';
import type { Progress } from './check-progress.ts';
import { withDurability } from './durability.ts';
import { prepare, type Prepared, type CheckRequest } from './history-question.ts';
import { judge, type Judged, type Question, type Supervisor } from './judge.ts';
import { otherChoice, PATIENCE_MS, type OtherChoice } from './other-choice.ts';

export interface JudgedHistory {
  readonly prepared: Prepared;
  readonly judged: Judged;
  readonly explanation: Explanation | undefined;
  readonly otherChoice: OtherChoice | undefined;
}

/** Like `Supervisor`, but also covers the steps after the verdict, such as the explanation. */
export interface HistorySupervisor extends Omit<Supervisor, 'onPartial'> {
  /** `pending` names the checks that have no result yet. */
  onPartial(
    prepared: Prepared,
    judged: Omit<Judged, 'verdict'>,
    pending: readonly string[],
    explanation?: Explanation,
  ): void;
}

/**
 * Checks a history that `prepare` has interpreted. `wishes` must be the options passed to `prepare`. Throws
 * `HistoryFormatError` and `AmbiguousHistoryError`.
 */
export async function judgePrepared(
  prepared: Prepared,
  wishes: CheckRequest,
  progress: Progress,
  supervisor?: HistorySupervisor,
): Promise<JudgedHistory> {
  const supervised = (onPartial: Supervisor['onPartial']): Partial<Question> =>
    supervisor === undefined ? {} : { limits: undefined, supervisor: { ...supervisor, onPartial } };
  const question: Question = {
    ...prepared.question(progress),
    ...supervised((judged, pending) => supervisor?.onPartial(prepared, judged, pending)),
  };
  const deadline = (supervisor ?? question.limits)?.deadline;
  try {
    const asked = await judge(prepared.history, question);
    // Add the `durability` check only if neither a plan nor `--checker` selects the checks.
    const isImplied = question.require === undefined && wishes.checker === undefined;
    const mayLoseAppends = isImplied && prepared.meaning.transactionsOn === 'lists';
    if (mayLoseAppends) supervisor?.onPartial(prepared, asked, ['durability']);
    const judged = mayLoseAppends ? await withDurability(asked, prepared.history, question.reading) : asked;
    if (judged.verdict === 'invalid') supervisor?.onPartial(prepared, judged, []);
    const explanation = await explainFile(
      prepared.history,
      judged.checks as readonly CheckResult[],
      question.reading,
    );
    const other = await otherChoice(prepared.meaning, judged, async (said) => {
      supervisor?.onPartial(prepared, judged, [], explanation);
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
        ...supervised(() => {}),
        linearizable: { ...linearizable, explain: false },
      });
      return hinted.verdict;
    });
    return { prepared, judged, explanation, otherChoice: other };
  } catch (error) {
    // The sampled start may not represent the rest, so retry with an interpretation of the whole history.
    if (!(error instanceof HistoryFormatError) || prepared.isSure) throw error;
    return judgePrepared(
      await prepare(prepared.history, wishes, true, progress),
      wishes,
      progress,
      supervisor,
    );
  }
}
