/** Extracts the outages that a report shows. */
import { detailsOf } from '../../../checkers/details.ts';
import { formatOutageLength } from '../../../checkers/run/outages/report.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { OutageWindow } from '../page/data.ts';
import { truncateText } from './counterexample.ts';

/** A few writes to a node that is cut off make many brief outages, which would hide the ones that matter. */
const MIN_SHARE_OF_LONGEST = 0.1;

/** Returns them longest first, and none for a run that had neither a fault nor a limit. */
export function outagesOf(checks: RunVerdict['checks']): readonly OutageWindow[] {
  const { windows = [], writes } = detailsOf(checks, 'availability') ?? {};
  if (writes === undefined || (windows.length === 0 && writes.limit === null)) return [];
  return writes.outages
    .filter(({ ms }) => ms >= MIN_SHARE_OF_LONGEST * writes.outages[0]!.ms)
    .map(({ from, until, ms, majority, after, key }) => ({
      from: from / 1e6,
      until: until / 1e6,
      length: formatOutageLength(ms) + (key === undefined ? '' : ` for key ${truncateText(key)}`),
      majority,
      after: after && truncateText(after.text),
    }));
}
