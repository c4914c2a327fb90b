/** Says what a campaign without findings has put the system through. */
import { describeOutcomes } from '../../../../checkers/run/outages/downtime.ts';
import { shownNameOfFault } from '../../../../history/fault-traits.ts';
import { formatOutageLength } from '../../../../checkers/run/outages/report.ts';
import type { StepExposure } from '../../../campaign/report/history/steps.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { plural } from '../../../../platform/text/text.ts';

/** `report.json` has all. */
const MAX_KINDS = 5;

export function worthLines({ exposure }: Pick<CampaignReport, 'exposure'>): readonly string[] {
  if (exposure === undefined) return [];
  const { leaderChanges, restarts, requests, fileOperations, tornWrites } = exposure;
  const named = requests.filter((name) => name !== '*');
  return [
    `tested: ${leaderChanges === undefined ? '' : `${plural(leaderChanges, 'change')} of leader and `}${plural(restarts, 'restart')}`,
    ...(requests.length > 0 && named.length === 0
      ? ['  requests interrupted by count only']
      : kindLines('request', named)),
    ...kindLines('file operation', fileOperations),
    ...stepLines(exposure.steps ?? []),
    ...(tornWrites === 0
      ? ['  no write was torn; a power loss can tear only an unsynced write that spans two pages of 4 KiB']
      : []),
  ].map(printableLine);
}

/** Lists the longest outage after each type of fault, and suggests a limit and further faults if the plan could have them. */
export function outageLines({
  exposure,
  mayLimitOutages,
  lacksSpareNode,
  suggestedFaults,
}: Pick<
  CampaignReport,
  'exposure' | 'suggestedFaults' | 'mayLimitOutages' | 'lacksSpareNode'
>): readonly string[] {
  const outages = (exposure?.outages ?? []).map(
    ({ fault, ms, seed }, at) =>
      `${shownNameOfFault(fault)} ${formatOutageLength(ms)}${at === 0 && seed !== undefined ? ` (seed ${seed})` : ''}`,
  );
  return [
    ...(exposure?.procedures ?? []).map(describeOutcomes).map(printableLine),
    ...(outages.length === 0 ? [] : [printableLine(`longest outage after: ${outages.join(' · ')}`)]),
    ...(exposure?.lastingRounds === undefined
      ? []
      : [`a tolerated fault outlasted require.outage in ${plural(exposure.lastingRounds, 'round')}`]),
    ...(lacksSpareNode === true
      ? [
          'no seed had lasting faults; if the system must serve while a node is faulty, set `system.tolerates`',
        ]
      : []),
    ...(mayLimitOutages === true
      ? ['to search for faults under which a healthy majority serves nothing: --set require.outage=10s']
      : []),
    ...(suggestedFaults === undefined
      ? []
      : [
          `if the nodes must survive new addresses and failing lookups: --set 'explore.faults=[${suggestedFaults.join(',')}]'`,
        ]),
  ];
}

function stepLines(steps: readonly StepExposure[]): readonly string[] {
  return [...new Set(steps.map(({ procedure }) => procedure))].flatMap((procedure) => {
    const hit = steps.filter((step) => step.procedure === procedure && step.faults.length > 0);
    const list = hit.map(({ name, faults }) => `${name} (${faults.join(', ')})`).join(' · ');
    return hit.length === 0 ? [] : [`  ${plural(hit.length, 'step')} of ${procedure} interrupted: ${list}`];
  });
}

function kindLines(noun: string, kinds: readonly string[]): readonly string[] {
  const list = [...kinds.slice(0, MAX_KINDS), ...(kinds.length > MAX_KINDS ? ['…'] : [])].join(', ');
  return kinds.length === 0 ? [] : [`  ${plural(kinds.length, 'kind')} of ${noun} interrupted: ${list}`];
}
