/** Checks a standalone history and builds its HTML report, without a run folder. */
import type { CheckResult } from '../../../checkers/types.ts';
import type { Op } from '../../../history/op.ts';
import type { Progress } from '../../judge/check-progress.ts';
import { createHistoryChecks } from '../../judge/check/create.ts';
import { historyJudgeOptions } from '../../judge/history-options.ts';
import { AmbiguousHistoryError } from '../../judge/interpret/operations/ambiguous-history-error.ts';
import { readRunFolderPlan, type CheckRequest } from '../../judge/prepare.ts';
import { readTranslatedOps } from '../../judge/interpret/operations/read-translated.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { formatWithCommas } from '../../../platform/text/text.ts';
import { counterexampleOf, truncateText } from './counterexample.ts';
import { evidenceOf } from '../../judge/explain/evidence.ts';
import { Excerpt } from './excerpt.ts';
import { FaultDescriptions, faultsOf } from './faults-of.ts';
import { outagesOf } from './outages-of.ts';
import { proofsForHtmlReport } from './page-proofs.ts';
import { runPageHtml, type RunPage } from '../html/run-page.ts';
import { Series } from './series.ts';
import { experimentOfChecks } from '../../plan/experiment-kind.ts';
import { listParts } from './list-parts.ts';

export interface HistoryReport {
  /** Path of the history file that was checked. */
  readonly history: string;
  readonly html: string;
}

/** `typed` is `checkRequest` as command-line options of `check`. Throws `HistoryFormatError` and `AmbiguousHistoryError`. */
export async function reportOfHistory(
  path: string,
  checkRequest: CheckRequest,
  typed: readonly string[],
  progress: Progress,
): Promise<HistoryReport> {
  const checker = createHistoryChecks([path], {
    checkRequest,
    needsAllKeys: false,
    progress,
    onPartial: () => {},
  });
  const { history, prepared, judged, explanation, omitted } = await checker
    .check(path)
    .finally(() => checker.close());
  if (prepared === undefined || judged.format === null)
    throw new AmbiguousHistoryError(`${history}: ${judged.checks[0]!.summary}`);

  const { meaning, about, tieRule } = prepared;
  const plan = await readRunFolderPlan(history, checkRequest);
  const { readOptions, workload } = historyJudgeOptions(meaning, plan, checkRequest.timeout);
  const series = new Series();
  const descriptions = new FaultDescriptions();
  const checks = judged.checks as readonly CheckResult[] as RunVerdict['checks'];
  const excerpt = judged.verdict === 'invalid' ? new Excerpt(evidenceOf(checks, explanation)) : undefined;
  const push = (op: Op): void => {
    series.push(op);
    descriptions.push(op);
    excerpt?.push(op);
  };
  const onProgress = (bytes: number): undefined => void progress.read(history, bytes);
  await readTranslatedOps(history, push, { ...readOptions, tieRule, onProgress });
  const page: RunPage = {
    kind: 'History',
    title: path,
    status: { text: judged.verdict, tone: judged.verdict },
    facts: [
      ['Operations', formatWithCommas(judged.ops)],
      ['Checked as', about],
      ...(omitted === undefined ? [] : [['Omitted', omitted] as const]),
    ],
    explanation: explanation ?? null,
    checks: checks.map((check) => ({ ...check, summary: truncateText(check.summary) })),
    counterexample: counterexampleOf(checks, workload.model, explanation) ?? null,
    history: excerpt?.finish() ?? null,
    proofs: proofsForHtmlReport(checks),
    diagrams: [],
    series: series.finish(),
    faults: faultsOf(checks, descriptions),
    outages: outagesOf(checks),
    commands: [
      { purpose: 'Check again', line: ['faultline check', ...[path, ...typed].map(shellWord)].join(' ') },
    ],
    logs: null,
  };
  const isList = experimentOfChecks(checks).name === 'list';
  const html = runPageHtml({
    ...page,
    ...(isList &&
      listParts(history, { checks, explanation: (explanation ?? null) as RunVerdict['explanation'] }, page)),
  });
  return { history, html };
}
