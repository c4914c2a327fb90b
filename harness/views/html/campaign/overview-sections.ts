/** The sections of a campaign's page that relate its findings to each other. */
import { unitOf, type CampaignReport } from '../../../campaign/report/report.ts';
import { capitalize } from '../../../judge/explain/checks/topic.ts';
import { code, link, longTable, narrowColumn, note, numberColumn, ratioBar, table } from '../components.ts';
import { badge, type Section } from '../document.ts';
import { joinContent, markup, type Content } from '../markup.ts';
import { comparisonHtml, isComparable } from './comparison-html.ts';
import { necessaryFactors, type CampaignFinding, type CauseGroup } from './findings.ts';
import { testFindingTitle } from './test-finding-section.ts';

const MAX_ROWS = 20;

const EARLIER_STATUSES = {
  remains: { text: 'remains', tone: 'invalid' },
  'not seen': { text: 'not seen', tone: 'valid' },
  unknown: { text: 'not tested', tone: 'unknown' },
} as const;

/** `others` are the findings without a section of their own. */
export function overviewSection(
  report: CampaignReport,
  groups: readonly CauseGroup[],
  others: readonly CampaignFinding[],
): Section {
  const { tally, traits, tests } = report;
  const findings = [...groups.flatMap((group) => group.findings), ...others];
  const heading = { id: 'findings', title: 'Findings' };
  if (findings.length === 0) return { ...heading, body: markup`<p>No seed showed a violation.</p>` };
  const hasCauses = findings.some(({ whyReport, group }) => (whyReport ?? group.cause) !== undefined);
  const rows = findings.map((finding) => [
    badge(finding.status),
    link(
      others.includes(finding) ? undefined : `#${finding.id}`,
      tests ? testFindingTitle(finding.group) : finding.signature,
    ),
    ratioBar(finding.group.count, tally.seeds, finding.status.tone),
    finding.group.failures[0]?.seed,
    finding.group.cause ?? (tests ? undefined : causesOf(finding)),
  ]);
  const columns = [
    narrowColumn('Status'),
    'Finding',
    narrowColumn(capitalize(`${unitOf(report)}s`)),
    numberColumn('First seed'),
  ];
  const fresh = findings.filter(({ status }) => status.text !== 'known');
  const body = [
    longTable(hasCauses ? [...columns, tests ? 'Cause' : 'Needs'] : columns, rows, MAX_ROWS),
    findings.length > 1 &&
      findings.some(({ whyReport, example }) => whyReport === undefined && example !== undefined) &&
      note([
        'Findings that share a necessary cause are grouped once ',
        code('faultline why'),
        ' has examined them.',
      ]),
    fresh.length > 1 &&
      isComparable(tally) &&
      traits !== undefined &&
      comparisonHtml(
        'What all failing seeds share',
        traits,
        traits.failing,
        tally.invalid,
        fresh[0]!.status.tone,
      ),
  ];
  return { ...heading, body };
}

/** Says what became of the findings of the campaign from which this one started. */
export function earlierSection({ earlier }: CampaignReport): Section | undefined {
  if (earlier === undefined || earlier.findings.length === 0) return undefined;
  const rows = earlier.findings.map(({ status, signature, reruns }) => [
    badge(EARLIER_STATUSES[status]),
    signature,
    reruns,
  ]);
  return {
    id: 'earlier',
    title: 'Earlier findings',
    body: [
      longTable([narrowColumn('Status'), 'Finding', numberColumn('Seeds rerun')], rows, MAX_ROWS),
      note('A change may only have altered the schedule of a seed, so only many seeds confirm a fix.'),
    ],
  };
}

function causesOf(finding: CampaignFinding): Content {
  const causes = [...new Set(necessaryFactors(finding).map(({ id }) => id))];
  if (causes.length > 0) return joinContent(causes.map(code), ', ');
  return markup`<span class="soft">${finding.whyReport === undefined ? 'not examined' : 'not established'}</span>`;
}

/** Introduces the findings that share a cause, with the counts by which `why` found it necessary for each. */
export function causeSection({ causes, findings }: CauseGroup, index: number): Section | undefined {
  if (causes.length === 0) return undefined;
  const rows = findings.flatMap((finding) =>
    necessaryFactors(finding)
      .filter(({ id }) => causes.includes(id))
      .map((factor) => [
        link(`#${finding.id}`, finding.signature),
        factor.name,
        ...[factor.with, factor.without].map(({ failed, runs }) => ratioBar(failed, runs, 'invalid')),
      ]),
  );
  return {
    id: `cause-${index + 1}`,
    title: `${findings.length} findings need ${causes.join(' and ')}`,
    label: index === 0 && 'Shared causes',
    body: [
      table(['Finding', 'Factor', narrowColumn('Failed with it'), narrowColumn('Failed without it')], rows),
      note('A shared cause suggests a single bug, but does not prove it.'),
    ],
  };
}
