/** Says what a campaign without findings has put the system through. */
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
    ...(tornWrites === 0
      ? ['  no write was torn; a power loss can tear only an unsynced write that spans two pages of 4 KiB']
      : []),
  ].map(printableLine);
}

function kindLines(noun: string, kinds: readonly string[]): readonly string[] {
  const list = [...kinds.slice(0, MAX_KINDS), ...(kinds.length > MAX_KINDS ? ['…'] : [])].join(', ');
  return kinds.length === 0 ? [] : [`  ${plural(kinds.length, 'kind')} of ${noun} interrupted: ${list}`];
}
