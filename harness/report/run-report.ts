/** Builds a run's HTML report from the verdict, plan, history and node logs in its folder. */
import { readFileSync } from 'node:fs';
import { isClientOp } from '../../history/op.ts';
import { readOps } from '../../history/reader.ts';
import { logEpochOf } from '../store/log-epoch.ts';
import { plural } from '../words/text.ts';
import { AskedOps } from '../messages/asked.ts';
import { version } from '../runner/environment.ts';
import type { RunFolder } from '../store/run-folder.ts';
import { readVerdict } from '../store/read-verdict.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { counterexampleOf, cut, modelOf } from './counterexample.ts';
import { diagramsOf } from './diagrams.ts';
import { evidenceOf } from './evidence.ts';
import { Excerpt } from './excerpt.ts';
import { faultsOf } from './faults-of.ts';
import { drawnProofs } from './proofs.ts';
import { reportHtml } from './html.ts';
import { logsAround } from './node-logs.ts';
import type { Counterexample, ReportData } from './page/data.ts';
import { Series } from './series.ts';
import { shorterThan } from './shorter.ts';
import { relevantOps } from './relevant-ops.ts';

/** Time in ms before and after the violation for which logs are included. */
const LOG_MARGIN = 500;

/** The number of message diagrams for a violation without a counterexample. Each one reads the whole message log. */
const MAX_DIAGRAMS = 3;

/** Thrown if a folder has no finished run, or one in an unsupported format. */
export class NoRunError extends Error {
  override readonly name = 'NoRunError';
}

/** Returns the run's report as HTML. Throws `NoRunError`, `HistoryFormatError` and file system errors. */
export async function reportOf(folder: RunFolder): Promise<string> {
  return reportHtml(await reportData(folder));
}

async function reportData(folder: RunFolder): Promise<ReportData> {
  const verdict = verdictOf(folder);
  const series = new Series();
  const evidence =
    verdict.verdict === 'invalid' ? evidenceOf(verdict.checks, verdict.explanation) : undefined;
  const relevant = relevantOps(verdict.checks);
  const telling = new AskedOps(
    relevant.length > 0 ? relevant : (evidence?.indexes.slice(0, MAX_DIAGRAMS) ?? []),
  );
  const excerpt = evidence && new Excerpt(evidence);
  let invoked = 0;
  await readOps(folder.history, (op) => {
    series.push(op);
    telling.push(op);
    excerpt?.push(op);
    if (isClientOp(op) && op.type === 'invoke') invoked++;
  });
  const shorter = shorterThan(verdict, invoked);
  const counterexample = counterexampleOf(verdict.checks, await modelOf(folder));
  const history = excerpt?.finish() ?? null;
  const focus = history?.operations.find(({ id }) => id === history.focus);
  const around = counterexample
    ? rangeOf(counterexample)
    : focus && { from: focus.from, until: focus.until ?? focus.from };
  const epoch = logEpochOf(folder.path, verdict);
  return {
    plan: verdict.plan,
    about: aboutOf(verdict),
    verdict: verdict.verdict,
    explanation: verdict.explanation,
    checks: [
      ...exitsFirst(verdict.checks).map(({ checker, verdict, summary }) => ({
        checker,
        verdict,
        summary: cut(summary),
      })),
      ...(shorter === undefined
        ? []
        : [{ checker: 'history', verdict: 'unknown' as const, summary: shorter }]),
    ],
    counterexample: counterexample ?? null,
    history,
    proofs: drawnProofs(verdict.checks),
    diagrams: await diagramsOf(folder.history, telling.found),
    series: series.finish(),
    faults: faultsOf(verdict.checks),
    planText: readFileSync(folder.plan, 'utf8'),
    environment: verdict.environment,
    reproduce: verdict.reproduce,
    logs:
      around === undefined
        ? {}
        : logsAround(folder.nodes, around.from - LOG_MARGIN, around.until + LOG_MARGIN, epoch),
  };
}

function aboutOf({ expect, met, verdict, ops, seed, host, started }: RunVerdict): string {
  const end = met ? (verdict === 'unknown' ? ', unknown allowed' : ', as found') : '';
  return `expected ${expect}${end} · ${plural(ops, 'operation')} · seed ${seed} · host ${host} · ${started} · Faultline ${version()}`;
}

function verdictOf({ verdict, path }: RunFolder): RunVerdict {
  const read = readVerdict(verdict);
  if ('verdict' in read) return read.verdict;
  throw new NoRunError(read.missing ? `${path} ${read.problem}` : read.problem);
}

function rangeOf({ operations, blocked }: Counterexample): { readonly from: number; readonly until: number } {
  const last = operations.find(({ id }) => id === blocked)!;
  return { from: Math.min(...operations.map(({ from }) => from)), until: last.until ?? last.from };
}

/**
 * Moves a failed `nodes` check to the front, because a node that exited, for example with a panic, usually explains the
 * other results.
 */
function exitsFirst<Check extends { checker: string; verdict: string }>(
  checks: readonly Check[],
): readonly Check[] {
  const rank = ({ checker, verdict }: Check): number => Number(checker === 'nodes' && verdict !== 'valid');
  return checks.toSorted((a, b) => rank(b) - rank(a));
}
