/** The result of checking one history, as plain data that can be sent between threads, and its JSON form. */
import { detailsOf } from '../../../checkers/details.ts';
import type { KeyDetails } from '../../../checkers/linearizable/linearizable.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import type { Explanation } from '../explain/index.ts';
import { storedFindings } from '../findings.ts';
import type { PreparedHistory } from '../prepare.ts';
import type { JudgeResult } from '../judge.ts';
import { interpretationAsJson } from '../interpret/interpretation-text.ts';
import type { RecheckSuggestion } from '../recheck.ts';

export interface Report {
  readonly history: string;
  /** How the history was interpreted. Undefined if a limit was reached before that. */
  readonly prepared: Pick<PreparedHistory, 'about' | 'meaning' | 'model' | 'initial' | 'tieRule'> | undefined;
  /** The check results. Their `format` is null if a limit was reached before the end of the file. */
  readonly judged: Omit<JudgeResult, 'format'> & { readonly format: JudgeResult['format'] | null };
  readonly explanation: Explanation | undefined;
  readonly otherChoice: RecheckSuggestion | undefined;
  /** Says what is missing from a verdict that was reached just before a limit. */
  readonly omitted?: string;
}

export function getPerKeyResults({ checks }: Pick<JudgeResult, 'checks'>): readonly KeyDetails[] {
  return detailsOf(checks, 'linearizable')?.keys ?? [];
}

export function reportAsJson({
  history,
  prepared,
  judged,
  explanation,
  otherChoice,
  omitted,
}: Report): object {
  const { torn, origins: _, hasSeparateSums: __, ...rest } = judged;
  return {
    history,
    model: prepared?.model ?? null,
    initial: prepared?.initial ?? null,
    meaning: prepared === undefined ? null : interpretationAsJson(prepared.meaning),
    otherChoice: otherChoice ?? null,
    tornLine: torn?.line ?? null,
    ...rest,
    findings: storedFindings({ checks: judged.checks as readonly CheckResult[], explanation }),
    explanation: explanation ?? null,
    omitted,
  };
}
