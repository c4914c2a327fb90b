/** Renders the page of a run or of a history. `harness/views/page/main.ts` draws its timelines, charts and logs. */
import type { WhyReport } from '../../store/why.ts';
import { isMeasurement } from '../report/measurement.ts';
import type { Diagram, RunData, TransactionProof, Verdict } from '../page/data.ts';
import {
  codeBlock,
  callout,
  withCode,
  chartFrame,
  copyableCommand,
  narrowColumn,
  note,
  table,
} from './components.ts';
import { badge, pageHtml, type Page, type Section, type Status } from './document.ts';
import { faultsSection, outagesSection } from './fault-sections.ts';
import { markup } from './markup.ts';
import { counterexampleSection, historySection, logsSection, proofSection } from './violation-sections.ts';
import { whyChart, whySection } from './why-section.ts';
import { clusterSection } from './cluster-section.ts';
import type { ClusterData } from '../page/cluster/data.ts';
import { raceSection, scenariosSection, type ShownRace } from './race-sections.ts';
import { withTransactionNames } from '../report/page-proofs.ts';
import { summaryOf } from '../../../checkers/races/proof.ts';
import type { ScenarioReport } from '../../../checkers/races/races.ts';

export interface RunPage extends Pick<Page, 'kind' | 'title' | 'facts' | 'home'>, RunData {
  /** Whether `series` ends where the run began to wait for late work. */
  readonly omitsFinalWait?: boolean;
  readonly status: Status;
  readonly explanation: { readonly pattern: string; readonly sentences: readonly string[] } | null;
  readonly checks: readonly {
    readonly checker: string;
    readonly verdict: Verdict;
    readonly summary: string;
    readonly warnings?: readonly string[] | undefined;
  }[];
  readonly commands: readonly { readonly purpose: string; readonly line: string }[];
  /** The stacks of crashed or stuck threads. */
  readonly stacks?: readonly string[];
  /** For a list of requests. */
  readonly races?: readonly ShownRace[];
  readonly scenarios?: readonly ScenarioReport[] | undefined;
  readonly whyReport?: WhyReport | undefined;
  /** With `later`, the page has the view's frame, and `lateClusterHtml` supplies the data. */
  readonly cluster?: ClusterData | 'later' | undefined;
  readonly story?: string | undefined;
  readonly proofs: readonly TransactionProof[];
  /** Message diagrams of the most relevant operations. Empty if no messages were recorded. */
  readonly diagrams: readonly Diagram[];
  /** The address of each node's complete log. */
  readonly logLinks?: { readonly [node: string]: string | undefined };
  readonly files?: Section;
  /** The plan as YAML. A history has neither a plan nor an environment. */
  readonly planText?: string;
  readonly environment?: { readonly [name: string]: string };
}

const VERDICT_ORDER: readonly Verdict[] = ['invalid', 'unknown', 'valid'];

export function runPageHtml(run: RunPage): string {
  const { status, explanation, counterexample, series, faults, logs, cluster, whyReport } = run;
  const history = run.history && withTransactionNames(run.history, run.proofs);
  const timeline = whyChart(whyReport);
  const excerpt =
    history === null ? undefined : historySection(history, counterexample === null && !run.races?.length);
  const isExcerptTheProof =
    counterexample === null && run.proofs.length === 0 && history !== null && history.involved.length > 0;
  const isOutage = explanation?.pattern === 'outage';
  const clusterView = cluster && clusterSection(run.story);
  // The sentences of a race give only its timing.
  const race = explanation?.pattern === 'race' ? run.races?.find(({ isKnown }) => !isKnown) : undefined;
  const lead = race === undefined ? [] : [`${summaryOf(race.proof)}.`];
  return pageHtml({
    ...run,
    introduction:
      explanation && callout(status.tone, explanation.pattern, [...lead, ...explanation.sentences]),
    sections: [
      counterexample === null ? undefined : counterexampleSection(counterexample),
      ...run.proofs.map(proofSection),
      ...(run.races ?? []).map(raceSection),
      run.scenarios && scenariosSection(run.scenarios),
      run.stacks?.length ? { id: 'stacks', title: 'Stacks', body: codeBlock(run.stacks) } : undefined,
      whyReport && whySection(whyReport),
      isOutage ? outagesSection(run) : undefined,
      isOutage ? chartsSection(run) : undefined,
      isExcerptTheProof ? excerpt : undefined,
      status.tone === 'unknown' ? undefined : clusterView,
      checksSection(run),
      status.tone === 'unknown' ? clusterView : undefined,
      run.commands.length === 0
        ? undefined
        : {
            id: 'commands',
            title: 'Commands',
            body: run.commands.map(({ line, purpose }) => copyableCommand(line, purpose)),
          },
      isExcerptTheProof ? undefined : excerpt,
      messagesSection(run.diagrams),
      isOutage ? undefined : chartsSection(run),
      isOutage ? undefined : outagesSection(run),
      faultsSection(run),
      logs === null ? undefined : logsSection(logs, run.logLinks ?? {}),
      run.files,
      planSection(run),
    ],
    data: {
      run: { counterexample, history, series, faults, outages: run.outages ?? [], logs },
      cluster,
      why: timeline ? [timeline] : [],
    },
  });
}

function checksSection({ checks }: RunPage): Section {
  const ordered = checks.toSorted(
    (a, b) => VERDICT_ORDER.indexOf(a.verdict) - VERDICT_ORDER.indexOf(b.verdict),
  );
  const rows = ordered.map((check) => {
    const { checker, verdict, summary, warnings = [] } = check;
    return [
      checker,
      badge(isMeasurement(check) ? { text: 'measured', tone: 'neutral' } : { text: verdict, tone: verdict }),
      [withCode(summary), warnings.map((warning) => markup`<p class="warning">${withCode(warning)}</p>`)],
    ];
  });
  const columns = [narrowColumn('Check'), narrowColumn('Result'), 'Summary'];
  return { id: 'checks', title: 'Checks', body: table(columns, rows) };
}

function messagesSection(diagrams: readonly Diagram[]): Section | undefined {
  if (diagrams.length === 0) return undefined;
  const renderedDiagrams = diagrams.map(({ title, lines }, index) => {
    const spans = lines.map(({ kind, text }) => markup`<span class="${kind}">${text}</span>\n`);
    return markup`<details${index === 0 && ' open'}><summary>${title}</summary><pre class="messages">${spans}</pre></details>`;
  });
  const hint = note('The messages that clients, nodes and services exchanged for an operation.');
  return { id: 'messages', title: 'Messages', body: [hint, renderedDiagrams] };
}

function chartsSection({ series, logs, outages = [], omitsFinalWait }: RunPage): Section | undefined {
  if (series.buckets.length === 0) return undefined;
  const interval = series.width < 1000 ? `${series.width} ms` : `${series.width / 1000} s`;
  const hint = `Each step covers ${interval}. Drag to zoom, and double-click to reset.`;
  return {
    id: 'performance',
    title: 'Throughput and latency',
    label: 'Charts',
    body: [
      note([
        omitsFinalWait === true && 'The final wait for late work is not shown. ',
        outages.length > 0 && 'Outages are shaded red. ',
        hint,
        logs !== null && ' Click to see the logs at that time.',
      ]),
      chartFrame('rate', 'Operations per second'),
      chartFrame('latency', 'Latency in ms'),
      series.points?.length
        ? chartFrame('latencies', 'Latency of single operations in ms, by their start')
        : undefined,
    ],
  };
}

function planSection({ planText, environment = {} }: RunPage): Section | undefined {
  if (planText === undefined) return undefined;
  const facts = Object.entries(environment).map(
    ([name, value]) => markup`<div><dt>${name}</dt><dd>${value}</dd></div>`,
  );
  const body = markup`${codeBlock(planText.split(/\r?\n/))}<h3>Environment</h3><dl class="facts">${facts}</dl>`;
  return { id: 'plan', title: 'Plan', body };
}
