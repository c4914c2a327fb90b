/** Builds a run's page from the verdict, plan, history and node logs in its folder. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { CheckResult } from '../../../checkers/types.ts';
import { isClientOp } from '../../../history/op.ts';
import { readOps } from '../../../history/reader.ts';
import { OperationFinder } from '../../judge/explain/messages/asked.ts';
import { findingsOf } from '../../judge/findings.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { checksToShow, explanationToShow, laterFindingToShow } from '../../judge/findings/shown.ts';
import { logEpochOf } from '../../store/log-epoch.ts';
import { readVerdict } from '../../store/read-verdict.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { readWhy, type WhyReport } from '../../store/why.ts';
import { formatWithCommas } from '../../../platform/text/text.ts';
import { counterexampleOf, truncateText, modelOf } from './counterexample.ts';
import { diagramsOf } from './diagrams.ts';
import { evidenceOf } from '../../judge/explain/evidence.ts';
import { Excerpt } from './excerpt.ts';
import { FaultDescriptions, faultsOf } from './faults-of.ts';
import { outagesOf } from './outages-of.ts';
import { formatUtc } from '../html/components.ts';
import { filesSection } from '../html/files-section.ts';
import { REPORT_FILE, linksForSavedPage, type Links } from '../html/links.ts';
import { runPageHtml, type RunPage } from '../html/run-page.ts';
import { runStatus } from '../html/run-status.ts';
import { selectLogs } from './log-selection.ts';
import { logFilesIn } from '../../store/read-node-logs.ts';
import type { RunData } from '../page/data.ts';
import { proofsForHtmlReport } from './page-proofs.ts';
import { relevantOps } from './relevant-ops.ts';
import { diagnosticCommands } from './run-commands.ts';
import { Series } from './series.ts';
import { truncatedHistoryWarning } from './shorter.ts';
import { readStackLines } from './stacks.ts';
import { storyOf } from './story.ts';
import { loadCluster, type ClusterRequest } from '../cluster/load.ts';
import { lateClusterHtml } from '../html/document.ts';
import type { ClusterData } from '../page/cluster/data.ts';
import { readPlanToShow } from '../../secrets/plan-text.ts';
import { FinalWait } from '../../diagnose/trace/final-wait.ts';
import { experimentOfChecks } from '../../plan/experiment-kind.ts';
import { listParts } from './list-parts.ts';

/** The number of message diagrams for a violation without a counterexample. Each one reads the whole message log. */
const MAX_DIAGRAMS = 3;
/** The number of faults around whose start and end the logs of a run without a violation are kept. */
const MAX_LOGGED_FAULTS = 20;

/** Thrown if a folder has no finished run, or one in an unsupported format. */
export class NoRunError extends Error {
  override readonly name = 'NoRunError';
}

export type ReplayPermission = Pick<ClusterRequest, 'mayExecute' | 'signal'>;

/** A page whose slowest part, the cluster view, is built only on request. */
export interface StagedPage {
  /** The page without that part. It can be shown at once. */
  start(): string;
  /** What follows `start` in a response. */
  rest(): Promise<string>;
  /** The complete page, for a file. */
  whole(): Promise<string>;
}

/** Returns the run's page as HTML. Throws `NoRunError`, `HistoryFormatError` and file system errors. */
export async function renderRunReport(folder: RunFolder, links?: Links): Promise<string> {
  return (await stageRunReport(folder, links)).whole();
}

export async function stageRunReport(
  folder: RunFolder,
  links: Links = linksForSavedPage(join(folder.path, REPORT_FILE)),
  replay: ReplayPermission = { mayExecute: false, signal: new AbortController().signal },
): Promise<StagedPage> {
  const verdict = verdictOf(folder);
  const checks = checksToShow(verdict) as RunVerdict['checks'];
  const explanation = explanationToShow(verdict) ?? null;
  const { invoked, ...fromHistory } = await readRunHistory(folder, { ...verdict, checks, explanation });
  const run = {
    ...fromHistory,
    counterexample: counterexampleOf(checks, await modelOf(folder), explanation) ?? null,
  };
  const experiment = experimentOfChecks(verdict.checks);
  const logLinks = logFilesIn(folder.nodes).map(({ node, file }) => [node, links.file(file)] as const);
  const page: RunPage = {
    ...run,
    kind: 'Run',
    title: verdict.plan,
    status: runStatus(verdict, existsSync(folder.shrink)),
    home: links.home,
    facts: [
      ['Seed', verdict.seed],
      ['Host', verdict.host],
      [experiment.noun === 'request' ? 'Requests' : 'Operations', formatWithCommas(verdict.ops)],
      ['Expected', verdict.expect],
      ['Started (UTC)', [formatUtc(new Date(verdict.started)), verdict.interrupted && ', interrupted']],
    ],
    explanation,
    checks: checksForRunPage(verdict, invoked),
    commands: [
      ...verdict.reproduce.map((line) => ({
        purpose: line.startsWith('faultline replay') ? 'Replay' : 'Run again',
        line,
      })),
      ...diagnosticCommands(folder, verdict),
    ],
    stacks: readStackLines(folder.path, checks as readonly CheckResult[]),
    whyReport: whyOfShownFinding(folder, verdict),
    story: storyOf(folder, verdict),
    proofs: proofsForHtmlReport(checks),
    logs: selectLogs(folder.nodes, logEpochOf(folder.path, verdict) ?? 0, timesOfInterest(run)),
    logLinks: Object.fromEntries(logLinks),
    files: filesSection(folder.path, links),
    planText: existsSync(folder.plan) ? readPlanToShow(folder.plan) : '# The file plan.yaml is missing.',
    environment: verdict.environment,
  };
  if (experiment.name === 'list') {
    const html = runPageHtml({ ...page, ...listParts(folder.history, verdict, page) });
    return { start: () => html, rest: async () => '', whole: async () => html };
  }
  return {
    start: () => runPageHtml({ ...page, cluster: 'later' }),
    rest: async () => lateClusterHtml(await clusterForPage(folder, verdict, replay)),
    whole: async () => runPageHtml({ ...page, cluster: await clusterForPage(folder, verdict, replay) }),
  };
}

async function clusterForPage(
  folder: RunFolder,
  verdict: RunVerdict,
  replay: ReplayPermission,
): Promise<ClusterData | undefined> {
  const cluster = await loadCluster(folder, verdict, { ...replay, isAbridged: true });
  const hint = `"faultline report --replay" adds all messages and states; it executes the run's programs or modules.`;
  return cluster && { ...cluster, notes: [...cluster.notes, ...(cluster.needsReplay ? [hint] : [])] };
}

/** The page explains the first new finding, so it shows the cause of another only if `why` has not examined that one. */
function whyOfShownFinding({ path }: RunFolder, verdict: RunVerdict): WhyReport | undefined {
  return (
    readWhy(path, laterFindingToShow(verdict)?.signature ?? findingsOf(verdict).map(signatureOf)[0]) ??
    readWhy(path)
  );
}

async function readRunHistory(
  folder: RunFolder,
  { verdict, checks, explanation }: RunVerdict,
): Promise<
  Pick<RunPage, 'history' | 'series' | 'omitsFinalWait' | 'faults' | 'outages' | 'diagrams'> & {
    readonly invoked: number;
  }
> {
  const evidence = verdict === 'invalid' ? evidenceOf(checks, explanation) : undefined;
  const relevant = relevantOps(checks);
  const operationFinder = new OperationFinder(
    relevant.length > 0 ? relevant : (evidence?.indexes.slice(0, MAX_DIAGRAMS) ?? []),
  );
  const series = new Series();
  const beforeWait = new Series();
  const wait = new FinalWait();
  const descriptions = new FaultDescriptions();
  const excerpt = evidence && new Excerpt(evidence);
  let invoked = 0;
  await readOps(folder.history, (op) => {
    for (const collector of [series, wait, descriptions, operationFinder, excerpt]) collector?.push(op);
    if (!wait.hasBegun) beforeWait.push(op);
    if (isClientOp(op) && op.type === 'invoke') invoked++;
  });
  return {
    invoked,
    history: excerpt?.finish() ?? null,
    series: (wait.period ? beforeWait : series).finish(),
    omitsFinalWait: wait.period !== undefined,
    faults: faultsOf(checks, descriptions),
    outages: outagesOf(checks),
    diagrams: await diagramsOf(folder.history, operationFinder.foundOperations),
  };
}

/** Returns the times of the violation's operations, or else those of the last faults and the end of the run. */
function timesOfInterest({ counterexample, history, faults, series }: Omit<RunData, 'logs'>): number[] {
  const operations = [
    ...(counterexample?.operations ?? []),
    ...(history?.involved ?? []),
    ...(history?.operations.filter(({ id }) => id === history.focus) ?? []),
  ];
  const periods = operations.length > 0 ? operations : faults.slice(-MAX_LOGGED_FAULTS);
  const times = periods.flatMap(({ from, until }) => [from, until ?? from]);
  return [...new Set(operations.length > 0 ? times : [...times, series.end])];
}

function checksForRunPage(verdict: RunVerdict, invoked: number): RunPage['checks'] {
  // A node that exited, for example with a panic, usually explains the other results.
  const rank = (check: RunVerdict['checks'][number]): number =>
    Number(check.checker === 'nodes' && check.verdict !== 'valid');
  const checks = verdict.checks
    .toSorted((a, b) => rank(b) - rank(a))
    .map((check) => ({ ...check, summary: truncateText(check.summary) }));
  const summary = truncatedHistoryWarning(verdict, invoked);
  return summary === undefined ? checks : [...checks, { checker: 'history', verdict: 'unknown', summary }];
}

export function verdictOf({ verdict, path }: RunFolder): RunVerdict {
  const read = readVerdict(verdict);
  if ('verdict' in read) return read.verdict;
  throw new NoRunError(read.isMissing ? `${path} ${read.problem}` : read.problem);
}
