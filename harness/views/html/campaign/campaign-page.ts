/** Renders the page of a campaign. */
import { parseStartTime } from '../../../campaign/folder/find-campaigns.ts';
import { campaignResult } from '../../../campaign/report/campaign-result.ts';
import { describeCountedCaveat } from '../../../campaign/report/caveats.ts';
import { hasVerdict, type FailureGroup } from '../../../campaign/report/failures.ts';
import { unitOf, type CampaignReport } from '../../../campaign/report/report.ts';
import { byCause } from '../../../campaign/tests/test-findings.ts';
import { capitalize } from '../../../judge/explain/checks/topic.ts';
import { truncateText } from '../../report/counterexample.ts';
import { callout, code, link, longTable, narrowColumn, ratioBar, formatUtc } from '../components.ts';
import { pageHtml, type Section, type Tone } from '../document.ts';
import { filesSection } from '../files-section.ts';
import type { Links } from '../links.ts';
import { markup, type Content } from '../markup.ts';
import { whyChart } from '../why-section.ts';
import { formatWithCommas, formatMilliseconds, plural } from '../../../../platform/text/text.ts';
import { campaignStatus } from './campaign-status.ts';
import { codeGrowthChart, codeSection } from './code-section.ts';
import { coverageSection, coverageGrowthChart, neverReachedSection } from './coverage-sections.ts';
import { findingSection, seedList, whyChartId } from './finding-section.ts';
import { listCampaignFindings, groupByCause, listRecordedRuns, type CampaignFinding } from './findings.ts';
import { causeSection, earlierSection, overviewSection } from './overview-sections.ts';
import { outagesSection } from './outages-section.ts';
import { searchedSection } from './searched-section.ts';
import type { StoredCampaign } from './stored-campaign.ts';
import { firstStoredSeed, testFindingSection } from './test-finding-section.ts';

/** Further findings appear only in the overview. */
const MAX_SECTIONS = 50;
const MAX_REASONS = 10;
const MAX_EXAMPLE_SEEDS = 5;

export function campaignPageHtml(campaign: StoredCampaign, links: Links): string {
  const { path, report } = campaign;
  const { plan, file, host, first, steered, tally, elapsed, unknowns, failures, tests } = report;
  const findings = listCampaignFindings(campaign);
  const detailed = findings.slice(0, MAX_SECTIONS);
  const groups = groupByCause(detailed);
  const growth = coverageGrowthChart(report);
  const codeGrowth = codeGrowthChart(report);
  const start = parseStartTime(path);
  const errors = failures.filter(({ checker }) => !hasVerdict(checker));
  return pageHtml({
    kind: 'Campaign',
    title: tests === undefined ? plan : truncateText(file),
    status: campaignStatus(report),
    home: links.home,
    facts: [
      [
        tests === undefined ? 'Plan' : 'Tested with',
        code(tests === undefined ? file : `faultline ${tests.command}`),
      ],
      ['Host', host],
      ['Seeds', `from ${first}${steered ? ', steered' : ''}`],
      tests === undefined
        ? ['Operations', formatWithCommas(tally.ops)]
        : ['Virtual time', formatWallTime(tally.virtual)],
      ['Duration', formatWallTime(elapsed)],
      ...(start ? [['Started (UTC)', formatUtc(start)] as const] : []),
    ],
    introduction: [totalsContent(report, findings), warningsContent(report)],
    sections: [
      overviewSection(report, groups, findings.slice(MAX_SECTIONS)),
      earlierSection(report),
      ...(tests === undefined
        ? groups.flatMap((group, index) => [
            causeSection(group, index),
            ...group.findings.map((finding) => findingSection(finding, campaign, links)),
          ])
        : byCause(detailed, ({ group }) => group).map(([finding, ...others]) =>
            testFindingSection(finding!, campaign, links, others),
          )),
      searchedSection(report),
      outagesSection(report),
      reasonsSection(
        { id: 'errors', title: 'Seeds without a verdict', label: 'Errors' },
        errors,
        campaign,
        links,
      ),
      reasonsSection(
        { id: 'unknown', title: 'Why seeds were unknown', label: 'Unknown' },
        unknowns,
        campaign,
        links,
      ),
      ...(tests === undefined ? [coverageSection(report, growth), neverReachedSection(report)] : []),
      codeSection(campaign, codeGrowth, links),
      filesSection(path, links),
    ],
    data: {
      growth: [growth, codeGrowth].filter((chart) => chart !== undefined),
      why: detailed.flatMap((finding) => whyChart(finding.whyReport, whyChartId(finding)) ?? []),
    },
  });
}

/** Returns the run folders to which the page links. */
export function listLinkedRunFolders(campaign: StoredCampaign): readonly string[] {
  const { unknowns, failures, known = [], tests } = campaign.report;
  if (tests !== undefined) {
    const groups = [...failures, ...known].slice(0, MAX_SECTIONS);
    return [...new Set(groups.flatMap((group) => firstStoredSeed(campaign, group)?.folder ?? []))];
  }
  const runs = [
    ...listCampaignFindings(campaign)
      .slice(0, MAX_SECTIONS)
      .flatMap(({ example, shrunkCase }) => [example, shrunkCase?.run]),
    ...unknowns.slice(0, MAX_REASONS).map((group) => listRecordedRuns(campaign, group)[0]),
  ];
  return [...new Set(runs.flatMap((run) => run?.folder.path ?? []))];
}

function totalsContent(report: CampaignReport, findings: readonly CampaignFinding[]): Content {
  const { seeds, valid, invalid, unknown, crashed, hung, known = 0, skipped = 0 } = report.tally;
  const isNew = findings.some(({ status }) => status.tone === 'invalid');
  const all: readonly (readonly [string, number, Tone?])[] = [
    [capitalize(`${unitOf(report)}s`), seeds],
    [report.tests ? 'Passed' : 'Valid', valid, 'valid'],
    [report.tests ? 'Failed' : 'Violations', invalid, isNew ? 'invalid' : 'expected'],
    ...(known > 0 ? [['Known', known, 'expected'] as const] : []),
    ['Unknown', unknown, 'unknown'],
    ...(skipped > 0 ? [['Skipped', skipped, 'unknown'] as const] : []),
    ...(crashed > 0 ? [['Crashed', crashed, 'invalid'] as const] : []),
    ...(hung > 0 ? [['Timed out', hung, 'unknown'] as const] : []),
  ];
  return markup`<dl class="totals">${all.map(
    ([name, value, tone]) =>
      markup`<div class="${value > 0 && tone}"><dt>${name}</dt><dd>${formatWithCommas(value)}</dd></div>`,
  )}</dl>`;
}

function warningsContent(report: CampaignReport): Content {
  const { interrupted, missingShards = [], recorded } = report;
  const { reason } = campaignResult(report);
  const isWhole = !interrupted && missingShards.length === 0;
  const lines = [
    ...(interrupted ? ['the campaign was interrupted'] : []),
    ...missingShards.map((shard) => `shard ${shard} is missing, so its results are unknown`),
    ...(reason !== undefined && isWhole ? [reason] : []),
    ...report.caveats.map(describeCountedCaveat),
    ...recorded.flatMap(({ seed, confirmed, reproduced }) =>
      confirmed && reproduced !== false ? [] : `seed ${seed} did not fail again when it was recorded`,
    ),
  ];
  const { notes = [], holdNotes = [], optionError } = report.tests ?? {};
  const sentences = [
    ...lines.map((line) => `${line[0]!.toUpperCase()}${line.slice(1)}.`),
    ...notes,
    ...holdNotes,
    ...(optionError === undefined ? [] : [optionError]),
  ];
  return sentences.length > 0 && callout('unknown', undefined, sentences);
}

function reasonsSection(
  heading: Omit<Section, 'body'>,
  groups: readonly FailureGroup[],
  campaign: StoredCampaign,
  links: Links,
): Section | undefined {
  if (groups.length === 0) return undefined;
  const rows = groups.map((group) => {
    const [run] = listRecordedRuns(campaign, group);
    const page = run && links.run(run.folder.path);
    return [
      group.checker,
      [truncateText(group.summary), page && [' · ', link(page, `Open the run of seed ${run.verdict.seed}`)]],
      ratioBar(group.count, campaign.report.tally.seeds, 'unknown'),
      seedList(group.failures.slice(0, MAX_EXAMPLE_SEEDS), group.count, campaign, links),
    ];
  });
  const columns = [
    narrowColumn('Check'),
    'Reason, from the first seed',
    narrowColumn('Count'),
    narrowColumn('Seeds'),
  ];
  return { ...heading, body: longTable(columns, rows, MAX_REASONS) };
}

function formatWallTime(ms: number): string {
  const minutes = Math.round(ms / 60_000);
  if (minutes < 2) return formatMilliseconds(ms);
  return minutes < 120 ? `${minutes} min` : plural(Math.round(minutes / 6) / 10, 'hour');
}
