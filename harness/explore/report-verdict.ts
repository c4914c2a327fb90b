/** Presents an exploration as a single run of its plan, for reports with one line per plan. */
import type { ReportedRun } from '../report/outcome.ts';
import { environment } from '../runner/environment.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { shellWord } from '../words/shell-words.ts';
import { plural } from '../words/text.ts';
import type { ExplorationReport } from './report.ts';

/** Maximum number of failure groups, and of reproduction commands, to report. */
const MAX_TOLD = 10;

export function explorationVerdict(report: ExplorationReport, started: string): ReportedRun {
  const { plan, file, first, expect, tally, elapsed, failures, unknowns, interrupted } = report;
  const of = { file, plan, seed: first, round: 0, wasRun: true, seconds: elapsed / 1000, folder: undefined };
  const judged = tally.valid + tally.invalid + (tally.known ?? 0);
  const verdict: RunVerdict['verdict'] =
    tally.invalid > 0 ? 'invalid' : judged === 0 || tally.hung > 0 ? 'unknown' : 'valid';
  if (tally.crashed > 0 && tally.invalid === 0)
    return { ...of, verdict: undefined, failure: failures.map(({ summary }) => summary).join('\n') };
  const against = (verdict === 'unknown' ? unknowns : failures).slice(0, MAX_TOLD);
  const told: RunVerdict = {
    format: 1,
    plan,
    seed: first,
    host: report.host,
    started,
    verdict,
    expect,
    interrupted,
    met: verdict === expect,
    seen: null,
    ops: tally.ops,
    checks: against.map(({ checker, summary, count }) => ({
      checker,
      verdict,
      summary: `${summary} (${plural(count, 'seed')} of ${tally.seeds})`,
      details: null,
    })),
    explanation: null,
    environment: environment(),
    reproduce: against.flatMap(({ failures: [failure] }) =>
      failure?.plan === undefined ? [] : [`faultline run ${shellWord(failure.plan)}`],
    ),
  };
  return { ...of, verdict: told, failure: undefined };
}
