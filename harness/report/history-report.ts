/** Checks a standalone history and builds its HTML report, without a run folder. */
import type { CheckResult } from '../../checkers/types.ts';
import type { Op } from '../../history/op.ts';
import type { Progress } from '../judge/check-progress.ts';
import { prepare, type CheckRequest } from '../judge/prepare.ts';
import { judgePrepared } from '../judge/judged.ts';
import { readMeant } from '../interpret/read-meant.ts';
import { version } from '../runner/environment.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { shellWord } from '../words/shell-words.ts';
import { plural } from '../words/text.ts';
import { counterexampleOf, cut } from './counterexample.ts';
import { evidenceOf } from './evidence.ts';
import { Excerpt } from './excerpt.ts';
import { faultsOf } from './faults-of.ts';
import { drawnProofs } from './proofs.ts';
import { reportHtml } from './html.ts';
import { Series } from './series.ts';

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
  const { prepared, judged, explanation } = await judgePrepared(
    await prepare(path, checkRequest, false, progress),
    checkRequest,
    progress,
  );
  const { history, about } = prepared;
  const judgeOptions = prepared.judgeOptions(progress);
  const series = new Series();
  const checks = judged.checks as readonly CheckResult[] as RunVerdict['checks'];
  const excerpt = judged.verdict === 'invalid' ? new Excerpt(evidenceOf(checks, explanation)) : undefined;
  const push = (op: Op): void => {
    series.push(op);
    excerpt?.push(op);
  };
  await readMeant(history, push, judgeOptions.reading);
  const html = reportHtml({
    plan: path,
    about: `${plural(judged.ops, 'operation')} · ${about} · Faultline ${version()}`,
    verdict: judged.verdict,
    explanation: explanation ?? null,
    checks: checks.map(({ checker, verdict, summary }) => ({ checker, verdict, summary: cut(summary) })),
    counterexample: counterexampleOf(checks, judgeOptions.workload.model) ?? null,
    history: excerpt?.finish() ?? null,
    proofs: drawnProofs(checks),
    diagrams: [],
    series: series.finish(),
    faults: faultsOf(checks),
    planText: null,
    environment: {},
    reproduce: [['faultline check', ...[path, ...typed].map(shellWord)].join(' ')],
    logs: {},
  });
  return { history, html };
}
